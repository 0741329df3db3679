package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.settings.ClusterSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans the changes that remove something from a cluster.
record ShrinkRules(ClusterShape shape, String leader, TopologyRequest request, Instant now) {

    private static final Duration DEFAULT_GRACE = Duration.ofHours(1);

    private static final String HA_WARNING =
            "Disabling HA will remove automatic failover. Your database will have reduced fault tolerance.";
    private static final String REPLICAS_WARNING =
            "Removing replicas will reduce read capacity and eliminate disaster recovery standby.";
    private static final String POOLING_WARNING =
            "Removing connection pooling may cause connection issues if your application opens many database connections.";

    TopologyChange shrink() throws PlanRefusal {
        Footprint before = shape.footprint();
        int stage = targetStage(before);
        if (before.nodes().size() == 1) {
            if (stage >= before.stage()) {
                throw PlanRefusal.needless(
                        "The cluster is at %s already."
                                .formatted(StageNames.withNumber(before.stage())));
            }
            return removePooling();
        }
        String primary = primary();
        int replicas =
                stage < 2
                        ? 0
                        : Objects.requireNonNullElse(
                                request.count(),
                                before.stage() == 3 ? 1 : before.nodes().size() - 1);
        if (replicas >= before.nodes().size()) {
            throw PlanRefusal.invalid(
                    "count",
                    Integer.toString(replicas),
                    "at most the present number of replicas, " + (before.nodes().size() - 1));
        }
        Dependencies dependencies = Dependencies.of(shape.view());
        List<String> ranked =
                byValue(primary, node -> dependencies.includes(ClusterResource.member(node)));
        List<String> kept = ranked.subList(0, replicas + 1).stream().sorted().toList();
        List<String> warnings = new ArrayList<>();
        SettingsEdit first =
                synchronousFor(replicas).and(routingFor(ranked.subList(0, replicas + 1), stage));
        SettingsEdit last = SettingsEdit.NONE;
        if (stage < 2) {
            // A node that is later joined by hand gets the usual behavior.
            last = last.remove(ExpansionRules.AUTOMATIC_FAILOVER);
        } else if (stage == 2 && before.stage() == 3) {
            first = first.set(ExpansionRules.AUTOMATIC_FAILOVER, false);
        }
        if (before.stage() == 3 && stage < 3) {
            warnings.add(HA_WARNING);
        }
        String preferred = shape.values().find(TopologySettings.PREFERRED_NODE);
        if (preferred != null && (stage < 3 || !kept.contains(preferred))) {
            first = first.remove(TopologySettings.PREFERRED_NODE.key());
        }
        if (stage < 2) {
            warnings.add(REPLICAS_WARNING);
        }
        if (stage == 0 && !before.poolers().isEmpty()) {
            last = last.and(poolingEnd());
            warnings.add(POOLING_WARNING);
        }
        List<String> removed =
                new ArrayList<>(ranked.subList(replicas + 1, ranked.size()).reversed());
        if (stage < 3) {
            // A node that is down leaves first, because it counts against etcd's majority.
            shape.witnesses()
                    .forEach(it ->
                            removed.add(
                                    shape.view().hasAgent(new MemberName(it)) ? removed.size() : 0,
                                    it));
        }
        return TopologyChange.titled(title(before.stage(), stage))
                .withNewLeader(primary.equals(leader) ? null : primary)
                .withFirst(first)
                .withRemoved(List.copyOf(removed))
                .withLast(last)
                .withWarnings(warnings);
    }

    /// Removing only some replicas keeps high availability while enough nodes remain.
    private int targetStage(Footprint before) throws PlanRefusal {
        Integer stage = request.toStage();
        Integer count = request.count();
        if (stage != null && count != null && stage < 2) {
            throw PlanRefusal.invalid(
                    "count",
                    count.toString(),
                    "none, because stage %d has no replicas".formatted(stage));
        } else if (stage != null) {
            return stage;
        } else if (count != null) {
            return before.stage() == 3
                            && count + 1 + before.witnesses().size() >= ClusterShape.HA_NODES
                    ? 3
                    : 2;
        }
        return Math.max(0, before.stage() - 1);
    }

    private static String title(int from, int to) {
        if (from == to) {
            return "Remove replicas";
        } else if (to == 2) {
            return "Disable high availability";
        }
        return to == 1 ? "Remove all replicas" : "Return to a single server";
    }

    private String primary() throws PlanRefusal {
        String keep = Objects.requireNonNullElse(request.keep(), leader);
        if (!shape.nodes().contains(keep)) {
            throw PlanRefusal.invalid(
                    "keep", "'" + keep + "'", "one of " + String.join(", ", shape.nodes()));
        }
        return keep;
    }

    /// Orders the nodes so that those that should stay come first. They are spread over the sites.
    /// Removing a synchronous standby would make commits wait.
    ///
    /// @param isNeeded whether an unconfirmed operation depends on a node.
    private List<String> byValue(String primary, Predicate<String> isNeeded) {
        SyncState sync = shape.view().sync();
        List<String> provisioners = shape.provisioners();
        List<String> ranked = new ArrayList<>();
        Comparator<String> order =
                Comparator.comparing((String node) -> !node.equals(primary))
                        .thenComparing(node -> !shape.isServing(node))
                        .thenComparing(node -> !isNeeded.test(node))
                        .thenComparing(node ->
                                provisioners.contains(primary) || !provisioners.contains(node))
                        .thenComparingLong(node -> countInSiteOf(node, ranked))
                        .thenComparingLong(node -> countInSiteOf(node, shape.witnesses()))
                        .thenComparing(node -> sync == null || !sync.lists(new MemberName(node)))
                        .thenComparing(Comparator.naturalOrder());
        List<String> rest = new ArrayList<>(shape.nodes());
        while (!rest.isEmpty()) {
            ranked.add(Collections.min(rest, order));
            rest.remove(ranked.getLast());
        }
        return ranked;
    }

    /// A node without a site may fail together with any other.
    private long countInSiteOf(String node, List<String> others) {
        String site = shape.siteOf(node);
        return others.stream().filter(it -> site == null || site.equals(shape.siteOf(it))).count();
    }

    private SettingsEdit synchronousFor(int replicas) {
        ClusterConfig.SyncSettings present = shape.config().synchronous();
        if (!present.isOn() || present.nodeCount() <= replicas) {
            return SettingsEdit.NONE;
        }
        return replicas == 0
                ? SettingsEdit.NONE
                        .set(ExpansionRules.SYNCHRONOUS_MODE, false)
                        .remove(ExpansionRules.SYNCHRONOUS_COUNT)
                : SettingsEdit.NONE.set(ExpansionRules.SYNCHRONOUS_COUNT, replicas);
    }

    /// HAProxy stays on the primary if it runs there, so that writes do not depend on a standby.
    ///
    /// @param kept the remaining nodes, beginning with the primary.
    private SettingsEdit routingFor(List<String> kept, int stage) {
        String nodes = TopologySettings.ROUTING_NODES.key();
        List<String> proxies = shape.footprint().proxies();
        if (stage < 2) {
            return SettingsEdit.NONE.remove(ClusterSettings.ROUTING_ENABLED.key()).remove(nodes);
        } else if (stage == 3 || proxies.isEmpty()) {
            return SettingsEdit.NONE;
        }
        return SettingsEdit.NONE.set(
                nodes,
                List.of(
                        kept.stream()
                                .filter(proxies::contains)
                                .findFirst()
                                .orElse(kept.getFirst())));
    }

    TopologyChange removePooling() throws PlanRefusal {
        boolean isEnding = shape.footprint().poolers().isEmpty();
        if (!shape.config().pooling().enabled() || (isEnding && request.graceSeconds() == null)) {
            throw PlanRefusal.needless("Pooling is off, or its grace period has begun.");
        }
        return TopologyChange.titled("Remove connection pooling")
                .withLast(poolingEnd())
                .withWarnings(List.of(POOLING_WARNING));
    }

    private SettingsEdit poolingEnd() {
        String end = TopologySettings.POOLING_END.key();
        long grace = Objects.requireNonNullElse(request.graceSeconds(), DEFAULT_GRACE.toSeconds());
        return grace == 0
                ? SettingsEdit.NONE.set(ExpansionRules.POOLING, false).remove(end)
                : SettingsEdit.NONE.set(
                        end, now.plusSeconds(grace).truncatedTo(ChronoUnit.SECONDS).toString());
    }

    TopologyChange rollback(@Nullable Checkpoint checkpoint) throws PlanRefusal {
        if (checkpoint == null) {
            throw PlanRefusal.impossible(
                    "No expansion has succeeded in the last %d minutes. To remove nodes or pooling, run tamada shrink."
                            .formatted(Checkpoint.LIFETIME.toMinutes()));
        }
        List<String> removed =
                checkpoint.addedNodes().reversed().stream().filter(shape::has).toList();
        List<String> kept =
                byValue(leader, _ -> false).stream().filter(it -> !removed.contains(it)).toList();
        if (kept.isEmpty()) {
            throw PlanRefusal.impossible(
                    "The cluster has none of the nodes that it had before the expansion.");
        }
        return TopologyChange.titled("Roll back to stage " + checkpoint.stage())
                .withNewLeader(kept.contains(leader) ? null : kept.getFirst())
                .withFirst(checkpoint.last())
                .withRemoved(removed)
                .withKeepsData(true)
                .withLast(checkpoint.first())
                .withWarnings(
                        List.of(
                                "Clients of the addresses that the expansion has added are disconnected. No data is deleted."));
    }
}
