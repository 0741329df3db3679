package io.tamada.core.membership;

/// The rules of membership. The code is an interface, as that of the other rules is; a number is
/// never reused. The hundreds name the rule of discovery (D1 to D8, docs/internals/adr/0015) behind it.
public enum MembershipRule {
    // D0: nothing to do.
    STEADY("D010", "no change of the etcd membership is planned"),
    NOT_OUR_TURN("D020", "another node looks after the membership"),
    CLUSTER_SILENT("D030", "etcd does not answer: the membership stays as it is"),
    CLIENT("D040", "this node has no vote in etcd, and uses the others'"),

    // D2: who goes.
    LEAVES("D210", "removing a node that leaves by the operator's word"),
    LEAVE_WAITS("D215", "a node that leaves is still needed: waiting"),
    SILENT("D220", "removing a node that is gone: absent, silent, and etcd says so"),
    SUPPLANTED("D230", "removing a node whose place another one has taken"),
    REPLACEMENT_WAITS(
            "D235",
            "a node has been replaced; its etcd member is removed after two minutes of silence"),
    DATA_LOST("D240", "removing a member whose node has lost its data, to make it anew"),
    FORGOTTEN("D250", "removing what a node that has left had behind it"),

    // D3: what holds a change back.
    NO_MAJORITY("D310", "too few of etcd's voters answer: nothing is changed"),
    REMOVAL_WAITS("D320", "a node is gone, and removing it now would be a risk"),

    // D5: who comes.
    ADDS_LEARNER("D510", "adding a node to etcd, as a learner first"),
    LEARNER_AWAITED("D520", "a learner has not caught up yet"),
    PROMOTES("D530", "a learner has caught up: giving it a vote"),
    LEARNER_FAILED("D540", "removing a learner that never got on, for another to take its turn"),
    ADDING_WAITS("D550", "a node wants to join, and not every voter is ready for it: waiting"),

    // D6: a node's own way into etcd.
    GOES_ON("D610", "running this node's etcd member"),
    AWAITS_LEARNER(
            "D612",
            "this node is the only etcd voter: checking first that etcd was not recovered without it"),
    MISSED(
            "D615",
            "this node's etcd member is missing from the member list: confirming that before etcd is started here"),
    JOINS("D620", "joining the cluster as its new member"),
    AWAITS_PLACE("D625", "there is a cluster: waiting to be added to it"),
    CHOOSES_FOUNDER("D630", "no node knows of a cluster: choosing who founds it"),
    FOUNDS("D640", "this node founds the cluster"),
    AWAITS_FOUNDER("D645", "waiting for the founder of the cluster"),
    AWAITS_NODES("D650", "no cluster yet, and too few agree to found one: waiting"),
    ADDRESS_UNKNOWN("D655", "this node does not know yet where the others reach it"),
    EARLIER_LIFE("D660", "this node has been in a cluster that it cannot find: waiting for it"),
    SETS_ASIDE("D670", "this node's etcd data are no longer wanted: moving them aside"),
    OTHER_CLUSTER("D675", "others are in another etcd cluster, and nothing proves them right"),
    SUPERSEDED(
            "D677",
            "etcd was recovered on another node without this one: stopping the local etcd member"),
    DISK_UNUSABLE("D680", "etcd's directory cannot be used"),
    HAS_LEFT("D690", "this node has left the cluster"),
    AWAITS_CLUSTER("D695", "waiting for a node that is in a cluster: this one begins none"),

    // D7: who moves.
    MOVED("D710", "a node has another address: telling etcd"),
    LEADER_MOVES("D720", "moving etcd's leader away from the PostgreSQL primary's node"),
    VOTE_FOLLOWS_PRIMARY("D730", "moving the only etcd vote of two nodes to the primary's node"),
    ;

    private final String code;
    private final String message;

    MembershipRule(String code, String message) {
        this.code = code;
        this.message = message;
    }

    public String code() {
        return code;
    }

    public String message() {
        return message;
    }

    /// Whether a node says this on its own behalf; the other rules are those of whoever looks after
    /// all.
    public static boolean isOfOneNode(String code) {
        // D6 is a node's own way into etcd.
        return code.startsWith("D6")
                || code.equals(NOT_OUR_TURN.code)
                || code.equals(CLUSTER_SILENT.code)
                || code.equals(CLIENT.code);
    }

    /// Whether somebody has to look: a node is given up, or cannot find its cluster.
    public boolean isWarning() {
        return switch (this) {
            case SILENT,
                    SUPPLANTED,
                    DATA_LOST,
                    NO_MAJORITY,
                    LEARNER_FAILED,
                    EARLIER_LIFE,
                    SETS_ASIDE,
                    OTHER_CLUSTER,
                    SUPERSEDED,
                    DISK_UNUSABLE ->
                    true;
            default -> false;
        };
    }
}
