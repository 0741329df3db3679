package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides from which member a base backup is taken, and when a member may replace its data with
/// one.
///
/// Only one member at a time may do so, and only while the leader is a running primary on the
/// latest timeline of the cluster, because the leader's data is then authoritative. The member's
/// old data is kept until the new copy streams.
final class ClonePlan {

    private ClonePlan() {}

    /// Returns the member to clone from. If that is a standby, the attempts after a failure
    /// alternate between it and the leader.
    static Member source(Observation seen, ClusterView view, Member leader) {
        boolean leadersTurn =
                seen.postgres().task() instanceof ServerTask.Failed failed
                        && failed.kind() == ServerTask.TaskKind.CLONE
                        && failed.attempt() % 2 == 1;
        return leadersTurn
                ? leader
                : SourceChoice.ofBaseBackup(seen.self().name(), seen.self().site(), view, leader);
    }

    /// Returns the server from which the new copy will stream, so that a slot can be reserved
    /// there. Returns null if the copy will not stream.
    static @Nullable Upstream slotOn(Observation seen, ClusterView view, Member leader) {
        MemberTags tags = seen.self().tags();
        return tags.noStream()
                ? null
                : Upstream.ofConnUrl(
                        SourceChoice.ofReplication(
                                        seen.self().name(), tags.replicateFrom(), view, leader)
                                .connUrl());
    }

    /// Replaces the data of this member, whose server is down, as soon as the member can get the
    /// rebuild lock.
    static Decision replace(
            Observation seen, ClusterView view, Member leader, RuleId rule, String because) {
        return replace(seen, view, leader, source(seen, view, leader), rule, because);
    }

    static Decision replace(
            Observation seen,
            ClusterView view,
            Member leader,
            Member source,
            RuleId rule,
            String because) {
        if (seen.postgres().task() instanceof ServerTask.Failed failed
                && failed.kind() == ServerTask.TaskKind.CLONE
                && !Plans.backOffLeft(seen, failed).isZero()) {
            // Another member may take the rebuild lock while this one backs off.
            return withNote(
                    seen,
                    new Decision(
                            rule,
                            "the last attempt failed: " + failed.reason(),
                            Plans.alive(seen),
                            Plans.shorter(Plans.backOffLeft(seen, failed), Plans.loopWait(seen))));
        }
        Decision wait = waiting(seen, view);
        if (wait != null) {
            return wait;
        }
        Upstream at = Upstream.ofConnUrl(source.connUrl());
        if (at == null) {
            return StandbyRules.steady(
                    seen, RuleId.LEADER_NOT_READY, source.name() + " has no usable conn_url");
        }
        return withNote(
                seen,
                withRebuildLock(
                        seen,
                        rule,
                        "from " + source.name() + (because.isEmpty() ? "" : ": " + because),
                        new PostgresCommand.WipeAndClone(
                                source.name(), at, slotOn(seen, view, leader))));
    }

    /// Records the progress of the copy. A requested reinitialization is tracked as a request, not
    /// as a rejoin stage.
    private static Decision withNote(Observation seen, Decision copy) {
        ServerRequestProgress progress = seen.requestProgress();
        return copy.rule() == RuleId.REINITIALIZES && progress != null
                ? copy.remembering(
                        new MemoryUpdate.ServerRequestStep(
                                progress.at(
                                        ServerRequestProgress.RequestStage.COPYING, seen.now())))
                : copy.rejoining(seen, RejoinStep.RECLONE);
    }

    /// Acquires the rebuild lock and then runs the command. The session is kept alive first,
    /// because the plan ends if the lock is refused.
    static Decision withRebuildLock(
            Observation seen, RuleId rule, String because, PostgresCommand command) {
        List<Action> plan = new ArrayList<>(Plans.alive(seen));
        plan.add(new Action.ClaimRebuild());
        plan.add(Plans.instance(command));
        return new Decision(rule, because, plan, Plans.loopWait(seen));
    }

    /// Returns a decision to wait, or null if the data may be replaced now. The member waits while
    /// another member replaces its data, while the leader key may be stale, while the leader is not
    /// on the latest timeline of the published history, or while this member is listed as a
    /// synchronous standby.
    static @Nullable Decision waiting(Observation seen, ClusterView view) {
        MemberName other = view.rebuilding();
        if (other != null && !other.equals(seen.self().name())) {
            return waits(seen, other + " is being re-cloned");
        }
        if (seen.knowledge().suspicion().isLeaderStale(view)) {
            return waits(seen, LocalKnowledge.StaleDcsSuspicion.LEADER_IS_STALE);
        }
        Member leader = view.leaderMember();
        boolean leaderIsWhole =
                leader != null
                        && leader.timeline() != null
                        && !leader.timeline().isBefore(view.history().current());
        if (!leaderIsWhole) {
            return waits(seen, "the leader is not known to be on the cluster's latest timeline");
        }
        String counts = whyCounts(seen, view);
        // The rebuild lock tells the leader which standby to remove from the `sync` key.
        return counts == null ? null : waits(seen, counts).planning(new Action.ClaimRebuild());
    }

    private static Decision waits(Observation seen, String because) {
        return StandbyRules.steady(seen, RuleId.RECLONE_WAITS, because)
                .rejoining(seen, RejoinStep.RECLONE);
    }

    /// Returns why the data of this member must not be replaced yet, or null if the `sync` key does
    /// not list the member.
    ///
    /// A listed member can be elected on the assumption that it has the commits that it
    /// acknowledged. A copy from a backup or from another standby may lack those commits. A member
    /// is listed again only after it has caught up by streaming.
    static @Nullable String whyCounts(Observation seen, ClusterView view) {
        boolean counts =
                !seen.config().standbyCluster()
                        && view.sync() != null
                        && view.sync().lists(seen.self().name());
        return counts
                ? "this member is listed as a synchronous standby (etcd key 'sync'), and"
                        + " the leader must remove it from the list first"
                : null;
    }
}
