package io.tamada.command;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Clusters to look at.
public final class ClusterViews {

    static final String SYSTEM = "7012345678901234567";

    private ClusterViews() {}

    public static Member member(String name, MemberRole role) {
        return member(name, role, "10.0.0.1:5432", null, MemberTags.NONE);
    }

    public static MemberTags from(String source) {
        TreeMap<String, Object> tags = new TreeMap<>();
        tags.put("replicatefrom", source);
        return new MemberTags(tags);
    }

    public static Member member(
            String name,
            MemberRole role,
            String address,
            @Nullable String scheduledRestart,
            MemberTags tags) {
        return Member.at(new MemberName(name), "http://" + address + "/patroni")
                .with()
                .connUrl("postgres://" + address + "/postgres")
                .state(MemberState.RUNNING)
                .role(role)
                .version("4.1.0")
                .timeline(new Timeline(2))
                .walLocation(new Lsn(5L * 1024 * 1024))
                .replicationState(role == MemberRole.REPLICA ? "streaming" : null)
                .tags(tags)
                .restart(PendingRestart.of(false))
                .scheduledRestart(scheduledRestart)
                .build();
    }

    public static ClusterView view(@Nullable String leader, Member... members) {
        return view(leader, ClusterConfig.DEFAULTS, null, members);
    }

    public static ClusterView view(
            @Nullable String leader, ClusterStatus status, Member... members) {
        return view(leader, ClusterConfig.DEFAULTS, null, status, TimelineHistory.EMPTY, members);
    }

    public static ClusterView view(
            @Nullable String leader, TimelineHistory history, Member... members) {
        return view(leader, ClusterConfig.DEFAULTS, null, ClusterStatus.EMPTY, history, members);
    }

    public static ClusterView view(
            @Nullable String leader,
            ClusterConfig config,
            @Nullable FailoverRequest request,
            Member... members) {
        return view(leader, config, request, ClusterStatus.EMPTY, TimelineHistory.EMPTY, members);
    }

    /// Nobody leads.
    public static ClusterView vacant(ClusterConfig config, SyncState sync) {
        return view(null, config, null, ClusterStatus.EMPTY, TimelineHistory.EMPTY, sync);
    }

    private static ClusterView view(
            @Nullable String leader,
            ClusterConfig config,
            @Nullable FailoverRequest request,
            ClusterStatus status,
            TimelineHistory history,
            Member... members) {
        return view(leader, config, request, status, history, null, members);
    }

    private static ClusterView view(
            @Nullable String leader,
            ClusterConfig config,
            @Nullable FailoverRequest request,
            ClusterStatus status,
            TimelineHistory history,
            @Nullable SyncState sync,
            Member... members) {
        return ClusterView.EMPTY
                .with()
                .revision(1)
                .initialization(new Initialization.Done(new SystemIdentifier(SYSTEM)))
                .leader(leader == null ? null : new LeaderKey(new MemberName(leader), 1, 1, 1))
                .members(List.of(members))
                .config(config)
                .history(history)
                .status(status)
                .sync(sync)
                .failover(request)
                .build();
    }
}
