package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.LeaderRace;
import io.tamada.core.failover.ManualFailoverOnly;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.failsafe.FailsafeState.Acknowledgement;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.DataDirectory.Backup;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.site.SitePreference;
import io.tamada.core.switchover.TieBreak;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The rules for a cluster without a leader. Every eligible member tries to acquire the leader lock
/// at once, and the other members wait for the winner.
final class LeaderlessRules {

    /// The polling interval of members that are not eligible. The DCS watch wakes them earlier when
    /// the race is decided.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final String REPAIRS_FIRST =
            "waiting one ttl, because a primary that is still running may repair etcd";

    private LeaderlessRules() {}

    static Decision decide(Observation seen, Situation.Leaderless situation) {
        ClusterView view = situation.view();
        if (view.initialization() instanceof Initialization.InProgress
                && !seen.holdsInitialization()
                && !seen.postgres().mayBePrimary()) {
            return waiting(seen, RuleId.BOOTSTRAP_AWAITED, "");
        }
        ServerStatus running = seen.postgres().status();
        if (view.initialization() instanceof Initialization.InProgress
                && seen.holdsInitialization()
                && running != null
                && running.inRecovery()) {
            // The response to an earlier claim was lost, and the claim took effect late. It is
            // released because the other members are waiting for it.
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    "this member already has data",
                    Plans.alive(seen, new Action.AbandonInitialization()),
                    Plans.NO_DELAY);
        }
        return switch (seen.postgres().process()) {
            case ServerProcess.Answering(ServerStatus status) ->
                    status.inRecovery()
                            ? standby(seen, situation, status)
                            : primary(seen, view, status);
            case ServerProcess.NotAnswering silent -> notResponding(seen, silent);
            case ServerProcess.Down _ -> down(seen, situation);
        };
    }

    private static Decision notResponding(Observation seen, ServerProcess.NotAnswering silent) {
        if (!seen.postgres().mayBePrimary()) {
            return StandbyStall.isStalled(seen)
                    ? ServerTaskRules.formerStartStalled(seen)
                    : waiting(seen, RuleId.RACE_SERVER_NOT_READY, "");
        }
        if (silent.firstQueryPending()) {
            // A healthy primary may continue. The wait has the effect of a later start of the
            // agent, except that the server is stopped as soon as another member has the lock.
            return new Decision(
                    RuleId.RACE_SERVER_NOT_READY,
                    "waiting for its first response",
                    Plans.alive(seen),
                    Plans.SOON);
        }
        // The postmaster is hung, or is about to start as a primary. Its sessions may write, while
        // the member that acquires the leader lock now will promote its own server.
        return new Decision(
                RuleId.RACE_SERVER_NOT_READY,
                "it may be a primary without the leader lock, so it is being stopped",
                Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                Plans.SOON);
    }

    private static Decision primary(Observation seen, ClusterView view, ServerStatus status) {
        Monotonic keptUntil = seen.knowledge().keptUntil();
        if (keptUntil != null && seen.now().isAtOrAfter(seen.timing().demoteBy(keptUntil))) {
            return new Decision(
                    RuleId.RACE_CONSENT_ENDS,
                    "",
                    List.of(
                            Plans.instance(new PostgresCommand.Stop(StopMode.FAST)),
                            new Action.AcquireLease()),
                    Plans.SOON);
        }
        String whyNot = FailsafeRaceRule.whyNotAsked(seen.self().name(), seen.config(), view);
        if (whyNot == null) {
            whyNot = whyPrimaryMayNotContinue(seen, view, status);
        }
        return whyNot == null
                ? acquire(seen, RuleId.RACE_PRIMARY_CONTINUES)
                : Plans.stop(seen, RuleId.RACE_OUTDATED_PRIMARY, whyNot);
    }

    /// Returns why a running primary must not acquire the free leader lock, or null if it may.
    ///
    /// A stale DCS may know neither a later timeline nor the synchronous state that belonged to it.
    /// A primary that was disconnected may not know them either. However, any member that followed
    /// a later leader is on that leader's timeline.
    static @Nullable String whyPrimaryMayNotContinue(
            Observation seen, ClusterView view, ServerStatus status) {
        if (seen.knowledge().suspicion().since() != null) {
            ClusterRecord record = seen.knowledge().record();
            if (record != null && status.timeline().isBefore(record.timeline())) {
                return ("its timeline %s is behind timeline %s, which the cluster had reached"
                                + " before etcd was wiped or restored")
                        .formatted(status.timeline(), record.timeline());
            }
            for (PeerReport peer : seen.peers()) {
                String why =
                        peer instanceof PeerReport.Answered other
                                ? whyLeftBehind(status, other.name(), other.timeline())
                                : null;
                if (why != null) {
                    return why;
                }
            }
            // An unreachable member may still have published its timeline.
            for (Member member : view.members()) {
                String why = whyLeftBehind(status, member.name(), member.timeline());
                if (why != null) {
                    return why;
                }
            }
        }
        return LeaderRace.whyPrimaryMayNotContinue(
                seen.self().name(), seen.config(), view, status, seen.peers());
    }

    private static @Nullable String whyLeftBehind(
            ServerStatus status, MemberName other, @Nullable Timeline theirs) {
        return theirs == null || !status.timeline().isBefore(theirs)
                ? null
                : "its timeline %s is behind timeline %s, on which %s has followed a later leader"
                        .formatted(status.timeline(), theirs, other);
    }

    private static Decision standby(
            Observation seen, Situation.Leaderless situation, ServerStatus status) {
        if (situation.data().becomesPrimary()) {
            return Plans.stop(seen, RuleId.RACE_SERVER_NOT_READY, StandbyRules.BACKUP_RECOVERS);
        }
        String waits = status.whyReplayWaits();
        if (waits != null) {
            // Replay is paused until a restart applies a higher parameter value. In this state, the
            // server could not be promoted either.
            return Plans.stop(
                    seen, RuleId.START_WITHOUT_LEADER, waits + ", so PostgreSQL is stopped first");
        }
        String consented = whyFailsafeAcknowledged(seen);
        if (consented != null) {
            return waiting(seen, RuleId.RACE_CONSENTED, consented);
        }
        String unfit = whyUnfit(seen, situation.view());
        Decision requested =
                unfit == null ? SwitchoverRules.race(seen, situation.view(), status) : null;
        if (requested != null) {
            return requested;
        }
        String doubt = unfit == null ? whyDcsSuspect(seen, situation.view(), status) : null;
        if (doubt != null) {
            return fetchOr(
                    seen, situation, status, waiting(seen, RuleId.RACE_STORE_DOUBTED, doubt));
        }
        String whyNot = unfit == null ? whyNot(seen, situation, status) : unfit;
        return whyNot == null
                ? compete(seen, situation.view(), status)
                : fetchOr(seen, situation, status, waiting(seen, RuleId.RACE_NOT_OURS, whyNot));
    }

    /// Fetches WAL from another member if that makes this one eligible, and otherwise waits.
    private static Decision fetchOr(
            Observation seen, Situation.Leaderless situation, ServerStatus status, Decision waits) {
        ClusterView view = situation.view();
        Decision fetches =
                WalFetchRules.asCandidate(
                        seen,
                        view,
                        status,
                        /* isRequested= */ false,
                        then ->
                                whyUnfit(seen, view) == null
                                        && whyDcsSuspect(seen, view, then) == null
                                        && whyNot(seen, situation, then) == null);
        return fetches == null ? waits : fetches;
    }

    /// An eligible standby acquires the leader lock, unless it defers briefly to an equal one.
    private static Decision compete(Observation seen, ClusterView view, ServerStatus status) {
        Monotonic since = seen.memory().leaderlessSince();
        MemberName preferred =
                since == null || Plans.passed(seen, since, TieBreak.TIMEOUT)
                        ? null
                        : TieBreak.preferredPeer(
                                seen.self().name(), seen.config(), view, status, seen.peers());
        if (preferred == null) {
            return acquire(seen, RuleId.RACE_WON_BY_RIGHT, uncompared(seen));
        }
        return SitePreference.compare(preferred, seen.self().name(), seen.config(), view) < 0
                ? waiting(
                        seen,
                        RuleId.RACE_PREFERS_SITE,
                        "%s is in the site %s".formatted(preferred, view.siteOf(preferred)))
                : waiting(
                        seen,
                        RuleId.RACE_PREFERS_COLLATION,
                        "%s has %s, and this member has %s"
                                .formatted(
                                        preferred, view.leaderCollations(), status.collations()));
    }

    /// Names the standbys that took no part in the election, although they may have more WAL or a
    /// higher priority. The result is empty if there are none.
    private static String uncompared(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        MemberName formerLeader = record == null ? null : record.leader();
        List<String> missing = new ArrayList<>();
        for (PeerReport peer : seen.peers()) {
            if (peer instanceof PeerReport.Unreachable(MemberName name, String reason)
                    && !name.equals(formerLeader)) {
                missing.add("%s (%s)".formatted(name, reason));
            }
        }
        return missing.isEmpty() ? "" : "it was not compared with " + String.join(", ", missing);
    }

    /// Returns why a failsafe acknowledgement keeps this member out of the leader race, or null if
    /// none does.
    static @Nullable String whyFailsafeAcknowledged(Observation seen) {
        Acknowledgement promise = seen.knowledge().acknowledgement();
        if (promise != null) {
            return promise.leader()
                    + " is the leader in failsafe mode, and this member has acknowledged that";
        }
        Monotonic barred = seen.knowledge().barredUntil();
        return barred != null && seen.now().isBefore(barred)
                ? "its agent has just started, and the previous run may have acknowledged"
                        + " a leader in failsafe mode"
                : null;
    }

    /// Returns why this member is not eligible even if a request names it as the candidate, or null
    /// if there is no such reason.
    static @Nullable String whyUnfit(Observation seen, ClusterView view) {
        String problem = whyLocallyUnfit(seen, view);
        if (problem == null) {
            problem = whyPrimaryMayRun(seen, view);
        }
        return problem == null
                ? FailsafeRaceRule.whyNotAsked(seen.self().name(), seen.config(), view)
                : problem;
    }

    /// Returns the part of [#whyUnfit] that concerns this member's own server.
    static @Nullable String whyLocallyUnfit(Observation seen, ClusterView view) {
        ServerStatus status = seen.postgres().status();
        String outdated = status == null ? null : view.restore().whyNotEligible(status.timeline());
        if (outdated != null) {
            return outdated;
        }
        Monotonic barred = seen.memory().raceBarredUntil();
        if (barred != null && seen.now().isBefore(barred)) {
            return "it has just stepped down because it could not start or promote its server";
        }
        return seen.postgres().storage().whyNoPrimary();
    }

    /// Returns why another member may still be running as a primary, or null if none can be.
    ///
    /// A leader's member record and the leader key share one lease and expire together, and a
    /// leader that releases the key reports first that its server is down. If the key is missing
    /// while the record shows a possible primary, the key was therefore deleted manually. That
    /// primary may write until its deadline, which is at most one `ttl` away, or it may acquire the
    /// key again before then. The wait ends as soon as the member itself reports that it is not a
    /// primary. The check does not apply to Patroni agents, which may release the key before they
    /// update their record.
    private static @Nullable String whyPrimaryMayRun(Observation seen, ClusterView view) {
        Monotonic since = seen.memory().leaderlessSince();
        ClusterRecord record = seen.knowledge().record();
        Duration ttl = seen.timing().ttl();
        if (since != null
                && Plans.passed(seen, since, record == null ? ttl : record.longerTtl(ttl))) {
            return null;
        }
        // A claimed timeline shows that some member has started a promotion, and this member may
        // not have seen it as the leader.
        Timeline claimed = view.claimedTimeline();
        boolean isBegun = claimed != null && claimed.isAfter(view.history().current());
        for (Member member : view.members()) {
            boolean led = isBegun || (record != null && member.name().equals(record.leader()));
            Boolean says = reportsPrimary(seen, member.name());
            if (member.isTamada()
                    && !member.name().equals(seen.self().name())
                    && (says == null ? mayRunAsPrimary(member, led) : says)) {
                return ("%s has lost the leader lock but not its lease, and may run as a"
                                + " primary for up to one ttl")
                        .formatted(member.name());
            }
        }
        return null;
    }

    /// Returns whether a member's record leaves open that its server runs as a primary.
    ///
    /// @param led whether the member may have been the last leader. Its record shows neither the
    ///     role of a server that is starting or stopping, nor a promotion since the record was
    ///     written.
    private static boolean mayRunAsPrimary(Member member, boolean led) {
        return switch (member.state()) {
            case RUNNING ->
                    member.role() == MemberRole.PRIMARY
                            || (led && member.role() == MemberRole.REPLICA);
            case STARTING, STOPPING -> led;
            default -> false;
        };
    }

    /// Returns whether the member reported that it runs as a primary, or null if it did not
    /// respond.
    private static @Nullable Boolean reportsPrimary(Observation seen, MemberName name) {
        for (PeerReport peer : seen.peers()) {
            if (peer instanceof PeerReport.Answered answered && answered.name().equals(name)) {
                return answered.runsAsPrimary();
            }
        }
        return null;
    }

    /// Returns why a stale DCS keeps this member out of the leader race, or null if it does not.
    ///
    /// A DCS that was wiped or restored proves nothing about which member is eligible. A primary
    /// that is still running gets time to repair the DCS first. After that, a majority of the
    /// recorded members must be reachable so that their positions can be compared.
    private static @Nullable String whyDcsSuspect(
            Observation seen, ClusterView view, ServerStatus status) {
        ClusterRecord record = seen.knowledge().record();
        StaleDcsCheck doubt = seen.knowledge().suspicion().kind();
        Monotonic since = seen.knowledge().suspicion().since();
        if (doubt == StaleDcsCheck.NONE || record == null) {
            return null;
        }
        String what =
                doubt != StaleDcsCheck.OUTDATED
                        ? "etcd has lost its record of the cluster"
                        : !view.history().current().isBefore(record.timeline())
                                ? "etcd is older than this member's record: its revision has gone back to "
                                        + view.revision()
                                : ("etcd is older than this member's record: it is at revision %d"
                                                + " and timeline %s, but timeline %s is recorded")
                                        .formatted(
                                                view.revision(),
                                                view.history().current(),
                                                record.timeline());
        String early = since == null ? REPAIRS_FIRST : whyTooEarly(seen);
        if (early != null) {
            return what + "; " + early;
        }
        String few =
                StaleDcsCheck.whyTooFew(
                        record, seen.self().name(), seen.peers(), seen.config().synchronous());
        if (few == null) {
            few = StaleDcsCheck.whyBehindBarred(status, seen.peers(), seen.config());
        }
        return few == null
                ? null
                : what
                        + ", and "
                        + few
                        + "; to choose the leader manually, name a member in the failover key";
    }

    /// Returns a reason to wait until one `ttl` has passed since the DCS was found to be stale.
    /// During that time, a primary that the DCS does not show may still be writing. Returns null
    /// after that time, or if the DCS is not stale.
    static @Nullable String whyTooEarly(Observation seen) {
        ClusterRecord record = seen.knowledge().record();
        Monotonic since = seen.knowledge().suspicion().since();
        if (since == null || record == null) {
            return null;
        }
        return Plans.passed(seen, since, record.longerTtl(seen.timing().ttl()))
                ? null
                : REPAIRS_FIRST;
    }

    private static @Nullable String whyNot(
            Observation seen, Situation.Leaderless situation, ServerStatus status) {
        LoopMemory memory = seen.memory();
        if (situation.view().initialization() instanceof Initialization.Absent) {
            if (!situation.data().knownHere() && seen.config().remote() == null) {
                return "it is a standby of an unknown primary, and this agent has no record of"
                        + " running it. Such a standby is never promoted. If it belongs to a"
                        + " cluster, correct scope";
            }
            Monotonic since = memory.uninitializedSince();
            if (since == null || !Plans.passed(seen, since, seen.timing().ttl())) {
                return "etcd has lost its record of the cluster; a primary that is still"
                        + " running may restore the record first";
            }
        }
        long lackedBytes = situation.view().status().optime().bytesSince(status.position());
        boolean justStarted = !Plans.passed(seen, memory.startedAt(), seen.timing().ttl());
        if (lackedBytes > 0 && justStarted) {
            // After a shutdown of the whole cluster, the first member to start would win if it is
            // within `maximum_lag_on_failover`. That would discard what the last leader wrote after
            // the other members had stopped.
            return "it has just started and lacks %d bytes of the last leader's WAL; a member that has"
                            .formatted(lackedBytes)
                    + " this WAL may also be starting";
        }
        String manual = whyOnlyOnRequest(seen, situation.view(), status);
        if (manual != null) {
            return manual;
        }
        return LeaderRace.whyStandbyMayNotLead(
                seen.self().name(),
                seen.self().tags(),
                seen.config(),
                situation.view(),
                status,
                seen.peers());
    }

    /// A switchover without a candidate is a request to every standby.
    private static @Nullable String whyOnlyOnRequest(
            Observation seen, ClusterView view, ServerStatus status) {
        FailoverRequest request = SwitchoverRules.due(seen, view);
        if (seen.config().automaticFailover() || (request != null && request.candidate() == null)) {
            return null;
        }
        ClusterRecord record = seen.knowledge().record();
        return ManualFailoverOnly.whyNot(
                seen.self().name(),
                seen.self().tags(),
                record == null ? null : record.leader(),
                view,
                status,
                seen.peers());
    }

    private static Decision down(Observation seen, Situation.Leaderless situation) {
        DataDirectory.Ready data = situation.data();
        if (seen.holdsInitialization()) {
            Member withData = BootstrapRules.otherWithData(seen, situation.view());
            return withData == null
                    ? acquire(seen, RuleId.BOOTSTRAP_TAKE_LEASE)
                    : new Decision(
                            RuleId.BOOTSTRAP_FAILED,
                            withData.name() + " has data, so its cluster takes precedence",
                            Plans.alive(seen, new Action.AbandonInitialization()),
                            Plans.NO_DELAY);
        }
        boolean isNew = situation.view().initialization() instanceof Initialization.Absent;
        boolean isBackup = data.becomesPrimary();
        // The leader of a standby cluster is not promoted, so a standby may bootstrap such a
        // cluster.
        boolean isFirst = data.wasPrimaryHere() || seen.config().remote() != null;
        if (isNew && (isBackup || (isFirst && !data.knownHere()))) {
            String others = isBackup ? whyOthersCount(seen, situation.view()) : null;
            if (others != null) {
                return waiting(seen, RuleId.CLUSTER_RECORDED, others);
            }
            String whyNot =
                    LeaderRace.whyMemberMayNotLead(
                            seen.self().tags(), seen.config(), situation.view());
            return whyNot == null
                    ? acquire(seen, RuleId.ADOPT_STOPPED_INSTANCE)
                    : waiting(seen, RuleId.RACE_NOT_OURS, whyNot);
        }
        if (isBackup && data.backup() == Backup.TO_TARGET && seen.config().remote() == null) {
            // As a standby, the server would replay past the recovery target, and the cluster would
            // continue from there.
            return waiting(
                    seen,
                    RuleId.RACE_NOT_OURS,
                    "its data directory is a backup with a recovery target"
                            + " (recovery_target), but the cluster exists, so it will follow the"
                            + " next leader. To recreate the cluster from that target, first"
                            + " remove it from etcd (tamada cluster remove)");
        }
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            Duration left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return waiting(
                        seen,
                        RuleId.START_WITHOUT_LEADER,
                        "the last attempt failed: " + failed.reason());
            }
        }
        Decision othersFirst = StepDownRules.othersFirst(seen, situation.view());
        if (othersFirst != null) {
            return othersFirst;
        }
        return new Decision(
                RuleId.START_WITHOUT_LEADER,
                "",
                Plans.alive(seen, Plans.instance(new PostgresCommand.StartAsStandby(null))),
                Plans.shorter(Plans.loopWait(seen), POLL_INTERVAL));
    }

    /// Returns why a restored backup must not bootstrap the cluster: it may be older than the data
    /// of other members. Returns null if no other member has data, or if no member with data is
    /// running and an operator has removed the former cluster.
    private static @Nullable String whyOthersCount(Observation seen, ClusterView view) {
        Member running = BootstrapRules.runningWithData(seen, view);
        if (running != null) {
            return running.name() + " has data, so its cluster takes precedence";
        }
        SortedSet<String> silent = BootstrapRules.notResponding(seen);
        return silent.isEmpty() || seen.knowledge().suspicion().kind() == StaleDcsCheck.REMOVED
                ? null
                : ("the data directory is a restored backup, and it is not known whether"
                                + " %s still has newer data; to create a new cluster from the backup,"
                                + " remove DATA_DIR.tamada/cluster.json")
                        .formatted(String.join(", ", silent));
    }

    private static Decision acquire(Observation seen, RuleId rule) {
        return acquire(seen, rule, "");
    }

    static Decision acquire(Observation seen, RuleId rule, String because) {
        String unfenced = seen.fencing().whyMayNotLead();
        if (unfenced != null) {
            return seen.postgres().mayBePrimary()
                    ? Plans.stop(seen, RuleId.RACE_UNFENCED, unfenced)
                    : waiting(seen, RuleId.RACE_UNFENCED, unfenced);
        }
        return NewLeaderRules.elected(
                seen,
                new Decision(
                        rule,
                        because,
                        List.of(
                                new Action.AcquireLease(),
                                new Action.PublishMember(Plans.self(seen))),
                        Plans.NO_DELAY));
    }

    private static Decision waiting(Observation seen, RuleId rule, String because) {
        return new Decision(
                rule,
                because,
                Plans.alive(seen),
                Plans.shorter(Plans.loopWait(seen), POLL_INTERVAL));
    }
}
