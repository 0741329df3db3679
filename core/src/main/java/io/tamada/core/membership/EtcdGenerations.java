package io.tamada.core.membership;

/// What a node knows about recoveries of etcd.
///
/// `tamada node recover-etcd` keeps the cluster ID, so the members that it has left behind can
/// still form an etcd with that ID. Each recovery therefore begins a new generation, which replaces
/// all lower ones. The generation is the upper part of the Raft term. Every response of etcd thus
/// shows it, and a client that has seen one generation rejects the earlier ones as stale. An etcd
/// that was never recovered has generation zero.
///
/// @param own the generation to which this node's etcd data belongs.
/// @param newest the highest generation that this node has seen, or has heard of from another node.
/// @param pending the generation that a recovery on this node is creating; zero if there is none.
public record EtcdGenerations(long own, long newest, long pending) {

    public static final EtcdGenerations NONE = new EtcdGenerations(0, 0, 0);

    /// No etcd has this many elections.
    private static final long TERMS_PER_GENERATION = 1_000_000;

    private static final long GENERATIONS_PER_SECOND = 100;

    /// A wall clock that is set beyond this second would overflow the Raft term.
    private static final long LAST_SECOND = 50_000_000_000L;

    public static long ofRaftTerm(long term) {
        return term / TERMS_PER_GENERATION;
    }

    /// Returns the Raft term at which the pending recovery begins.
    public long pendingRaftTerm() {
        return pending * TERMS_PER_GENERATION;
    }

    public boolean isRecovering() {
        return pending != 0;
    }

    /// Returns whether a recovery on another node has replaced the etcd of this node's data.
    public boolean isReplaced() {
        return own < newest;
    }

    /// Begins a recovery. The wall clock only orders two recoveries that know nothing of each
    /// other, and the member ID only orders two in the same second.
    public EtcdGenerations recovering(long wallMillis, long memberId) {
        long second =
                Math.max(
                        Math.min(wallMillis / 1000, LAST_SECOND),
                        Math.max(newest, pending) / GENERATIONS_PER_SECOND + 1);
        return new EtcdGenerations(
                own,
                newest,
                second * GENERATIONS_PER_SECOND + Math.floorMod(memberId, GENERATIONS_PER_SECOND));
    }

    /// Records that a generation exists. It cancels an earlier recovery that is still pending.
    public EtcdGenerations heardOf(long generation) {
        return new EtcdGenerations(
                own, Math.max(newest, generation), generation > pending ? 0 : pending);
    }

    /// Returns the state of a node that belongs to the newest generation that it knows.
    public static EtcdGenerations memberOf(long generation) {
        return new EtcdGenerations(generation, generation, 0);
    }
}
