package io.tamada.chaos.regions;

import io.tamada.chaos.simulation.Trace;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.link.RegionConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks what the manual promises about promotions. It does not use the rules that it checks.
final class RegionInvariants {

    /// The manual states this time, within which a replaced primary stops.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    /// The right to accept writes that a cluster has stored last, and since when it has had it.
    private record WriteClaim(int term, Monotonic since) {}

    private record AcknowledgedCommit(RegionWal record, String node, Monotonic at) {}

    /// What is tracked for each cluster. An instant is null while its condition does not hold.
    private static final class ClusterHistory {
        @Nullable WriteClaim claim;
        boolean isReadOnly = true;

        /// Since when its primary has run, and the other cluster could reach it.
        @Nullable Monotonic visibleSince;

        /// Since when it has been replaced, and an agent that knows of the promotion could reach
        /// it.
        @Nullable Monotonic reachableSince;

        /// Since when, in addition, the agent of its primary has been able to take a request.
        @Nullable Monotonic contactSince;

        /// Since when it has had neither etcd nor a primary.
        @Nullable Monotonic downSince;

        /// When its etcd last came back after such a time.
        @Nullable Monotonic returnedAt;
    }

    private final RegionWorld world;
    private final Map<RegionCluster, ClusterHistory> histories = new HashMap<>();
    private final List<AcknowledgedCommit> commits = new ArrayList<>();

    private int commitsBeforeUnfollow;

    /// The first violation; null while there is none.
    @Nullable String violation;

    RegionInvariants(RegionWorld world) {
        this.world = world;
    }

    private ClusterHistory of(RegionCluster cluster) {
        return histories.computeIfAbsent(cluster, _ -> new ClusterHistory());
    }

    void fail(String kind, String details) {
        if (violation == null) {
            violation = kind + ": " + details;
            world.trace.line("check", "VIOLATION", violation);
        }
    }

    private @Nullable Monotonic since(boolean holds, @Nullable Monotonic before) {
        return holds ? Objects.requireNonNullElse(before, world.now()) : null;
    }

    private boolean hasLasted(@Nullable Monotonic since, Duration time) {
        return since != null && world.now().isAtOrAfter(since.plus(time));
    }

    void configured(RegionCluster cluster) {
        ClusterHistory history = of(cluster);
        RegionConfig config = cluster.config();
        RegionLink link = config.link();
        WriteClaim before = history.claim;
        if (link != null && !config.isReadOnly()) {
            history.claim =
                    new WriteClaim(
                            link.term(),
                            history.isReadOnly || before == null ? world.now() : before.since());
        }
        history.isReadOnly = config.isReadOnly();
    }

    private boolean isReplaced(RegionCluster cluster) {
        WriteClaim own = of(cluster).claim;
        WriteClaim theirs = of(world.other(cluster)).claim;
        return own != null
                && theirs != null
                && (own.term() == theirs.term()
                        ? own.since().isBefore(theirs.since())
                        : own.term() < theirs.term());
    }

    /// Called several times a second.
    void observe() {
        boolean isConnected = !world.isPartitioned && !world.isLossy;
        for (RegionCluster cluster : List.of(world.east, world.west)) {
            ClusterHistory history = of(cluster);
            RegionNode primary = cluster.primary();
            history.visibleSince =
                    since(
                            isConnected && primary != null && !history.isReadOnly,
                            history.visibleSince);
            history.reachableSince =
                    since(
                            isConnected
                                    && isReplaced(cluster)
                                    && knowsItsPromotion(world.other(cluster)),
                            history.reachableSince);
            history.contactSince =
                    since(
                            history.reachableSince != null
                                    && (primary == null || primary.features() != null),
                            history.contactSince);
            history.downSince = since(!cluster.hasEtcd && primary == null, history.downSince);
        }
    }

    private static boolean knowsItsPromotion(RegionCluster cluster) {
        return cluster.nodes.stream()
                .anyMatch(node -> {
                    Snapshot snapshot = node.agent == null ? null : node.agent.snapshot();
                    return node.features() != null
                            && snapshot != null
                            && snapshot.view() != null
                            && (cluster.hasEtcd
                                    || snapshot.config()
                                            .json()
                                            .equals(cluster.config().json().toString()));
                });
    }

    void etcdChanged(RegionCluster cluster) {
        if (cluster.hasEtcd && hasLasted(of(cluster).downSince, Duration.ofSeconds(7))) {
            of(cluster).returnedAt = world.now();
        }
    }

    /// A forced promotion has been stored.
    void forced(RegionCluster cluster) {
        cluster.confirmPromotion();
        if (hasLasted(of(world.other(cluster)).visibleSince, STOP_TIMEOUT)) {
            fail(
                    "RESPONDING_REGION_REPLACED",
                    cluster.name + " was promoted next to a reachable primary");
        }
    }

    void acknowledged(RegionNode node, RegionWal record) {
        commits.add(new AcknowledgedCommit(record, node.name, world.now()));
        ClusterHistory history = of(node.cluster);
        Monotonic reachable = history.reachableSince;
        if (reachable != null
                && history.returnedAt != null
                && reachable.isBefore(history.returnedAt)) {
            fail("RETURNING_REGION_WRITES", node.name + " has acknowledged a commit");
        } else if (hasLasted(history.contactSince, STOP_TIMEOUT)) {
            fail("REPLACED_PRIMARY_CONTINUES", node.name + " has acknowledged a commit");
        }
    }

    void unfollowBegins() {
        commitsBeforeUnfollow = commits.size();
    }

    /// A server has left recovery.
    void promoted(RegionNode node) {
        if (node.cluster.nodes.stream().filter(it -> it.server.isPrimary()).count() > 1) {
            fail("TWO_PRIMARIES", "in " + node.cluster.name);
        }
    }

    /// Returns whether the clusters have settled after all faults were repaired.
    boolean isSettled() {
        long primaries = world.nodes().filter(it -> it.server.isPrimary()).count();
        boolean isBusy =
                Stream.of(world.east, world.west)
                        .anyMatch(it ->
                                it.active(SwitchOperation.KIND) != null
                                        || it.active(PromoteOperation.KIND) != null);
        if (world.hasFollower) {
            return primaries == 2;
        }
        boolean isLinked = world.east.config().link() != null && world.west.config().link() != null;
        return primaries == 1
                && !isBusy
                && (!isLinked
                        || world.nodes()
                                .allMatch(it -> it.server.isPrimary() || it.server.isStreaming()));
    }

    /// Compares the acknowledged commits with the WAL of the remaining primaries.
    void checkCommits() {
        for (RegionCluster cluster : List.of(world.east, world.west)) {
            RegionNode primary = cluster.primary();
            if (primary == null) {
                continue;
            }
            RegionWal wal = primary.server.wal;
            for (int i = 0; i < commits.size(); i++) {
                AcknowledgedCommit commit = commits.get(i);
                boolean isExpected =
                        !world.hasFollower
                                || commit.node().startsWith(cluster.name)
                                || (cluster.equals(world.west) && i < commitsBeforeUnfollow);
                long shared = wal.sharedWith(commit.record());
                if (isExpected && shared < commit.record().end) {
                    world.count("commits lost");
                    // The commit may also belong to a forced promotion that a later one has
                    // replaced.
                    boolean isWarned =
                            wal.hasLeftAfterWarning(shared)
                                    || (commit.record().hasLeftAfterWarning(shared)
                                            && wal.warnedAt > shared);
                    if (!isWarned) {
                        fail(
                                "COMMIT_LOST_WITHOUT_WARNING",
                                "%s lacks %s, which %s has acknowledged at %s"
                                        .formatted(
                                                primary.name,
                                                commit.record(),
                                                commit.node(),
                                                Trace.seconds(commit.at().nanos())));
                    }
                }
            }
        }
        world.counts.put("commits acknowledged", (long) commits.size());
    }
}
