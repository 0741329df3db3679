package io.tamada.features.topology.plan;

import io.tamada.core.member.MemberName;
import io.tamada.features.api.link.RegionLink;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Turns a request into a change, or refuses it.
public final class TopologyPlanner {

    /// What a plan depends on besides the cluster's shape.
    ///
    /// @param checkpoint null if there is no expansion to roll back.
    /// @param whyNodesAreFixed why no node may be added; null if nodes may be.
    /// @param whyNodesAreNeeded why no node may be removed; null if nodes may be.
    public record PlanConditions(
            Instant now,
            @Nullable Checkpoint checkpoint,
            @Nullable String whyNodesAreFixed,
            @Nullable String whyNodesAreNeeded) {}

    private TopologyPlanner() {}

    public static TopologyChange plan(
            TopologyRequest given, ClusterShape shape, PlanConditions conditions)
            throws PlanRefusal {
        TopologyRequest request = RequestCheck.checked(given);
        if (shape.config().pause()) {
            throw PlanRefusal.impossible("The cluster is paused. Run tamada cluster resume first.");
        }
        RegionLink region = RegionLink.of(shape.config());
        if (region != null && shape.config().standbyCluster()) {
            throw PlanRefusal.impossible(
                    "The region %s is read-only, and gets its pooling from %s. To change its nodes, run tamada node join-command or tamada node remove."
                            .formatted(region.name(), region.other()));
        }
        String leader = shape.leader();
        if (leader == null || !shape.isServing(leader)) {
            throw PlanRefusal.impossible(
                    "The cluster has no running primary. tamada why shows the reason.");
        }
        var expansion = new ExpansionRules(shape, leader, request);
        var shrinking = new ShrinkRules(shape, leader, request, conditions.now());
        TopologyChange change =
                withoutNeedlessSettings(
                        switch (request.change()) {
                            case TopologyRequest.POOLING -> expansion.pooling();
                            case TopologyRequest.REPLICAS -> expansion.replicas();
                            case TopologyRequest.HA -> expansion.highAvailability();
                            case TopologyRequest.SHRINK -> shrinking.shrink();
                            case TopologyRequest.REMOVE_POOLING -> shrinking.removePooling();
                            default -> shrinking.rollback(conditions.checkpoint());
                        },
                        shape);
        if (change.settings().values().isEmpty()
                && change.added().isEmpty()
                && change.removed().isEmpty()) {
            for (String node : shape.nodes()) {
                checkServing(node, shape);
            }
            throw PlanRefusal.needless("The cluster has this topology already.");
        }
        checkNodes(change, shape, conditions);
        return withEligibleLeader(change, shape);
    }

    /// The switchover follows the first settings, which may turn synchronous replication off.
    private static TopologyChange withEligibleLeader(TopologyChange change, ClusterShape shape)
            throws PlanRefusal {
        String node = change.newLeader();
        if (node == null
                || !TemporaryQuorum.isNeeded(
                        node, shape.view(), change.first().appliedTo(shape.config()))) {
            return change;
        } else if (!TemporaryQuorum.isPossible(shape.view())) {
            throw PlanRefusal.impossible(
                    shape.siteOf(node) == null
                            ? "%s cannot become the primary, because it is not a synchronous standby. Give it the highest sync_priority tag in its configuration file, and run tamada config reload."
                                    .formatted(node)
                            : "%s cannot become the primary, because it is not a synchronous standby. Give every node a site, or run tamada config edit -s synchronous_mode=quorum."
                                    .formatted(node));
        }
        List<String> warnings = new ArrayList<>(change.warnings());
        warnings.add(
                "%s is not a synchronous standby, so the cluster uses quorum mode until the change is complete."
                        .formatted(node));
        return change.withFirst(change.first().and(TemporaryQuorum.BEGIN))
                .withLast(TemporaryQuorum.END.and(change.last()))
                .withWarnings(warnings);
    }

    private static TopologyChange withoutNeedlessSettings(
            TopologyChange change, ClusterShape shape) {
        SettingsEdit first = change.first().pendingIn(ApiJson.parse(shape.config().json()));
        JsonNode between = ApiJson.parse(first.appliedTo(shape.config()).json());
        return change.withFirst(first).withLast(change.last().pendingIn(between));
    }

    private static void checkServing(String node, ClusterShape shape) throws PlanRefusal {
        if (!shape.isServing(node)) {
            throw PlanRefusal.impossible(
                    "%s is down or is not streaming. Repair it first or, if it is lost, run tamada node remove %1$s."
                            .formatted(node));
        }
    }

    private static void checkNodes(
            TopologyChange change, ClusterShape shape, PlanConditions conditions)
            throws PlanRefusal {
        boolean onlyPooling =
                change.added().isEmpty()
                        && change.removed().isEmpty()
                        && change.settings().values().keySet().stream()
                                .allMatch(key -> key.startsWith("tamada.pooling."));
        if (!onlyPooling && conditions.whyNodesAreFixed() != null) {
            throw PlanRefusal.impossible(conditions.whyNodesAreFixed());
        }
        if (!change.removed().isEmpty() && conditions.whyNodesAreNeeded() != null) {
            throw PlanRefusal.impossible(conditions.whyNodesAreNeeded());
        }
        Dependencies dependencies = Dependencies.of(shape.view());
        for (String node : change.removed()) {
            String conflict = dependencies.conflictWithRemovalOf(node);
            if (conflict != null) {
                throw PlanRefusal.impossible(conflict);
            }
        }
        Footprint after = change.appliedTo(shape.footprint());
        for (String witness : after.witnesses()) {
            if (!change.added().isEmpty()
                    && !witness.equals(change.witness())
                    && !shape.view().hasAgent(new MemberName(witness))) {
                throw PlanRefusal.impossible(
                        "The witness %s is down. Start it or, if it is lost, run tamada node remove %1$s."
                                .formatted(witness));
            }
        }
        for (String node : after.nodes()) {
            if (change.added().contains(node)) {
                continue;
            }
            NodeReport report = shape.reports().get(node);
            checkServing(node, shape);
            if (report == null) {
                throw PlanRefusal.impossible(
                        "%s is unreachable, or runs Patroni or an earlier release of Tamada. Every member must run this release."
                                .formatted(node));
            } else if (after.proxies().contains(node) && !report.haproxyInstalled()) {
                throw PlanRefusal.impossible(
                        "HAProxy is not installed on %s. Install the package haproxy there, or use --no-haproxy."
                                .formatted(node));
            }
        }
    }
}
