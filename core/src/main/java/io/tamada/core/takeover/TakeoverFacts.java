package io.tamada.core.takeover;

import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// What this member knows about fast failover apart from etcd.
///
/// @param heartbeat null unless the present primary has answered a heartbeat of this member.
/// @param proposalSeenAt when this agent first saw the latest proposal; null if it has seen none.
/// @param tookOverAt when this agent last took over; null if it never has.
public record TakeoverFacts(
        @Nullable HeartbeatState heartbeat,
        Detachment detachment,
        @Nullable Monotonic proposalSeenAt,
        @Nullable Monotonic tookOverAt) {

    public static final TakeoverFacts NONE = new TakeoverFacts(null, Detachment.NONE, null, null);

    /// Whether the primary has answered a heartbeat that was sent after the latest proposal.
    public boolean isAnsweredSinceProposal() {
        return heartbeat != null
                && (proposalSeenAt == null
                        || heartbeat.answeredSentAt().isAtOrAfter(proposalSeenAt));
    }

    public TakeoverSupport support() {
        if (heartbeat == null) {
            return TakeoverSupport.WITHOUT_HEARTBEATS;
        }
        return heartbeat.isRegular()
                ? TakeoverSupport.REGULAR_HEARTBEATS
                : TakeoverSupport.IRREGULAR_HEARTBEATS;
    }
}
