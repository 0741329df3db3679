package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes the leader as a source of data for this member. Both `upstream` and `timeline` are
/// null until the leader reports that it is a running primary.
///
/// @param history the timeline history from the DCS, or the history that the leader's server
///     reported.
/// @param fromServer whether the history came from the leader's server.
record LeaderSource(
        String name,
        @Nullable Member member,
        @Nullable Upstream upstream,
        @Nullable Timeline timeline,
        TimelineHistory history,
        boolean fromServer,
        ClusterView view) {

    static LeaderSource of(Observation seen, Situation.Following following) {
        Member member = following.view().leaderMember();
        // Until the cluster has a system identifier, it is unknown whether the leader's data and
        // the local data belong to the same cluster. A rewind or re-clone could then destroy the
        // data of another cluster.
        boolean ready =
                following.view().initialization() instanceof Initialization.Done
                        && member != null
                        && member.state() == MemberState.RUNNING
                        && member.role().isLeading()
                        && member.timeline() != null;
        Upstream upstream = ready && member != null ? Upstream.ofConnUrl(member.connUrl()) : null;
        Timeline timeline = ready && member != null ? member.timeline() : null;
        TimelineHistory told = fromServer(seen, upstream, timeline);
        return new LeaderSource(
                following.leader().name().value(),
                member,
                upstream,
                timeline,
                told == null ? following.view().history() : told,
                told != null,
                following.view());
    }

    /// Returns the history that the leader's server reported for the timeline in its member record.
    /// Returns null if the server was not queried, or if it reported another timeline.
    private static @Nullable TimelineHistory fromServer(
            Observation seen, @Nullable Upstream upstream, @Nullable Timeline timeline) {
        RecoveryProgress.TimelineResponse published = seen.postgres().recoveryProgress().leader();
        if (published == null
                || timeline == null
                || !published.server().equals(upstream)
                || !timeline.equals(published.answer().timeline())) {
            return null;
        }
        List<TimelineHistory.Entry> complete =
                HistoryRecord.complete(published.answer().history(), timeline);
        return complete == null ? null : new TimelineHistory(complete);
    }

    /// Returns the heartbeat plan with a query for the leader's timeline history. The response
    /// shows whether the local data has diverged in cases where the DCS cannot, because the
    /// `history` key is not written yet or no longer reaches back far enough.
    List<Action> asked(Observation seen) {
        return fromServer || upstream == null
                ? Plans.alive(seen)
                : Plans.alive(seen, Plans.instance(new PostgresCommand.AskTimeline(upstream)));
    }

    /// Returns whether the leader's server responds but gives this agent no usable timeline.
    /// Streaming may still work, because libpq may support an authentication method that the
    /// agent's driver does not.
    boolean isUnresponsive(Observation seen) {
        RecoveryProgress.TimelineResponse answer = seen.postgres().recoveryProgress().leader();
        return answer != null
                && answer.server().equals(upstream)
                && answer.answer().answers()
                && answer.answer().timeline() == null;
    }

    /// Returns the member to stream from, which is the leader unless the `replicatefrom` tag names
    /// another member. With the `nostream` tag, the target has no upstream.
    FollowTarget target(Observation seen) {
        if (seen.self().tags().noStream()) {
            return new FollowTarget(name, null);
        }
        if (member == null) {
            return new FollowTarget(name, upstream);
        }
        Member source =
                SourceChoice.ofReplication(
                        seen.self().name(), seen.self().tags().replicateFrom(), view, member);
        return source.name().equals(member.name())
                ? new FollowTarget(name, upstream)
                : new FollowTarget(source.name().value(), Upstream.ofConnUrl(source.connUrl()));
    }

    /// The member that this standby follows.
    ///
    /// @param upstream the server to connect to; null if this member does not stream.
    record FollowTarget(String name, @Nullable Upstream upstream) {

        boolean isFollowed(Observation seen, ServerStatus status) {
            return Objects.equals(upstream, status.upstream())
                    && !seen.memory().candidate().usesNoSlot();
        }

        RuleId pointing(LeaderSource leader) {
            if (upstream == null) {
                return RuleId.FOLLOW_ARCHIVE;
            }
            return name.equals(leader.name())
                    ? RuleId.FOLLOW_NEW_LEADER
                    : RuleId.FOLLOW_OTHER_MEMBER;
        }
    }
}
