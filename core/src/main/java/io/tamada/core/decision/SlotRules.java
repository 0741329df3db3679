package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SlotSettings.Logical;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.slot.SlotCopying;
import io.tamada.core.slot.SlotFacts;
import io.tamada.core.slot.SlotPlan;
import io.tamada.core.wal.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Maintains replication slots during the normal cycles of a primary or a standby. If a slot is
/// dropped, the cycle is reported under the rule for that drop, so that operators see it.
final class SlotRules {

    private SlotRules() {}

    /// Adds slot maintenance to a normal cycle. Any other decision is returned unchanged.
    static Decision addTo(Observation seen, Decision usual) {
        ClusterView view = seen.view();
        ServerStatus status = seen.postgres().status();
        if (!usual.routine() || view == null || status == null) {
            return usual;
        }
        SlotFacts facts = facts(seen, view, status);
        Upstream leader = SlotCopying.address(view);
        boolean follows = leader != null && !(seen.lease() instanceof LeaderLease.Held);
        SortedMap<String, Logical> copies = follows ? SlotCopying.due(facts) : new TreeMap<>();
        if (leader != null
                && !copies.isEmpty()
                && !wouldEndReplayWait(status)
                && seen.postgres().storage().whyNoPrimary() == null
                && !isOtherMemberFirst(seen, view)) {
            List<Action> plan = new ArrayList<>(usual.plan());
            if (areCommitsAwaited(seen, view)) {
                plan.add(new Action.ClaimRebuild());
            }
            plan.add(
                    Plans.instance(
                            new PostgresCommand.CopySlots(leader, status.upstream(), copies)));
            return new Decision(
                    RuleId.SLOT_COPIED, String.join(", ", copies.keySet()), plan, Plans.SOON);
        }
        Decision decision = with(SlotPlan.of(facts), usual);
        if (!follows || leader == null || !SlotCopying.needsLeaderQuery(facts)) {
            return decision;
        }
        return decision.planning(Plans.instance(new PostgresCommand.AskSlots(leader)));
    }

    /// Returns whether copying slots would interrupt a deliberate wait of WAL replay. Copying
    /// restarts the standby, which resumes a paused replay and cancels the query that replay waits
    /// for. An apply delay survives a restart.
    private static boolean wouldEndReplayWait(ServerStatus status) {
        return status.replayWaitsOnPurpose()
                && status.replayWait() != ServerStatus.ReplayWait.APPLY_DELAY;
    }

    /// Returns the query for the leader's slots, which a standby sends even while it may change
    /// nothing. A slot copy that is not known to be valid when the leader fails is lost.
    static List<Action> queries(Observation seen) {
        ClusterView view = seen.view();
        ServerStatus status = seen.postgres().status();
        if (view == null || status == null || !status.inRecovery()) {
            return List.of();
        }
        Upstream leader = SlotCopying.address(view);
        return leader != null && SlotCopying.needsLeaderQuery(facts(seen, view, status))
                ? List.of(Plans.instance(new PostgresCommand.AskSlots(leader)))
                : List.of();
    }

    /// Returns whether standbys must restart one at a time, under the rebuild lock. In synchronous
    /// mode, this lets commits wait for another standby in the meantime. A standby that has no such
    /// replacement stays in the `sync` key and does not need the lock.
    private static boolean areCommitsAwaited(Observation seen, ClusterView view) {
        if (view.sync() == null || !seen.config().synchronous().isOn()) {
            return false;
        }
        for (Member member : view.members()) {
            if (!member.name().equals(seen.self().name())
                    && !member.tags().neverSynchronous()
                    && member.isStreaming()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOtherMemberFirst(Observation seen, ClusterView view) {
        return areCommitsAwaited(seen, view)
                && view.rebuilding() != null
                && !view.rebuilding().equals(seen.self().name());
    }

    /// Returns the steps that drop unsafe slot copies before a promotion.
    ///
    /// A copy that may lack catalog rows must be gone before clients can use it. A copy that lacks
    /// WAL would be useless and would retain all WAL that is written from then on. Once dropped, it
    /// is reported as a slot that did not survive the failover.
    static List<Action> dropsBeforePromotion(Observation seen, ServerStatus status) {
        List<Action> drops = new ArrayList<>();
        SortedSet<String> unsafe =
                new TreeSet<>(seen.memory().slots().copies().unverified().keySet());
        unsafe.addAll(seen.postgres().leaderSlots().broken());
        for (String name : unsafe) {
            if (status.slot(name) != null) {
                drops.add(Plans.instance(new PostgresCommand.DropSlot(name)));
            }
        }
        return drops;
    }

    /// Starts a standby, with copies of the leader's logical slots if it should have them. After a
    /// failed start, the next attempt is made without the copies.
    static Action start(Observation seen, LeaderSource leader, @Nullable Upstream upstream) {
        Upstream from = leader.upstream();
        SortedMap<String, Logical> slots =
                from == null || seen.postgres().task() instanceof ServerTask.Failed
                        ? new TreeMap<>()
                        : SlotCopying.atStart(
                                seen.self().name(),
                                seen.self().tags(),
                                leader.view(),
                                seen.config());
        return Plans.instance(
                from == null || slots.isEmpty()
                        ? new PostgresCommand.StartAsStandby(upstream)
                        : new PostgresCommand.CopySlots(from, upstream, slots));
    }

    /// Returns the steps that create missing slots or advance existing slots. No slot is dropped.
    static List<Action> creations(Observation seen, ClusterView view, ServerStatus status) {
        List<Action> plan = new ArrayList<>();
        for (PostgresCommand command : SlotPlan.of(facts(seen, view, status)).commands()) {
            if (!(command instanceof PostgresCommand.DropSlot)) {
                plan.add(Plans.instance(command));
            }
        }
        return plan;
    }

    /// Returns what the leader publishes in the `status` key.
    static ClusterStatus status(
            Observation seen, ClusterView view, ServerStatus status, Lsn written) {
        return SlotPlan.status(facts(seen, view, status), written)
                .withSites(SynchronousRules.sites(seen, view).recorded());
    }

    private static Decision with(SlotPlan slots, Decision usual) {
        List<Action> plan = new ArrayList<>(usual.plan());
        slots.commands().forEach(command -> plan.add(Plans.instance(command)));
        List<String> texts = new ArrayList<>();
        SlotPlan.NoticeReason first = null;
        for (SlotPlan.Notice notice : slots.notices()) {
            first = first == null ? notice.reason() : first;
            if (notice.reason() == first) {
                texts.add(notice.text());
            }
        }
        boolean tellsMore =
                usual.rule() != RuleId.LEADER_STEADY && usual.rule() != RuleId.FOLLOWING;
        return first == null || tellsMore
                ? new Decision(usual.rule(), usual.because(), plan, usual.nextTick())
                : new Decision(rule(first), String.join("; ", texts), plan, usual.nextTick());
    }

    private static RuleId rule(SlotPlan.NoticeReason reason) {
        return switch (reason) {
            case UNKNOWN -> RuleId.SLOT_UNKNOWN;
            case EXPIRED -> RuleId.SLOT_EXPIRED;
            case OVER_BUDGET -> RuleId.SLOT_OVER_BUDGET;
            case LOST -> RuleId.SLOT_LOST;
            case UNFIT -> RuleId.SLOT_UNFIT;
            case LEFT_BEHIND -> RuleId.SLOT_LEFT_BEHIND;
            case UNSAFE -> RuleId.SLOT_UNSAFE;
        };
    }

    private static SlotFacts facts(Observation seen, ClusterView view, ServerStatus status) {
        return new SlotFacts(
                seen.self().name(),
                seen.self().tags(),
                !status.inRecovery(),
                view,
                seen.config(),
                status,
                seen.postgres().leaderSlots(),
                seen.memory().slots(),
                seen.now(),
                seen.timing().ttl(),
                walHeadroom(seen.postgres().storage()));
    }

    private static @Nullable Long walHeadroom(Storage storage) {
        Storage.Space space = storage.wal() == null ? storage.data() : storage.wal();
        return space == null ? null : space.freeBytes();
    }
}
