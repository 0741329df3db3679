package io.tamada.core.membership;

/// What whoever has the turn does next. One at a time.
public sealed interface MembershipChange {

    record Nothing() implements MembershipChange {}

    /// The next change has to be made by another node.
    record ReleaseLock() implements MembershipChange {}

    record AddLearner(NodeId node, String peerUrl) implements MembershipChange {}

    record Promote(long memberId) implements MembershipChange {}

    record Remove(long memberId) implements MembershipChange {}

    record ChangePeerUrl(long memberId, String peerUrl) implements MembershipChange {}

    record MoveLeader(String leaderClientUrl, long toMemberId) implements MembershipChange {}

    record Forget(NodeRecord record) implements MembershipChange {}
}
