package io.tamada.core.postgres;

import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How an instance on its way (back) into the cluster gets on.
///
/// @param progressCounter grows while a start, a stop, a clone or a rewind makes progress; negative
///     if it is unknown.
/// @param hasLed whether this directory was a primary's since it was copied, was rewound or last
///     streamed: then it may hold WAL that nobody else has.
/// @param restores whether it can restore WAL from an archive, with `restore_command` or
///     because the agent is fetching it from the backup repository.
/// @param problem why it does not start or stream; null when that is not known.
/// @param remote the cluster that this one follows; null when it follows none, or that one has not
///     been asked since it matters.
/// @param leader what the leader's server has said of its timeline; null when it was not asked.
/// @param applyDelay the last known value of `recovery_min_apply_delay`, wherever it is set.
/// @param isOutdatedClone whether the data was cloned from a backup, and has not streamed since.
public record RecoveryProgress(
        long progressCounter,
        boolean hasLed,
        boolean restores,
        @Nullable RecoveryProblem problem,
        @Nullable RemotePrimary remote,
        @Nullable TimelineResponse leader,
        Duration applyDelay,
        boolean isOutdatedClone) {

    /// Of an instance that was not cloned from a backup.
    public RecoveryProgress(
            long progressCounter,
            boolean hasLed,
            boolean restores,
            @Nullable RecoveryProblem problem,
            @Nullable RemotePrimary remote,
            @Nullable TimelineResponse leader,
            Duration applyDelay) {
        this(progressCounter, hasLed, restores, problem, remote, leader, applyDelay, false);
    }

    /// Of an instance whose leader was not asked for its timeline.
    public RecoveryProgress(
            long progressCounter,
            boolean hasLed,
            boolean restores,
            @Nullable RecoveryProblem problem,
            @Nullable RemotePrimary remote) {
        this(progressCounter, hasLed, restores, problem, remote, null, Duration.ZERO);
    }

    /// Of an instance whose cluster follows no other one.
    public RecoveryProgress(
            long progressCounter,
            boolean hasLed,
            boolean restores,
            @Nullable RecoveryProblem problem) {
        this(progressCounter, hasLed, restores, problem, null);
    }

    /// Of an instance that nobody looked at: the cautious answers.
    public static final RecoveryProgress UNKNOWN = new RecoveryProgress(-1, true, false, null);

    /// What keeps an instance from streaming, in words for the operator.
    public record RecoveryProblem(ProblemKind kind, String reason) {

        public enum ProblemKind {
            /// Its own recovery fails: its files or its WAL are damaged or incomplete.
            RECOVERY_FAILS,
            /// The upstream has removed WAL that it still needs.
            WAL_REMOVED,
            /// Another reason, which a new copy would not cure: a password, a missing slot, a
            /// wrong parameter.
            OTHER
        }
    }

    /// A primary elsewhere: of the cluster that is followed, or this cluster's leader.
    ///
    /// @param answers whether it has said anything.
    /// @param timeline null when it has not said that it is a primary.
    /// @param history of that timeline.
    public record RemotePrimary(
            boolean answers, @Nullable Timeline timeline, TimelineHistory history) {

        public static final RemotePrimary UNREACHABLE =
                new RemotePrimary(false, null, TimelineHistory.EMPTY);

        /// It is a standby, which may lag behind its own cluster, so that its timeline proves
        /// nothing; or it answers this agent with a refusal.
        public static final RemotePrimary UNKNOWN_TIMELINE =
                new RemotePrimary(true, null, TimelineHistory.EMPTY);

        /// A primary.
        public RemotePrimary(Timeline timeline, TimelineHistory history) {
            this(true, timeline, history);
        }
    }

    /// The last answer of a server that was asked for its timeline.
    public record TimelineResponse(Upstream server, RemotePrimary answer) {}

    public boolean hasProblem(RecoveryProblem.ProblemKind kind) {
        return problem != null && problem.kind() == kind;
    }
}
