package io.tamada.core.membership;

/// The rules that manage the membership of the managed etcd, grouped by topic. Like the codes of
/// the other rules, a code is a public interface and is never reused.
public enum MembershipRule {
    // There is nothing to do.
    STEADY("D010", "no change of the etcd membership is planned"),
    NOT_OUR_TURN("D020", "another node manages the etcd membership"),
    CLUSTER_SILENT("D030", "etcd is unreachable; the membership stays unchanged"),
    CLIENT("D040", "this node is not a voting etcd member and uses etcd on the other nodes"),

    // Nodes are removed.
    LEAVES("D210", "removing a node that the operator has asked to leave"),
    LEAVE_WAITS("D215", "a node that is leaving is still needed; waiting"),
    SILENT("D220", "removing a lost node that is unlisted and unreachable"),
    SUPPLANTED("D230", "removing a node that another node has replaced"),
    REPLACEMENT_WAITS(
            "D235",
            "a node was replaced; its etcd member is removed once it has been"
                    + " unreachable for two minutes"),
    DATA_LOST(
            "D240",
            "removing the etcd member of a node that has lost its etcd data, so"
                    + " that it can join again"),
    FORGOTTEN("D250", "removing the records of a node that has left"),

    // A change has to wait.
    NO_MAJORITY(
            "D310", "too few voting etcd members are reachable; the membership stays unchanged"),
    REMOVAL_WAITS("D320", "a node is lost, but it is not safe to remove it yet"),

    // Nodes are added.
    ADDS_LEARNER("D510", "adding a node to etcd as a learner"),
    LEARNER_AWAITED("D520", "waiting for an etcd learner to catch up"),
    PROMOTES("D530", "an etcd learner has caught up; promoting it to a voting member"),
    LEARNER_FAILED(
            "D540",
            "removing an etcd learner that does not respond, so that another node can join"),
    ADDING_WAITS("D550", "a node is waiting to join etcd until every voting member is ready"),

    // This node starts, joins or creates etcd.
    RECOVERS("D605", "recovering etcd with this node as its only member"),
    GOES_ON("D610", "running this node's etcd member"),
    AWAITS_LEARNER(
            "D612",
            "this node is the only voting etcd member; first checking that etcd"
                    + " was not recovered without it"),
    MISSED(
            "D615",
            "this node's etcd member is missing from the member list; confirming"
                    + " that before starting etcd"),
    JOINS("D620", "joining the etcd cluster as a new member"),
    AWAITS_PLACE("D625", "an etcd cluster exists; waiting to be added to it"),
    CHOOSES_FOUNDER("D630", "no node is in a cluster; choosing the node that creates it"),
    FOUNDS("D640", "this node creates the etcd cluster"),
    AWAITS_FOUNDER("D645", "waiting for the chosen node to create the etcd cluster"),
    AWAITS_NODES("D650", "no cluster exists yet; waiting until enough nodes agree to create one"),
    ADDRESS_UNKNOWN("D655", "this node does not know its own address yet"),
    EARLIER_LIFE(
            "D660", "this node knows of a cluster that it cannot reach; waiting for that cluster"),
    SETS_ASIDE("D670", "this node's etcd data is obsolete; moving it aside"),
    OTHER_CLUSTER(
            "D675", "some nodes are in a different etcd cluster, but they are not a majority"),
    SUPERSEDED(
            "D677",
            "etcd was recovered on another node without this one; stopping the local etcd member"),
    DISK_UNUSABLE("D680", "the etcd data directory cannot be used"),
    ONLY_ETCD_FAILS("D685", "the etcd of the only node does not start"),
    HAS_LEFT("D690", "this node has left the cluster"),
    AWAITS_CLUSTER("D695", "this node is set up to join; waiting for a node that is in a cluster"),

    // An address, the etcd leader or a vote moves.
    MOVED("D710", "a node has a new address; updating its etcd member"),
    LEADER_MOVES("D720", "moving the etcd leader away from the PostgreSQL primary's node"),
    VOTE_FOLLOWS_PRIMARY(
            "D730", "moving the only etcd vote of a two-node cluster to the primary's node"),
    SPREADS_VOTES("D740", "removing an etcd member, so that no site has a majority of the votes"),
    YIELDS_VOTE("D750", "removing the etcd member of a temporary node, whose vote is not needed"),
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

    /// Returns whether the rule describes the state of one node. The other rules are decisions of
    /// the node that manages the membership.
    public static boolean isOfOneNode(String code) {
        // The codes from D600 to D699 describe how a node starts, joins or creates etcd.
        return code.startsWith("D6")
                || code.equals(NOT_OUR_TURN.code)
                || code.equals(CLUSTER_SILENT.code)
                || code.equals(CLIENT.code);
    }

    /// Returns whether an operator should check: a node is removed, or cannot find its cluster.
    public boolean isWarning() {
        return switch (this) {
            case SILENT,
                    SUPPLANTED,
                    DATA_LOST,
                    NO_MAJORITY,
                    LEARNER_FAILED,
                    RECOVERS,
                    AWAITS_LEARNER,
                    EARLIER_LIFE,
                    SETS_ASIDE,
                    OTHER_CLUSTER,
                    SUPERSEDED,
                    DISK_UNUSABLE,
                    ONLY_ETCD_FAILS ->
                    true;
            default -> false;
        };
    }
}
