package io.tamada.core.decision;

import io.tamada.core.member.RejoinNote;
import io.tamada.core.wal.Timeline;

/// A fact that a rule wants to keep for later cycles because it cannot be observed.
/// [LoopMemory#after] applies it.
public sealed interface MemoryUpdate {

    /// The member's current rejoin stage. A decision without this entry clears the rejoin note.
    record Rejoin(RejoinNote note) implements MemoryUpdate {}

    /// The member's WAL has diverged from the leader, which is on the given timeline.
    record Diverged(Timeline leaders) implements MemoryUpdate {}

    /// The member stepped down in favor of another leader, so it stays out of leader races for one
    /// `ttl`. This applies only if the plan succeeds.
    record Yielded() implements MemoryUpdate {}

    /// A stalled operation was aborted. This applies only if the plan succeeds.
    record Cancelled() implements MemoryUpdate {}

    /// The server will never be able to stream with this data directory. This applies only if the
    /// plan succeeds.
    record Unrecoverable(String reason) implements MemoryUpdate {}

    /// What this member knows as a candidate for promotion.
    record Candidate(CandidateMemory memory) implements MemoryUpdate {}

    /// This leader's progress with a switchover or failover request.
    record SwitchoverStep(SwitchoverProgress progress) implements MemoryUpdate {}

    /// This member's progress with a restart or reinitialize request.
    record ServerRequestStep(ServerRequestProgress progress) implements MemoryUpdate {}
}
