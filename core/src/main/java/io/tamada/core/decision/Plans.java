package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.switchover.SlotReadiness;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The building blocks from which all rules assemble their plans.
final class Plans {

    /// The time until the next cycle when a change is expected at any moment.
    static final Duration SOON = Duration.ofMillis(250);

    /// The time until the next cycle when the next step follows directly from this one.
    static final Duration NO_DELAY = Duration.ZERO;

    private static final Duration BACK_OFF_STEP = Duration.ofSeconds(2);
    private static final Duration BACK_OFF_LIMIT = Duration.ofSeconds(60);

    private Plans() {}

    /// Surrounds the given steps with the heartbeat, which renews the lease or session and
    /// publishes the member record.
    ///
    /// Steps that the server needs come before steps that only inform other members. A DCS that has
    /// no space for the member record must not keep a primary from starting. (Under a NOSPACE
    /// alarm, etcd rejects puts, but it still renews leases and serves reads.)
    static List<Action> alive(Observation seen, Action... then) {
        List<Action> instance = new ArrayList<>();
        List<Action> store = new ArrayList<>();
        for (Action action : then) {
            boolean forServer =
                    action instanceof Action.Instance
                            || action instanceof Action.PausePoolers
                            || action instanceof Action.ClaimTimeline
                            || action instanceof Action.CompleteInitialization;
            (forServer ? instance : store).add(action);
        }
        List<Action> plan = new ArrayList<>();
        if (LeaseHolderRules.isDisowned(seen)) {
            // The stale leader key is not renewed, because writing it again would make it look
            // valid.
            plan.addAll(instance);
        } else if (seen.lease() instanceof LeaderLease.Held) {
            Action round =
                    seen.writes().unconfirmedRenewals() > 0 ? FailsafePlans.round(seen) : null;
            if (round != null) {
                // The failsafe round comes before the renewal, because a failed renewal ends the
                // plan.
                plan.add(round);
            }
            plan.add(new Action.RenewLease());
            plan.addAll(instance);
            // The history precedes the member record, so that a member that sees the leader on a
            // new timeline can tell at once whether it can follow.
            TimelineHistory history = HistoryRecord.toWrite(seen);
            if (history != null) {
                plan.add(new Action.WriteHistory(history));
            }
        } else {
            plan.addAll(instance);
            plan.add(new Action.KeepSession());
        }
        boolean starts =
                instance.stream()
                        .anyMatch(action ->
                                action instanceof Action.Instance(var command)
                                        && command instanceof PostgresCommand.StartAsPrimary);
        plan.add(new Action.PublishMember(starts ? starting(seen) : self(seen)));
        plan.addAll(store);
        return plan;
    }

    /// Returns the plan that releases the leader lock after the server has stopped.
    static List<Action> stepDown(Observation seen, String reason) {
        List<Action> plan = new ArrayList<>();
        boolean deadlineHasPassed =
                seen.lease() instanceof LeaderLease.Held(Monotonic mayWriteUntil)
                        && seen.now().isAtOrAfter(mayWriteUntil)
                        && !LeaseHolderRules.isDisowned(seen);
        // The lease may have expired during the shutdown, even if the lock is pinned. Without a
        // renewal, nothing could be written as the leader, and the key would remain.
        if (deadlineHasPassed || seen.writes().pinned()) {
            plan.add(new Action.RenewLease());
        }
        ControlData control = seen.postgres().control();
        ClusterView view = seen.view();
        if (seen.postgres().isDown()
                && control != null
                && view != null
                && !RestoreRules.isSuperseded(seen, view)
                && control.state() == ControlState.SHUT_DOWN
                && control.checkpoint().isAfter(view.status().optime())) {
            // Candidates compare their positions with the shutdown checkpoint. Any other checkpoint
            // is older than the end of the WAL and would let a lagging candidate pass.
            plan.add(new Action.WriteStatus(view.status().withOptime(control.checkpoint())));
        }
        // The record is updated first, because the other members wait for a former leader whose
        // record shows that its server may still be running.
        plan.add(new Action.PublishMember(self(seen)));
        plan.add(new Action.ReleaseLease(reason));
        return plan;
    }

    static Action instance(PostgresCommand command) {
        return new Action.Instance(command);
    }

    static Duration loopWait(Observation seen) {
        return seen.timing().loopWait();
    }

    /// Shuts the server down cleanly, and schedules the next cycle soon.
    static Decision stop(Observation seen, RuleId rule, String because) {
        return new Decision(
                rule,
                because,
                alive(seen, instance(new PostgresCommand.Stop(StopMode.FAST))),
                SOON);
    }

    static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    /// Returns the time until a failed operation may be retried. The delay grows with each
    /// consecutive failure, up to one minute.
    static Duration backOffLeft(Observation seen, ServerTask.Failed failed) {
        Duration pause =
                shorter(
                        BACK_OFF_STEP.multipliedBy(Math.max(0, failed.attempt() - 1)),
                        BACK_OFF_LIMIT);
        Duration left = seen.now().until(failed.at().plus(pause));
        return left.isNegative() ? Duration.ZERO : left;
    }

    static boolean passed(Observation seen, Monotonic since, Duration span) {
        return seen.now().isAtOrAfter(since.plus(span));
    }

    /// Returns the record of a member that has just begun to start a primary. If its leader key is
    /// deleted manually at this moment, the other members must not conclude that its server is
    /// down.
    static Member starting(Observation seen) {
        return self(seen).withState(MemberState.STARTING);
    }

    /// Returns the member record that this member publishes.
    static Member self(Observation seen) {
        ServerStatus status = seen.postgres().status();
        boolean primary = seen.postgres().isPrimary();
        var profile = seen.self();
        return Member.at(profile.name(), profile.apiUrl())
                .with()
                .connUrl(profile.connUrl())
                .version(profile.version())
                .identity(profile.identity())
                .tags(profile.tags())
                .site(profile.site())
                .scheduledRestart(profile.scheduledRestart())
                .proxyUrl(
                        seen.config().pooling().enabled()
                                ? profile.poolerUrl()
                                : profile.proxyUrl())
                .state(
                        seen.postgres()
                                .process()
                                .state(seen.postgres().task())
                                .reported(seen.config().pause()))
                .role(role(seen))
                .whyNot(seen.postgres().storage().whyNoPrimary())
                .timeline(status == null ? null : status.timeline())
                .walLocation(status == null ? null : status.position())
                .receivedLocation(status == null || primary ? null : status.received())
                .replayedLocation(status == null || primary ? null : status.replayed())
                .replicationState(replicationState(seen.postgres(), status))
                .checkpointAfterPromote(
                        !primary || (status != null && status.checkpointAfterPromote()))
                .restart(status == null ? PendingRestart.NONE : status.restart())
                .pause(seen.config().pause())
                .takeover(
                        seen.config().fastFailover()
                                ? seen.takeover().support()
                                : TakeoverSupport.NONE)
                .usableSlots(
                        SlotReadiness.usable(
                                seen.config(), seen.postgres(), seen.memory().slots().copies()))
                .collations(status == null ? CollationVersions.UNKNOWN : status.collations())
                .rejoin(seen.memory().rejoinState().note())
                .build();
    }

    private static @Nullable String replicationState(
            LocalPostgres postgres, @Nullable ServerStatus status) {
        if (status == null || !status.inRecovery()) {
            return null;
        }
        if (status.streaming()) {
            return Member.STREAMING;
        }
        return postgres.recoveryProgress().restores() ? Member.IN_ARCHIVE_RECOVERY : null;
    }

    private static MemberRole role(Observation seen) {
        LocalPostgres postgres = seen.postgres();
        if (postgres.isPrimary()) {
            return MemberRole.PRIMARY;
        }
        if (postgres.isStandby()
                && seen.config().standbyCluster()
                && seen.lease() instanceof LeaderLease.Held) {
            return MemberRole.STANDBY_LEADER;
        }
        return postgres.directory() instanceof DataDirectory.Ready
                ? MemberRole.REPLICA
                : MemberRole.UNINITIALIZED;
    }
}
