package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.DurationFraction;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules for the member that holds the leader lock. While the member intends to remain the
/// leader, each plan renews the lease before it does anything that only a leader may do.
final class LeaseHolderRules {

    /// A promotion that has failed this many times is not expected to succeed, so another member
    /// should become the leader.
    private static final int PROMOTE_ATTEMPTS = 3;

    /// Patroni steps down after the first failed start. A second attempt takes only seconds, and it
    /// avoids a failover if the problem was transient.
    private static final int START_ATTEMPTS = 2;

    /// The number of timeline numbers to skip while the DCS is stale. Such a DCS has lost the
    /// timeline claims of members that are now unreachable. The gap prevents the reuse of a number,
    /// provided that fewer than this many promotions are unknown to this member.
    private static final int UNKNOWN_PROMOTIONS = 10;

    /// Whether the database roles that the cluster needs exist already or still have to be created.
    enum RoleProvisioning {
        PROVIDED,
        WANTED
    }

    private LeaseHolderRules() {}

    static Decision decide(Observation seen, Situation.Leading leading) {
        Decision disowned = disown(seen, leading.view());
        if (disowned != null) {
            return disowned;
        }
        if (isTooLate(seen, leading.mayWriteUntil())) {
            return tooLate(seen);
        }
        if (seen.fencing().isPermanentlyMissing(seen.now(), Plans.loopWait(seen))) {
            return stepDown(seen);
        }
        Decision storage = StorageRules.decide(seen, leading.view());
        if (storage != null) {
            return storage;
        }
        Decision logins = LoginFailureRules.leader(seen, leading.view());
        if (logins != null) {
            return logins;
        }
        Monotonic shut = seen.postgres().isPrimary() ? seen.postgres().refusingSince() : null;
        return shut == null
                ? byServer(seen, leading)
                : whileConnectionsBlocked(seen, leading, shut);
    }

    /// Handles a primary that serves its existing sessions but accepts no new connections. Its
    /// postmaster is hung and would not react to a clean shutdown, so it is stopped in immediate
    /// mode after one `ttl`. If no member can take over, the server is then restarted in place.
    private static Decision whileConnectionsBlocked(
            Observation seen, Situation.Leading leading, Monotonic since) {
        Duration left = seen.timing().ttl().minus(since.until(seen.now()));
        if (left.isPositive()) {
            return byServer(seen, leading).nextTickWithin(left);
        }
        return yieldLeadership(
                seen,
                RuleId.LEADER_SHUT,
                "no new connection for %d s, although connection slots are free"
                        .formatted(since.until(seen.now()).toSeconds()));
    }

    /// Stops the server in immediate mode so that another member can become the leader.
    static Decision yieldLeadership(Observation seen, RuleId rule, String because) {
        return new Decision(
                        rule,
                        because,
                        Plans.alive(
                                seen, Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                        Plans.SOON)
                .remembering(new MemoryUpdate.Yielded());
    }

    private static Decision byServer(Observation seen, Situation.Leading leading) {
        RemoteSource remote = seen.config().remote();
        return switch (seen.postgres().process()) {
            case ServerProcess.Answering(ServerStatus status) when remote != null ->
                    StandbyClusterRules.answering(seen, leading, remote, status);
            case ServerProcess.Answering(ServerStatus status) ->
                    status.inRecovery()
                            ? promote(seen, leading.view(), leading.data(), status)
                            : lead(seen, leading.view(), leading.data(), status);
            case ServerProcess.NotAnswering _ -> unresponsiveServer(seen);
            case ServerProcess.Down _ -> restartServer(seen, leading);
        };
    }

    /// Returns whether the primary must be stopped because no renewal was confirmed in time,
    /// although the DCS still shows this member's leader key. At least one renewal must have been
    /// attempted without confirmation.
    static boolean isTooLate(Observation seen, Monotonic mayWriteUntil) {
        return seen.postgres().mayBePrimary()
                && seen.writes().unconfirmedRenewals() > 0
                && seen.now().isAtOrAfter(seen.timing().demoteBy(mayWriteUntil));
    }

    static Decision tooLate(Observation seen) {
        return new Decision(
                RuleId.LEADER_TOO_LATE,
                "",
                List.of(
                        Plans.instance(new PostgresCommand.Stop(StopMode.FAST)),
                        new Action.RenewLease()),
                Plans.SOON);
    }

    /// Steps down because required fencing is unavailable. The operator has configured that no
    /// primary may run here unless something outside the agent can fence it.
    private static Decision stepDown(Observation seen) {
        String missing = seen.fencing().whyMayNotLead();
        String because = missing == null ? "" : missing;
        return seen.postgres().mayBePrimary()
                ? Plans.stop(seen, RuleId.LEADER_UNFENCED_STOPS, because)
                : new Decision(
                        RuleId.LEADER_UNFENCED_HANDS_OVER,
                        because,
                        Plans.stepDown(seen, because),
                        Plans.NO_DELAY);
    }

    /// Handles a leader key that names this member but that this process did not acquire. The key
    /// is left from a previous run of the agent, unless another agent uses the same member name.
    static Decision previousRun(Observation seen, ClusterView view) {
        Member own = view.member(seen.self().name());
        boolean ours =
                own == null
                        || own.identity() == null
                        || own.identity().equals(seen.self().identity());
        if (!ours) {
            List<Action> plan =
                    seen.postgres().mayBePrimary() && !seen.config().pause()
                            ? List.of(Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE)))
                            : List.of();
            return new Decision(RuleId.NAME_TAKEN, "", plan, Plans.loopWait(seen));
        }
        ClusterRecord record = seen.knowledge().record();
        boolean led = record != null && seen.self().name().equals(record.leader());
        String consented = LeaderlessRules.whyFailsafeAcknowledged(seen);
        if (consented != null && !led && !seen.postgres().mayBePrimary()) {
            // A primary cannot have acknowledged another leader in failsafe mode. A standby can
            // have done so between requesting the leader key and obtaining it.
            return new Decision(RuleId.RACE_CONSENTED, consented, List.of(), Plans.loopWait(seen));
        }
        if (seen.knowledge().suspicion().isLeaderStale(view)) {
            // The stale key is not renewed, so it expires.
            return new Decision(
                    RuleId.LEADER_KEY_DOUBTED,
                    storeIsAt(view),
                    seen.postgres().mayBePrimary() && !seen.config().pause()
                            ? List.of(Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE)))
                            : expiryOfPinnedLock(seen),
                    Plans.shorter(Plans.loopWait(seen), Duration.ofSeconds(1)));
        }
        return new Decision(
                RuleId.LEADER_ADOPTS_FORMER_LIFE,
                "",
                List.of(new Action.AdoptLease()),
                Plans.NO_DELAY);
    }

    /// Returns what takes the place of the expiry of a previous run's leader key, if it is pinned.
    static List<Action> expiryOfPinnedLock(Observation seen) {
        LeaderKey key = seen.view() == null ? null : seen.view().leader();
        return seen.lease() instanceof LeaderLease.PreviousRun
                        && key != null
                        && key.isPinned()
                        && !seen.postgres().mayBePrimary()
                ? List.of(new Action.DeletePinnedLock(key))
                : List.of();
    }

    /// Returns whether a restored DCS shows a leader key that this member had already lost, or had
    /// requested before the restore. Other members may have been the leader since then.
    static boolean isDisowned(Observation seen) {
        ClusterView view = seen.view();
        return view != null
                && seen.lease() instanceof LeaderLease.Held
                && seen.knowledge().suspicion().isOwnLockStale(view);
    }

    static @Nullable Decision disown(Observation seen, ClusterView view) {
        if (!isDisowned(seen)) {
            return null;
        }
        return seen.postgres().mayBePrimary()
                ? new Decision(
                        RuleId.LEADER_KEY_DOUBTED,
                        storeIsAt(view),
                        List.of(Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                        Plans.SOON)
                : new Decision(
                        RuleId.LEADER_KEY_DOUBTED,
                        storeIsAt(view),
                        List.of(new Action.ReleaseLease("etcd was restored to an older state")),
                        Plans.NO_DELAY);
    }

    private static String storeIsAt(ClusterView view) {
        return "etcd is at revision %d and timeline %s"
                .formatted(view.revision(), view.history().current());
    }

    static Decision promote(
            Observation seen, ClusterView view, DataDirectory.Ready data, ServerStatus status) {
        if (isNewInstance(seen, view, data)) {
            // The new instance has to start as the primary that initdb created, with client
            // connections blocked.
            return Plans.stop(
                    seen,
                    RuleId.BOOTSTRAP_START,
                    "it is running as a standby and is stopped first");
        }
        if (data.becomesPrimary()) {
            return recovers(seen, status);
        }
        if (seen.postgres().task()
                        instanceof
                        ServerTask.Failed(ServerTask.TaskKind kind, _, String reason, int n)
                && kind == ServerTask.TaskKind.PROMOTE
                && (!isReplaying(status)
                        || (n >= PROMOTE_ATTEMPTS && canAnyoneTakeOver(seen, view)))) {
            // The requested promotion may still take effect, so the server is stopped before
            // another member can become the leader. If no member can take over, a restart may
            // succeed where another promotion request would not.
            return yieldLeadership(
                    seen, RuleId.LEADER_CANNOT_PROMOTE, reason + "; stopping PostgreSQL");
        }
        if (seen.postgres().task()
                        instanceof
                        ServerTask.Failed(ServerTask.TaskKind kind, var at, String reason, _)
                && kind == ServerTask.TaskKind.PRE_PROMOTE
                && !Plans.passed(seen, at, seen.timing().ttl())) {
            // As in Patroni, the leader lock is released whether or not another member can take
            // over.
            return SynchronousRules.afterVeto(seen, view, status, reason);
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            Duration left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                // Each failure wakes the HA loop, so the attempts would repeat in a tight loop
                // without a back-off.
                return new Decision(
                        RuleId.LEADER_PROMOTES,
                        "the last attempt failed: " + failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
            }
        }
        Decision instead = NewLeaderRules.beforeLeading(seen, view, status);
        if (instead != null) {
            return instead;
        }
        Timeline next = nextTimeline(seen.self().name(), view, seen.knowledge(), status);
        // If the `initialize` key of an existing cluster was deleted, it is restored first.
        // Otherwise another member could bootstrap a new cluster, and the commits that are
        // acknowledged from now on would be lost.
        List<Action> before =
                view.initialization() instanceof Initialization.Done
                        ? List.of()
                        : List.of(new Action.CompleteInitialization(data.control().system()));
        Decision synchronous = SynchronousRules.beforePromotion(seen, view, status, next, before);
        if (synchronous != null) {
            return synchronous;
        }
        List<Action> plan = new ArrayList<>(before);
        plan.add(new Action.ClaimTimeline(next));
        plan.addAll(SlotRules.dropsBeforePromotion(seen, status));
        plan.add(Plans.instance(new PostgresCommand.Promote(next)));
        return new Decision(
                RuleId.LEADER_PROMOTES,
                "",
                Plans.alive(seen, plan.toArray(Action[]::new)),
                Plans.loopWait(seen));
    }

    /// Waits for the recovery of a backup that a previous run of this agent started. A promotion
    /// would skip the WAL that is still in the archive.
    private static Decision recovers(Observation seen, ServerStatus status) {
        String waits = status.whyReplayWaits();
        return waits == null
                ? new Decision(
                        RuleId.BOOTSTRAP_START,
                        "the restored backup is in recovery",
                        Plans.alive(seen),
                        Plans.shorter(Plans.loopWait(seen), Duration.ofSeconds(1)))
                : Plans.stop(
                        seen, RuleId.BOOTSTRAP_START, waits + ", so PostgreSQL is stopped first");
    }

    /// Returns whether a promotion may have to replay more WAL first. How much WAL an archive holds
    /// is unknown.
    private static boolean isReplaying(ServerStatus status) {
        return status.received() == null
                || status.replayed() == null
                || status.replayed().isBefore(status.received());
    }

    /// Returns a timeline number that no promotion has used before.
    ///
    /// PostgreSQL consults only its own history files. A primary that stopped before any standby
    /// streamed from it has left no such file on the other members, and PostgreSQL cannot
    /// distinguish two timelines that have the same number.
    private static Timeline nextTimeline(
            MemberName self, ClusterView view, LocalKnowledge knowledge, ServerStatus status) {
        Timeline newest = status.timeline();
        ClusterRecord record = knowledge.record();
        if (record != null && record.timeline().isAfter(newest)) {
            newest = record.timeline();
        }
        if (record != null && record.leaderState().highestTimeline().isAfter(newest)) {
            newest = record.leaderState().highestTimeline();
        }
        Timeline heard = knowledge.suspicion().heard();
        if (heard != null && heard.isAfter(newest)) {
            newest = heard;
        }
        if (view.history().current().isAfter(newest)) {
            newest = view.history().current();
        }
        Timeline claimed = view.claimedTimeline();
        if (claimed != null && claimed.isAfter(newest)) {
            newest = claimed;
        }
        return new Timeline(newest.id() + step(self, knowledge));
    }

    /// Returns the increment of the timeline number. While the DCS is stale, each member uses a
    /// different increment, because two members may promote on the basis of the same information.
    private static int step(MemberName self, LocalKnowledge knowledge) {
        ClusterRecord record = knowledge.record();
        if (knowledge.suspicion().since() == null || record == null) {
            return 1;
        }
        return UNKNOWN_PROMOTIONS + record.members().headMap(self.value()).size();
    }

    private static Decision lead(
            Observation seen, ClusterView view, DataDirectory.Ready data, ServerStatus status) {
        if (!(view.initialization() instanceof Initialization.Done)) {
            return initialize(seen, view, data);
        }
        Decision requested = SwitchoverRules.leader(seen, view, status);
        if (requested == null) {
            requested = ServerRequestRules.leader(seen);
        }
        if (requested != null && PostponedStop.takesTheCycle(requested)) {
            return requested;
        }
        List<Action> plan =
                status.checkpointAfterPromote()
                        ? Plans.alive(seen)
                        : Plans.alive(seen, Plans.instance(new PostgresCommand.Checkpoint()));
        if (seen.postgres().task() instanceof ServerTask.Failed failed
                && failed.kind() == ServerTask.TaskKind.PROVISION
                && Plans.backOffLeft(seen, failed).isZero()) {
            // The roles are provisioned again. In an existing cluster, a failure to do so is no
            // reason to stop the primary.
            plan.add(Plans.instance(new PostgresCommand.Provision()));
        }
        if (seen.self().name().equals(view.rebuilding())) {
            // This member replaced its data before it became the leader. The rebuild lock is
            // attached to its lease and would otherwise last as long as the lease.
            plan.add(new Action.ReleaseRebuild());
        }
        if (view.config() == null) {
            plan.add(new Action.CreateConfig());
        }
        Action failsafe = FailsafePlans.keyToWrite(seen);
        if (failsafe != null) {
            plan.add(failsafe);
        }
        plan.addAll(statusToWrite(seen, view, status));
        plan.addAll(PauseEndRules.leftover(seen));
        return PostponedStop.during(requested, steady(seen, view, status, plan).asRoutine());
    }

    private static Decision steady(
            Observation seen, ClusterView view, ServerStatus status, List<Action> plan) {
        String problem = StorageRules.tolerated(seen);
        if (problem != null) {
            return new Decision(RuleId.LEADER_STORAGE_ALONE, problem, plan, Plans.loopWait(seen));
        }
        SynchronousRules.SyncPlan transition = SynchronousRules.whileLeading(seen, view, status);
        if (transition != null) {
            // The lease is renewed first, and the server is changed next. The writes to the DCS
            // come last, because the DCS may reject them.
            plan.addAll(1, transition.server());
            plan.addAll(transition.store());
            return new Decision(
                    transition.rule(), transition.because(), plan, transition.nextTick());
        }
        return new Decision(
                RuleId.LEADER_STEADY,
                "",
                plan,
                SwitchoverRules.untilDue(seen, Plans.loopWait(seen)));
    }

    static List<Action> statusToWrite(Observation seen, ClusterView view, ServerStatus status) {
        if (status.written() == null || !isStatusDue(seen)) {
            return List.of();
        }
        ClusterStatus fresh = SlotRules.status(seen, view, status, status.written());
        return fresh.equals(view.status()) ? List.of() : List.of(new Action.WriteStatus(fresh));
    }

    /// Returns whether the `status` key is due to be written. The WAL position changes constantly,
    /// and each write wakes the members that watch the DCS. One write per regular cycle is enough,
    /// however often the HA loop is woken in between.
    static boolean isStatusDue(Observation seen) {
        Monotonic last = seen.writes().statusWrittenAt();
        return last == null
                || Plans.passed(seen, last, DurationFraction.half(Plans.loopWait(seen)));
    }

    /// Returns whether the database roles that the cluster needs have just been created.
    static boolean isProvisioned(Observation seen) {
        return seen.postgres().task() instanceof ServerTask.Succeeded succeeded
                && succeeded.kind() == ServerTask.TaskKind.PROVISION;
    }

    private static Decision initialize(
            Observation seen, ClusterView view, DataDirectory.Ready data) {
        boolean provisioned = isProvisioned(seen);
        boolean isExistingCluster =
                view.initialization() instanceof Initialization.Absent
                        && !isNewInstance(seen, view, data);
        if (provisioned || isExistingCluster) {
            return complete(
                    seen,
                    view,
                    data,
                    provisioned ? RoleProvisioning.PROVIDED : RoleProvisioning.WANTED);
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed
                && failed.kind() == ServerTask.TaskKind.PROVISION) {
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    failed.reason(),
                    List.of(
                            new Action.Exit(
                                    1, RuleId.BOOTSTRAP_FAILED.message() + ": " + failed.reason())),
                    Plans.NO_DELAY);
        }
        return new Decision(
                RuleId.BOOTSTRAP_PROVISION,
                "",
                Plans.alive(seen, Plans.instance(new PostgresCommand.Provision())),
                Plans.loopWait(seen));
    }

    /// Completes the initialization by writing the `initialize` key.
    ///
    /// An existing cluster lacks the key if the key was deleted, or if the cluster was never in a
    /// DCS. Another member could bootstrap a new cluster until the key is written, so the roles of
    /// an existing cluster are provisioned afterwards.
    static Decision complete(
            Observation seen, ClusterView view, DataDirectory.Ready data, RoleProvisioning roles) {
        List<Action> plan = new ArrayList<>();
        plan.add(new Action.RenewLease());
        if (view.config() == null) {
            plan.add(new Action.CreateConfig());
        }
        if (view.initialization() instanceof Initialization.Absent
                && view.sync() == null
                && seen.config().synchronous().isOn()) {
            // The cluster is older than its state in the DCS. No other member may be elected until
            // synchronous standbys are listed again.
            plan.add(new Action.WriteSync(SyncState.leaderOnly(seen.self().name())));
        }
        plan.add(new Action.CompleteInitialization(data.control().system()));
        if (roles == RoleProvisioning.WANTED) {
            plan.add(Plans.instance(new PostgresCommand.Provision()));
        }
        plan.add(new Action.PublishMember(Plans.self(seen)));
        return new Decision(RuleId.BOOTSTRAP_COMPLETE, "", plan, Plans.NO_DELAY);
    }

    private static Decision unresponsiveServer(Observation seen) {
        if (seen.postgres().isRefusing()) {
            // A failover would not help, because the new leader would get the same clients.
            return new Decision(
                    RuleId.LEADER_SERVER_SILENT,
                    "it is running, but the agent cannot query it: too many clients, a wrong password, or a slow status query",
                    Plans.alive(seen),
                    Plans.loopWait(seen));
        }
        Monotonic since = seen.memory().primaryDownSince();
        // A `primary_start_timeout` of zero is meant for servers that have exited. One late
        // response from a running server is no reason to stop it.
        boolean longSilent = since != null && Plans.passed(seen, since, seen.timing().ttl());
        if (longSilent && isStepDownDue(seen)) {
            return yieldLeadership(
                    seen,
                    RuleId.LEADER_HANDS_OVER,
                    "the server has not responded within primary_start_timeout");
        }
        ControlData control = seen.postgres().control();
        // A shutdown checkpoint can take arbitrarily long and reports no progress.
        boolean recovers =
                control != null
                        && control.state() != ControlState.IN_PRODUCTION
                        && control.state() != ControlState.SHUTTING_DOWN;
        if (longSilent && recovers && StandbyStall.isStalled(seen)) {
            // A previous run of the agent began this start. A server that is still recovering has
            // no clients, so stopping it interrupts none.
            return ServerTaskRules.formerStartStalled(seen);
        }
        return new Decision(
                RuleId.LEADER_SERVER_SILENT,
                "",
                Plans.alive(seen),
                Plans.shorter(Plans.loopWait(seen), Duration.ofSeconds(1)));
    }

    private static Decision restartServer(Observation seen, Situation.Leading leading) {
        Decision handOver = SwitchoverRules.stopped(seen, leading.view());
        if (handOver == null) {
            handOver = StepDownRules.serverDied(seen, leading.view());
        }
        if (handOver != null) {
            return handOver;
        }
        DataDirectory.Ready data = leading.data();
        TimelineHistory history = leading.view().history();
        RemoteSource remote = seen.config().remote();
        boolean isReplaced =
                remote == null
                        && data.becomesPrimary()
                        && leading.view().initialization() instanceof Initialization.Done;
        boolean outdated =
                remote == null
                        && data.control().wasPrimary()
                        && data.control().timeline().isBefore(history.current())
                        && !beganCurrentTimeline(seen, history);
        // After a cluster was demoted to a standby cluster, its leader first has to find out
        // whether its data has diverged.
        boolean isDue =
                (remote == null || seen.postgres().task() instanceof ServerTask.Failed)
                        && isStepDownDue(seen);
        if (outdated
                || isReplaced
                || isDue
                || cannotStart(seen, leading.view())
                || SwitchoverRules.isFailoverAwaited(seen, leading.view())
                || cannotPromote(seen, leading.view())) {
            String because =
                    outdated
                            ? "its timeline %s is behind the cluster's %s"
                                    .formatted(
                                            data.control().timeline(),
                                            leading.view().history().current())
                            : isReplaced
                                    ? "the leader's data was replaced by a backup"
                                    : lastFailure(seen);
            return new Decision(
                            RuleId.LEADER_HANDS_OVER,
                            because,
                            List.of(new Action.ReleaseLease(RuleId.LEADER_HANDS_OVER.message())),
                            Plans.NO_DELAY)
                    .remembering(new MemoryUpdate.Yielded());
        }
        if (remote != null) {
            return StandbyClusterRules.start(seen, data, remote);
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            Duration left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return new Decision(
                        RuleId.LEADER_RESTART_IN_PLACE,
                        "the last attempt failed: " + failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
            }
        }
        Decision first = firstStart(seen, leading.view(), data);
        if (first != null) {
            return first;
        }
        Decision synchronous =
                data.standbySignal() ? null : SynchronousRules.beforeStart(seen, leading.view());
        if (synchronous != null) {
            return synchronous;
        }
        return data.standbySignal()
                ? new Decision(
                        RuleId.LEADER_START_AS_STANDBY,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.StartAsStandby(null))),
                        Plans.loopWait(seen))
                : new Decision(
                        RuleId.LEADER_RESTART_IN_PLACE,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.StartAsPrimary())),
                        Plans.loopWait(seen));
    }

    /// Returns whether the data belongs to a cluster that was once in the DCS, whatever the DCS
    /// shows now.
    private static boolean isRecorded(Observation seen, DataDirectory.Ready data) {
        ClusterRecord record = seen.knowledge().record();
        return record != null && data.control().system().equals(record.system());
    }

    /// Returns whether the bootstrap of this instance is unfinished. The claim expires with its
    /// lease, so the `initialize` key may be absent although the roles and hooks are still missing.
    static boolean isNewInstance(Observation seen, ClusterView view, DataDirectory.Ready data) {
        return !isRecorded(seen, data)
                && switch (view.initialization()) {
                    case Initialization.Done _ -> false;
                    case Initialization.InProgress _ -> true;
                    case Initialization.Absent() ->
                            data.bootstrap() != DataDirectory.BootstrapStage.DONE;
                };
    }

    /// Starts the primary of a cluster that is not initialized in the DCS yet. Returns null for any
    /// other start.
    private static @Nullable Decision firstStart(
            Observation seen, ClusterView view, DataDirectory.Ready data) {
        // An instance that initdb created was never a standby, even if it was started as one.
        boolean first =
                isNewInstance(seen, view, data)
                        || (view.initialization() instanceof Initialization.Absent
                                && !data.standbySignal());
        if (!first) {
            return null;
        }
        List<Action> plan = new ArrayList<>(SynchronousRules.beforeFirstStart(seen, view));
        plan.add(Plans.instance(new PostgresCommand.StartAsPrimary()));
        return new Decision(
                RuleId.BOOTSTRAP_START,
                "",
                Plans.alive(seen, plan.toArray(Action[]::new)),
                Plans.loopWait(seen));
    }

    /// Returns whether this member's promotion began the cluster's current timeline.
    ///
    /// The control file shows a new timeline only after the first checkpoint on it. A primary that
    /// crashes before that checkpoint appears to be on the previous timeline, so the history is
    /// checked as well. Stepping down in this case would lose everything that was written since the
    /// promotion.
    private static boolean beganCurrentTimeline(Observation seen, TimelineHistory history) {
        return !history.entries().isEmpty()
                && seen.self().name().value().equals(history.entries().getLast().newLeader());
    }

    private static String lastFailure(Observation seen) {
        return seen.postgres().task() instanceof ServerTask.Failed failed
                ? failed.reason()
                : seen.memory().raceBarredUntil() == null
                        ? "primary_start_timeout has expired"
                        : "its server had to be stopped";
    }

    /// Returns whether the server has been unavailable for longer than `primary_start_timeout` and
    /// another member can take over.
    static boolean isStepDownDue(Observation seen) {
        Monotonic since = seen.memory().primaryDownSince();
        ClusterView view = seen.view();
        return since != null
                && view != null
                && view.initialization() instanceof Initialization.Done
                && Plans.passed(seen, since, ServerRequestRules.startTimeout(seen))
                && canAnyoneTakeOver(seen, view);
    }

    /// Returns whether the server exits at every start, which indicates a permanent problem, and
    /// another member can take over.
    private static boolean cannotStart(Observation seen, ClusterView view) {
        return seen.postgres().task()
                        instanceof ServerTask.Failed(ServerTask.TaskKind kind, _, _, int attempts)
                && kind == ServerTask.TaskKind.START_AS_PRIMARY
                && attempts >= START_ATTEMPTS
                && view.initialization() instanceof Initialization.Done
                && canAnyoneTakeOver(seen, view);
    }

    /// Returns whether the server was stopped to make way for another leader, for example after a
    /// failed promotion, and another member can take over.
    private static boolean cannotPromote(Observation seen, ClusterView view) {
        Monotonic barred = seen.memory().raceBarredUntil();
        return barred != null
                && seen.now().isBefore(barred)
                && view.initialization() instanceof Initialization.Done
                && canAnyoneTakeOver(seen, view);
    }

    static boolean canAnyoneTakeOver(Observation seen, ClusterView view) {
        List<MemberName> fit = new ArrayList<>();
        for (Member member : view.members()) {
            if (!member.name().equals(seen.self().name())
                    && member.state() == MemberState.RUNNING
                    && member.walLocation() != null
                    && member.role() == MemberRole.REPLICA
                    && !member.tags().neverLeads()
                    && member.whyNot() == null
                    && !view.restore().excludes(member.timeline())) {
                fit.add(member.name());
            }
        }
        return seen.config().automaticFailover() && SynchronousRules.canTakeOver(seen, view, fit);
    }
}
