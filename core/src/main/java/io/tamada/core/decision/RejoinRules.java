package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.rejoin.RebuildCheck;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules for a member whose server is down while another member is the leader. The server is
/// started as a standby, after a rewind or a re-clone if that is necessary.
final class RejoinRules {

    /// A pg_rewind that fails this many times in a row is not expected to succeed.
    static final int REWIND_ATTEMPTS = 3;

    /// The retry interval of a step that has failed too often. The step is still retried, because
    /// the cause may have been fixed.
    private static final Duration EXHAUSTED_RETRY_DELAY = Duration.ofMinutes(1);

    private RejoinRules() {}

    static Decision decide(Observation seen, LeaderSource leader, DataDirectory.Ready data) {
        ControlData control = data.control();
        if (leader.upstream() == null || leader.timeline() == null || leader.member() == null) {
            return withoutSource(seen, leader, data);
        }
        if (control.timeline().isAfter(leader.timeline())
                && !leader.timeline().equals(seen.memory().divergedFrom())
                && isRejoining(seen, leader.view(), control)) {
            return StandbyRules.steady(seen, RuleId.REJOIN_AWAITS_LEADER, leader.name());
        }
        if (control.timeline().isBefore(leader.timeline())
                && leader.history().current().isBefore(leader.timeline())) {
            return StandbyRules.awaitsHistory(seen, leader);
        }
        RewindCheck check =
                leader.timeline().equals(seen.memory().divergedFrom())
                        ? RewindCheck.DIVERGED
                        : RewindCheck.ofStopped(data, leader.timeline(), leader.history());
        boolean repair =
                switch (check) {
                    case ON_LINE -> false;
                    case DIVERGED, FORKED -> true;
                    // The end of a crashed primary's WAL is known only after recovery, which
                    // pg_rewind runs itself. On a standby, that recovery would write a local
                    // checkpoint into the middle of the leader's timeline history. The same applies
                    // to a copy that never ran, although its control file is that of a primary.
                    case UNKNOWN -> data.wasPrimaryHere() && seen.config().postgres().usePgRewind();
                };
        if (repair && seen.knowledge().suspicion().isLeaderStale(leader.view())) {
            // The local data may be the most recent in the cluster. Once the server runs, it can be
            // compared with the other members.
            return startWithoutLeader(seen, LocalKnowledge.StaleDcsSuspicion.LEADER_IS_STALE);
        }
        if (repair) {
            return repair(seen, leader, leader.upstream(), check);
        }
        String unrecoverable = StandbyStall.unstartable(seen);
        String whyNot =
                unrecoverable == null
                        ? null
                        : RebuildCheck.whyNot(
                                seen.config(),
                                seen.memory().rejoinState(),
                                seen.postgres().recoveryProgress(),
                                ownTimeline(data, check),
                                reached(control),
                                leader.view().leaderPosition());
        if (unrecoverable != null && whyNot == null) {
            return ClonePlan.replace(
                    seen, leader.view(), leader.member(), RuleId.RECLONE_STANDBY, unrecoverable);
        }
        return start(seen, leader, unrecoverable == null ? "" : unrecoverable + "; " + whyNot);
    }

    /// Returns whether this is a standby cluster in which this member is, or may be, further along
    /// the remote cluster's timeline history than the leader.
    private static boolean isRejoining(Observation seen, ClusterView view, ControlData control) {
        if (Upstream.of(seen.config().remote()) == null) {
            // The leader of a standby cluster may have been promoted since it wrote its record.
            Member leader = view.leaderMember();
            return leader != null
                    && leader.role() == MemberRole.STANDBY_LEADER
                    && control.timeline().equals(view.claimedTimeline());
        }
        RecoveryProgress.RemotePrimary there = seen.postgres().recoveryProgress().remote();
        return there == null
                || !there.answers()
                || (there.timeline() != null && !control.timeline().isAfter(there.timeline()));
    }

    /// Returns the divergence result that applies to a re-clone. A directory in which a primary has
    /// run may contain WAL of its own, so it is never treated as a mere prefix of the leader's
    /// history. That does not apply to a copy that never ran.
    private static RewindCheck ownTimeline(DataDirectory.Ready data, RewindCheck check) {
        return check == RewindCheck.ON_LINE && data.wasPrimaryHere() ? RewindCheck.UNKNOWN : check;
    }

    private static Lsn reached(ControlData control) {
        return control.minRecoveryPoint() == null
                ? control.checkpoint()
                : Lsn.max(control.minRecoveryPoint(), control.checkpoint());
    }

    /// Starts the server as a standby, with a back-off after failures.
    ///
    /// @param unrecoverable why the server will not start and why its data may not be replaced;
    ///     empty if it is expected to start.
    private static Decision start(Observation seen, LeaderSource leader, String unrecoverable) {
        LeaderSource.FollowTarget target = leader.target(seen);
        ServerTask.Failed failed = seen.postgres().task() instanceof ServerTask.Failed f ? f : null;
        if (failed != null
                && !unrecoverable.isEmpty()
                && !Plans.passed(seen, failed.at(), EXHAUSTED_RETRY_DELAY)) {
            return StandbyRules.steady(seen, RuleId.RECLONE_NOT_ALLOWED, unrecoverable)
                    .rejoining(seen, RejoinStep.STOPPED);
        }
        boolean fails = StandbyStall.startFailures(seen) >= StandbyStall.START_ATTEMPTS;
        RuleId rule =
                !unrecoverable.isEmpty()
                        ? RuleId.RECLONE_NOT_ALLOWED
                        : fails ? RuleId.START_FAILS : RuleId.REJOIN_AS_STANDBY;
        String because = unrecoverable.isEmpty() ? target.name() : unrecoverable;
        Decision pause = afterFailure(seen, rule);
        Decision start =
                pause != null
                        ? pause
                        : new Decision(
                                rule,
                                fails && failed != null ? failed.reason() : because,
                                Plans.alive(seen, SlotRules.start(seen, leader, target.upstream())),
                                Plans.loopWait(seen));
        return start.rejoining(
                seen,
                rule == RuleId.REJOIN_AS_STANDBY
                        ? RejoinTracker.receiving(seen)
                        : RejoinStep.STOPPED);
    }

    /// Handles a leader that is not ready to serve as a source. A leader that cannot start its
    /// server steps down only for a running standby. If all other members kept their servers down
    /// to wait for it, the cluster would wait forever.
    private static Decision withoutSource(
            Observation seen, LeaderSource leader, DataDirectory.Ready data) {
        Member member = leader.member();
        boolean leaderIsDown =
                member != null
                        && switch (member.state()) {
                            case START_FAILED, CRASHED, STOPPED, STOP_FAILED, RESTART_FAILED ->
                                    true;
                            case INITIALIZING,
                                    INITDB_FAILED,
                                    CUSTOM_BOOTSTRAP,
                                    CUSTOM_BOOTSTRAP_FAILED,
                                    CREATING_REPLICA,
                                    RUNNING,
                                    STARTING,
                                    STARTING_AFTER_CUSTOM_BOOTSTRAP,
                                    RESTARTING,
                                    STOPPING ->
                                    false;
                        };
        if (!data.standbySignal() && !leaderIsDown) {
            return StandbyRules.steady(seen, RuleId.LEADER_NOT_READY, leader.name());
        }
        return startWithoutLeader(seen, leader.name());
    }

    private static Decision startWithoutLeader(Observation seen, String because) {
        Decision pause = afterFailure(seen, RuleId.LEADER_NOT_READY);
        return pause != null
                ? pause
                : new Decision(
                        RuleId.LEADER_NOT_READY,
                        because + "; starting as a standby in the meantime",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.StartAsStandby(null))),
                        Plans.shorter(Plans.loopWait(seen), StandbyRules.UNSETTLED));
    }

    private static Decision repair(
            Observation seen, LeaderSource leader, Upstream upstream, RewindCheck check) {
        ClusterConfig.PostgresSection settings = seen.config().postgres();
        Member source = leader.member();
        if (source == null) {
            return StandbyRules.steady(seen, RuleId.LEADER_NOT_READY, leader.name());
        }
        boolean rewindSpent = areRewindsExhausted(seen, source);
        boolean rewindCanHelp = settings.usePgRewind() && check != RewindCheck.FORKED;
        // The operator who has confirmed a restore has agreed to discard the earlier data.
        ControlData control = seen.postgres().control();
        boolean isRolledBack =
                control != null && leader.view().restore().excludes(control.newestTimeline());
        boolean wipe =
                rewindCanHelp
                        ? rewindSpent
                                && (isRolledBack || settings.removeDataDirectoryOnRewindFailure())
                        : isRolledBack || settings.removeDataDirectoryOnDivergedTimelines();
        if (wipe) {
            Decision pause = rewindSpent ? null : afterFailure(seen, RuleId.RECLONE_DIVERGED);
            return pause != null
                    ? pause.rejoining(seen, RejoinStep.RECLONE)
                    : ClonePlan.replace(
                            seen,
                            leader.view(),
                            source,
                            RuleId.RECLONE_DIVERGED,
                            rewindSpent ? lastFailure(seen) : "");
        }
        if (check == RewindCheck.FORKED) {
            return forked(seen, source);
        }
        if (!rewindCanHelp) {
            return StandbyRules.steady(
                            seen,
                            RuleId.REWIND_NOT_ALLOWED,
                            "set use_pg_rewind or"
                                    + " remove_data_directory_on_diverged_timelines, or"
                                    + " move the data directory away ("
                                    + check
                                    + ")")
                    .rejoining(seen, RejoinStep.STOPPED);
        }
        if (!source.checkpointAfterPromote()) {
            // Until that checkpoint, the source's control file shows the old timeline, and
            // pg_rewind would find nothing to do.
            return StandbyRules.steady(
                    seen,
                    RuleId.REJOIN_AWAITS_LEADER,
                    leader.name() + " has not finished its first checkpoint since promotion");
        }
        Decision spent = rewindSpent ? rewindsExhausted(seen) : null;
        if (spent != null) {
            return spent;
        }
        Decision pause = afterFailure(seen, RuleId.REWIND_NEEDED);
        Decision rewind =
                pause != null
                        ? pause
                        : new Decision(
                                RuleId.REWIND_NEEDED,
                                "against " + leader.name(),
                                Plans.alive(
                                        seen,
                                        Plans.instance(
                                                new PostgresCommand.Rewind(
                                                        source.name(), primary(seen, upstream)))),
                                Plans.loopWait(seen));
        return rewind.rejoining(seen, RejoinStep.REWIND);
    }

    /// Marks the data, which could otherwise win the next election by its WAL position. The
    /// timeline of a leader that has just been promoted is no evidence yet.
    private static Decision forked(Observation seen, Member leader) {
        return new Decision(
                        RuleId.REWIND_NOT_ALLOWED,
                        ("this member was itself a primary on timeline %s, which pg_rewind cannot undo;"
                                        + " set remove_data_directory_on_diverged_timelines, or move the data directory away")
                                .formatted(leader.timeline()),
                        leader.role() == MemberRole.PRIMARY && leader.checkpointAfterPromote()
                                ? Plans.alive(
                                        seen, Plans.instance(new PostgresCommand.MarkForked()))
                                : Plans.alive(seen),
                        Plans.shorter(Plans.loopWait(seen), StandbyRules.UNSETTLED))
                .rejoining(seen, RejoinStep.STOPPED);
    }

    /// Returns the source server for pg_rewind, which must be a primary. In a standby cluster, that
    /// is the primary of the remote cluster.
    static Upstream primary(Observation seen, Upstream leader) {
        Upstream there = Upstream.of(seen.config().remote());
        return there == null ? leader : there;
    }

    /// Returns whether pg_rewind has failed too often against this leader on its current timeline.
    static boolean areRewindsExhausted(Observation seen, Member leader) {
        RejoinState rejoinState = seen.memory().rejoinState();
        boolean fails =
                seen.postgres().task() instanceof ServerTask.Failed failed
                        && failed.kind() == ServerTask.TaskKind.REWIND
                        && failed.attempt() + rejoinState.stalls() >= REWIND_ATTEMPTS;
        return fails
                || rejoinState.stalls() >= REWIND_ATTEMPTS
                || (rejoinState.rewindsExhaustedOn() != null
                        && rejoinState.rewindsExhaustedOn().equals(leader.timeline()));
    }

    /// Stays at the failed rejoin stage and reports what the operator can do. Returns null when it
    /// is time for another attempt.
    static @Nullable Decision rewindsExhausted(Observation seen) {
        boolean again =
                !(seen.postgres().task() instanceof ServerTask.Failed failed)
                        || Plans.passed(seen, failed.at(), EXHAUSTED_RETRY_DELAY);
        return again
                ? null
                : StandbyRules.steady(
                                seen,
                                RuleId.REWIND_SPENT,
                                ("%s; retrying every minute. To re-clone this member, which discards the"
                                                + " commits that only it has, run tamada node reinit --member %s."
                                                + " To keep its files, move the data directory away instead"
                                                + " (mv DATA_DIR DATA_DIR.old). To re-clone automatically in this case,"
                                                + " set remove_data_directory_on_rewind_failure")
                                        .formatted(lastFailure(seen), seen.self().name()))
                        .rejoining(seen, RejoinStep.STOPPED);
    }

    private static String lastFailure(Observation seen) {
        return seen.postgres().task() instanceof ServerTask.Failed failed
                ? failed.reason()
                : "pg_rewind makes no progress";
    }

    /// Returns a decision to back off after a recent failure, or null when it is time for another
    /// attempt.
    private static @Nullable Decision afterFailure(Observation seen, RuleId rule) {
        if (!(seen.postgres().task() instanceof ServerTask.Failed failed)) {
            return null;
        }
        Duration left = Plans.backOffLeft(seen, failed);
        return left.isZero()
                ? null
                : new Decision(
                        rule,
                        "the last attempt failed: " + failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
    }
}
