package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterConfig.SyncSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.quorum.Overlap;
import io.tamada.core.quorum.StandbySilence;
import io.tamada.core.quorum.SyncCandidates;
import io.tamada.core.quorum.SyncStep;
import io.tamada.core.quorum.SyncTarget;
import io.tamada.core.quorum.SyncTransition;
import io.tamada.core.site.SyncSites;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rules by which the leader manages synchronous replication. A healthy leader takes one safe
/// step per cycle. A leader that is about to stop, or whose server does not respond, changes
/// nothing, so the members that may be elected remain those that were eligible while it was
/// healthy.
final class SynchronousRules {

    /// Until the standbys are listed, none of them can replace the leader.
    private static final Duration SETTLING_POLL_INTERVAL = Duration.ofMillis(60);

    private SynchronousRules() {}

    /// A step that is added to the leader's normal cycle.
    ///
    /// @param server the commands for the server, which run before the writes to the DCS.
    record SyncPlan(
            RuleId rule,
            String because,
            List<Action> server,
            List<Action> store,
            Duration nextTick) {}

    /// Returns the next step for a running primary that holds the leader lock, or null if there is
    /// nothing to do.
    static @Nullable SyncPlan whileLeading(
            Observation seen, ClusterView view, ServerStatus status) {
        if (seen.writes().unconfirmedRenewals() > 0) {
            return null;
        }
        SyncSettings settings = settings(seen, view);
        if (!settings.isOn()) {
            return off(seen, view, status);
        }
        if (settings.mode() == SynchronousMode.QUORUM
                && !view.members().stream().allMatch(Member::knowsQuorum)) {
            settings = settings.withMode(SynchronousMode.ON);
        }
        SynchronousMemory memory = seen.memory().synchronous();
        MemberName self = seen.self().name();
        StandbyNames effective = memory.effective(status);
        Set<String> caughtUp = memory.caughtUp(status);
        SyncTarget target = target(seen, view, status, settings);
        SyncStep step =
                SyncTransition.next(
                        new SyncTransition.SyncInputs(
                                self,
                                view.sync(),
                                seen.writes().sync(),
                                effective,
                                memory.reach(),
                                caughtUp),
                        target);
        String shut = whyConnectionsBlocked(seen, view, status, target, caughtUp);
        ClientAdmission admission = shut == null ? ClientAdmission.OPEN : ClientAdmission.SHUT;
        List<Action> server = new ArrayList<>();
        if (step instanceof SyncStep.SetNames(StandbyNames names)) {
            server.add(set(names, admission));
        } else if (admission != status.synchronous().admission()) {
            server.add(set(effective, admission));
        } else {
            StandbyNames unheard = memory.unheard(seen.now());
            if (unheard != null && !status.synchronous().isChanging()) {
                server.add(set(unheard, admission));
            }
        }
        if (admission == ClientAdmission.SHUT && memory.mayHaveAdmittedClients(status)) {
            // The command would block the clients again, so it waits for a newer status.
            server.clear();
        }
        SyncSites sites = sites(seen, view);
        boolean lacksSite =
                sites.hasOtherSite()
                        && target.standbys().stream()
                                .noneMatch(name -> isElsewhere(name, view, sites));
        SyncPlan plan = nextStep(seen, view, status, step, target, server, shut);
        boolean isBlocked =
                plan != null
                        && (plan.rule() == RuleId.GATE_SHUT || plan.rule() == RuleId.SYNC_BLOCKED);
        return isBlocked && awaitsStandbys(seen)
                ? new SyncPlan(RuleId.SYNC_AWAITS_RETURN, "", server, List.of(), Plans.SOON)
                : explained(plan, status, lacksSite);
    }

    /// Returns the settings with the values that depend on the state of the cluster.
    private static SyncSettings settings(Observation seen, ClusterView view) {
        SyncSettings configured = seen.config().synchronous();
        return configured
                .withNodeCount(configured.nodeCountAmong(view.members().size()))
                .withStrict(configured.strict() || awaitsStandbys(seen));
    }

    /// In strict mode, the leader waits for its standbys anyway.
    private static boolean awaitsStandbys(Observation seen) {
        return !seen.config().synchronous().strict()
                && seen.memory().standbyReturn().isAwaited(seen.now());
    }

    static SyncSites sites(Observation seen, ClusterView view) {
        return SyncSites.of(seen.self().name(), seen.self().site(), view, seen.config().sites());
    }

    private static boolean isElsewhere(String name, ClusterView view, SyncSites sites) {
        Member member = view.member(name);
        return member == null ? sites.isElsewhere(name) : sites.isElsewhere(member);
    }

    /// Gives up a standby that fails after a short time if another one can take its place, and
    /// otherwise after a longer time. A standby in the leader's site cannot take the place of one
    /// in another site.
    private static SyncTarget target(
            Observation seen, ClusterView view, ServerStatus status, SyncSettings settings) {
        SyncSites sites = sites(seen, view);
        Function<Duration, SyncTarget> after =
                timeout ->
                        SyncCandidates.choose(
                                settings,
                                seen.self().name(),
                                view.members(),
                                view.sync(),
                                status,
                                seen.memory()
                                        .synchronous()
                                        .awaited(
                                                seen.now(),
                                                Plans.shorter(timeout, Plans.loopWait(seen))),
                                StandbySilence.names(status, timeout),
                                SyncCandidates.Measure.of(
                                        seen.config()
                                                .postgres()
                                                .parameters()
                                                .get("synchronous_commit")),
                                view.rebuilding(),
                                view::hasLeft,
                                sites);
        SyncTarget prompt = after.apply(StandbySilence.TIMEOUT);
        Set<String> silent = StandbySilence.names(status, StandbySilence.TIMEOUT);
        boolean hasWorkingStandby =
                prompt.standbys().stream()
                        .filter(name -> !sites.hasOtherSite() || isElsewhere(name, view, sites))
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .anyMatch(name ->
                                !silent.contains(name)
                                        && SyncCandidates.flushed(status, name) != null);
        return hasWorkingStandby ? prompt : after.apply(StandbySilence.LAST_STANDBY_TIMEOUT);
    }

    private static @Nullable SyncPlan explained(
            @Nullable SyncPlan plan, ServerStatus status, boolean lacksSite) {
        if (plan == null
                || (plan.rule() != RuleId.SYNC_PUBLISHES && plan.rule() != RuleId.SYNC_BLOCKED)) {
            return plan;
        }
        List<String> reasons = new ArrayList<>(List.of(plan.because()));
        Set<String> silent = StandbySilence.listedNames(status, StandbySilence.TIMEOUT);
        if (plan.rule() == RuleId.SYNC_PUBLISHES && !silent.isEmpty()) {
            reasons.add("no confirmations arrive from " + String.join(", ", silent));
        }
        if (lacksSite) {
            reasons.add("no standby in another site is available");
        }
        reasons.remove("");
        return new SyncPlan(
                plan.rule(),
                String.join("; ", reasons),
                plan.server(),
                plan.store(),
                plan.nextTick());
    }

    private static @Nullable SyncPlan off(Observation seen, ClusterView view, ServerStatus status) {
        List<Action> store =
                view.sync() == null ? List.of() : List.of(new Action.WriteSync(SyncState.NONE));
        if (status.synchronous().admission() == ClientAdmission.SHUT) {
            return new SyncPlan(
                    RuleId.GATE_OPENS,
                    "",
                    List.of(set(StandbyNames.NONE, ClientAdmission.OPEN)),
                    store,
                    Plans.SOON);
        }
        return store.isEmpty()
                ? null
                : new SyncPlan(RuleId.SYNC_ENDS, "", List.of(), store, Plans.loopWait(seen));
    }

    /// Records the site of a standby before the `sync` key names it. If both members failed in
    /// between, the next leader would not know that commits have to reach that site.
    private static List<Action> publish(
            Observation seen, ClusterView view, ServerStatus status, SyncState state) {
        ClusterView next = view.withSync(state);
        Action sync = new Action.WriteSync(state);
        if (sites(seen, next).recorded().equals(view.status().sites())) {
            return List.of(sync);
        }
        Lsn written = Objects.requireNonNullElse(status.written(), view.status().optime());
        return List.of(new Action.WriteStatus(SlotRules.status(seen, next, status, written)), sync);
    }

    private static @Nullable SyncPlan nextStep(
            Observation seen,
            ClusterView view,
            ServerStatus status,
            SyncStep step,
            SyncTarget target,
            List<Action> server,
            @Nullable String shut) {
        boolean gated = status.synchronous().admission() == ClientAdmission.SHUT;
        return switch (step) {
            case SyncStep.Publish(SyncState state) ->
                    new SyncPlan(
                            RuleId.SYNC_PUBLISHES,
                            describe(state),
                            server,
                            publish(seen, view, status, state),
                            Plans.NO_DELAY);
            case SyncStep.SetNames(StandbyNames names) ->
                    new SyncPlan(
                            RuleId.SYNC_SETS_NAMES, names.text(), server, List.of(), Plans.SOON);
            case SyncStep.Await(SyncState state) ->
                    new SyncPlan(
                            RuleId.SYNC_CATCHES_UP,
                            describe(state),
                            server,
                            List.of(),
                            seen.config().fastFailover()
                                            && seen.memory().synchronous().isSettling(seen.now())
                                    ? SETTLING_POLL_INTERVAL
                                    : Plans.SOON);
            case SyncStep.Settled() -> settled(seen, target, server, shut, gated);
        };
    }

    private static @Nullable SyncPlan settled(
            Observation seen,
            SyncTarget target,
            List<Action> server,
            @Nullable String shut,
            boolean gated) {
        if (shut != null) {
            return new SyncPlan(RuleId.GATE_SHUT, shut, server, List.of(), Plans.SOON);
        }
        if (gated) {
            return new SyncPlan(RuleId.GATE_OPENS, "", server, List.of(), Plans.SOON);
        }
        boolean waits = !seen.memory().synchronous().missingSince().isEmpty();
        if (target.waitsForAnyone()) {
            return new SyncPlan(RuleId.SYNC_BLOCKED, "", server, List.of(), Plans.SOON);
        }
        if (waits) {
            return new SyncPlan(
                    RuleId.SYNC_AWAITS_STANDBY,
                    String.join(", ", seen.memory().synchronous().missingSince().keySet()),
                    server,
                    List.of(),
                    Plans.SOON);
        }
        return server.isEmpty()
                ? null
                : new SyncPlan(
                        RuleId.SYNC_SETS_NAMES,
                        "retrying, because the server has not applied the setting",
                        server,
                        List.of(),
                        Plans.SOON);
    }

    /// Returns why client connections must stay blocked, or null if they may be accepted. The block
    /// is set only when a primary begins. This method keeps it until every member that can be
    /// elected has the commits that clients would see.
    private static @Nullable String whyConnectionsBlocked(
            Observation seen,
            ClusterView view,
            ServerStatus status,
            SyncTarget target,
            Set<String> caughtUp) {
        if (status.synchronous().admission() == ClientAdmission.OPEN) {
            return null;
        }
        SyncState published = view.sync();
        if (published == null || !published.isLeader(seen.self().name())) {
            return "the sync key in etcd does not name this leader yet";
        }
        boolean alone = published.standbys().isEmpty();
        if (alone && seen.memory().standbyReturn().isAwaited(seen.now())) {
            return "no standby could take over yet";
        }
        if (alone && target.waitsForAnyone()) {
            return "synchronous_mode_strict is on, and no synchronous standby has the recovered commits";
        }
        return Overlap.hasCaughtUp(published, caughtUp)
                ? null
                : "not enough of %s have the recovered commits".formatted(published.standbys());
    }

    /// Prepares and starts a promotion in synchronous mode. This member may have replayed commits
    /// that were never acknowledged and that no other member has. From now on, only this member may
    /// be elected, until standbys have caught up.
    ///
    /// @param next the timeline that the promotion begins.
    /// @param before the writes that must precede the promotion in any mode.
    /// @return null if synchronous mode is off.
    static @Nullable Decision beforePromotion(
            Observation seen,
            ClusterView view,
            ServerStatus status,
            Timeline next,
            List<Action> before) {
        SyncSettings settings = seen.config().synchronous();
        if (!settings.isOn()) {
            return null;
        }
        boolean awaits = seen.memory().standbyReturn().isAwaited(seen.now());
        if (awaits && view.memberNames(it -> !it.name().equals(seen.self().name())).isEmpty()) {
            // Until the promotion, the other members remain eligible. A member that is present does
            // not start its server before the leader is a primary, so only its agent is awaited.
            return new Decision(RuleId.SYNC_AWAITS_RETURN, "", Plans.alive(seen), Plans.SOON);
        }
        StandbyNames alone = alone(settings);
        if (!StandbyNames.parse(status.synchronous().standbyNames()).equals(alone)) {
            return new Decision(
                    RuleId.SYNC_PREPARES,
                    alone.text(),
                    Plans.alive(seen, set(alone, ClientAdmission.OPEN)),
                    Plans.SOON);
        }
        List<Action> plan = new ArrayList<>();
        plan.add(new Action.RenewLease());
        plan.add(new Action.WriteSync(SyncState.leaderOnly(seen.self().name())));
        plan.addAll(before);
        plan.add(new Action.ClaimTimeline(next));
        plan.addAll(SlotRules.dropsBeforePromotion(seen, status));
        plan.add(
                Plans.instance(
                        new PostgresCommand.Promote(
                                next, awaits ? ClientAdmission.SHUT : ClientAdmission.OPEN)));
        plan.add(new Action.PublishMember(Plans.self(seen)));
        return new Decision(RuleId.SYNC_CLAIMS, "", plan, Plans.loopWait(seen));
    }

    /// Releases the leader lock after the `pre_promote` script has rejected the promotion.
    ///
    /// Before the promotion, this member recorded itself as the only eligible member. It was
    /// elected, so it has every acknowledged commit, and no server acknowledges commits now. Any
    /// member that has at least as much WAL may therefore replace it.
    static Decision afterVeto(
            Observation seen, ClusterView view, ServerStatus status, String reason) {
        Action release = new Action.ReleaseLease(reason);
        SyncState published = view.sync();
        boolean alone =
                seen.config().synchronous().isOn()
                        && published != null
                        && published.isLeader(seen.self().name());
        List<String> equals = alone ? equals(seen, view, status) : List.of();
        String only =
                alone && equals.isEmpty()
                        ? "; no other member is known to have every acknowledged commit, so only this"
                                + " member is eligible (etcd key 'sync'); make the pre_promote script"
                                + " succeed, or accept the loss of commits and run: tamada failover"
                                + " --candidate NAME"
                        : "";
        return new Decision(
                        RuleId.LEADER_CANNOT_PROMOTE,
                        reason + only,
                        equals.isEmpty()
                                ? List.of(release)
                                : List.of(
                                        new Action.RenewLease(),
                                        new Action.WriteSync(
                                                new SyncState(
                                                        seen.self().name().value(), equals, 0)),
                                        release),
                        Plans.NO_DELAY)
                .remembering(new MemoryUpdate.Yielded());
    }

    /// Returns the members that have just responded and have all the WAL that this standby has.
    private static List<String> equals(Observation seen, ClusterView view, ServerStatus status) {
        List<String> equals = new ArrayList<>();
        for (PeerReport peer : seen.peers()) {
            if (!status.replaysOwn()
                    && peer instanceof PeerReport.Answered answered
                    && !answered.runsAsPrimary()
                    && !answered.replaysOwn()
                    && !answered.tags().neverLeads()
                    && !answered.name().equals(view.rebuilding())
                    && status.timeline().equals(answered.timeline())
                    && !answered.position().isBefore(status.position())) {
                equals.add(answered.name().value());
            }
        }
        return equals;
    }

    /// Restarts a former primary as a primary in synchronous mode. Commits that were waiting for a
    /// standby when the server stopped become visible after the start, although no other member may
    /// have them.
    ///
    /// @return null if synchronous mode is off, or if the cluster is not initialized yet.
    static @Nullable Decision beforeStart(Observation seen, ClusterView view) {
        SyncSettings settings = settings(seen, view);
        if (!settings.isOn() || !(view.initialization() instanceof Initialization.Done)) {
            return null;
        }
        MemberName self = seen.self().name();
        SyncState published = view.sync();
        List<Action> plan = new ArrayList<>();
        plan.add(new Action.RenewLease());
        boolean ownHba = canBlockConnections(seen);
        if (published != null && published.isLeader(self) && ownHba) {
            // Without a listed standby, no other member can be elected, so no commit can vanish.
            // The clients then do not depend on the agent's own login, which lifts the block.
            boolean isUnreplicated = published.standbys().isEmpty() && !settings.strict();
            plan.add(
                    set(
                            covering(published, settings),
                            isUnreplicated ? ClientAdmission.OPEN : ClientAdmission.SHUT));
        } else {
            // Either connections cannot be blocked, or the `sync` key does not name this leader
            // yet. No other member may be elected until standbys have caught up.
            plan.add(new Action.WriteSync(SyncState.leaderOnly(self)));
            plan.add(set(alone(settings), ClientAdmission.OPEN));
        }
        plan.add(Plans.instance(new PostgresCommand.StartAsPrimary()));
        plan.add(new Action.PublishMember(Plans.starting(seen)));
        return new Decision(RuleId.SYNC_RESTARTS, "", plan, Plans.loopWait(seen));
    }

    /// Returns the steps that start a primary for which the `sync` key lists no standby.
    static List<Action> startAlone(Observation seen) {
        SyncSettings settings = seen.config().synchronous();
        Action start = Plans.instance(new PostgresCommand.StartAsPrimary());
        return settings.isOn()
                ? List.of(set(alone(settings), ClientAdmission.OPEN), start)
                : List.of(start);
    }

    /// Returns the steps that precede the first start of a primary whose cluster is not in the
    /// `initialize` key yet. Until that key is written, another member may bootstrap its own
    /// cluster, and commits that were acknowledged here would be lost. Client connections are
    /// therefore blocked until then.
    static List<Action> beforeFirstStart(Observation seen, ClusterView view) {
        SyncSettings settings = seen.config().synchronous();
        SyncState published = view.sync();
        StandbyNames names = settings.isOn() ? alone(settings) : StandbyNames.NONE;
        if (settings.isOn() && published != null && published.isLeader(seen.self().name())) {
            names = covering(published, settings);
        }
        return canBlockConnections(seen) ? List.of(set(names, ClientAdmission.SHUT)) : List.of();
    }

    /// Returns whether the agent can block client connections. It cannot if `hba_file` is set,
    /// because it never modifies a file that the user manages.
    private static boolean canBlockConnections(Observation seen) {
        var settings = seen.config().postgres();
        // A promoted server still reads the file with which it was started as a standby.
        return !settings.ofServer(/* inRecovery= */ false).parameters().containsKey("hba_file")
                && !settings.ofServer(/* inRecovery= */ true).parameters().containsKey("hba_file");
    }

    /// Returns whether enough members are eligible that a new leader can be elected if this one
    /// steps down.
    ///
    /// @param fit the members that are eligible in every other respect.
    static boolean canTakeOver(Observation seen, ClusterView view, List<MemberName> fit) {
        SyncState published = view.sync();
        if (!seen.config().synchronous().isOn() || published == null) {
            return !fit.isEmpty();
        }
        int voters = 0;
        for (MemberName name : fit) {
            voters += published.lists(name) ? 1 : 0;
        }
        return voters > published.quorum();
    }

    private static StandbyNames alone(SyncSettings settings) {
        return settings.strict() ? StandbyNames.BLOCKED : StandbyNames.NONE;
    }

    /// Returns the weakest value of `synchronous_standby_names` that still keeps the guarantee of
    /// the `sync` key.
    private static StandbyNames covering(SyncState published, SyncSettings settings) {
        int voters = published.standbys().size();
        return voters == 0 || published.quorum() >= voters
                ? alone(settings)
                : new StandbyNames(voters - published.quorum(), published.standbys());
    }

    private static Action set(StandbyNames names, ClientAdmission admission) {
        return Plans.instance(new PostgresCommand.SetSynchronousStandbys(names, admission));
    }

    private static String describe(SyncState state) {
        return state.standbys().isEmpty()
                ? "only " + state.leader()
                : "%s with the leader %s%s"
                        .formatted(
                                String.join(", ", state.standbys()),
                                state.leader(),
                                state.quorum() == 0 ? "" : ", quorum " + state.quorum());
    }
}
