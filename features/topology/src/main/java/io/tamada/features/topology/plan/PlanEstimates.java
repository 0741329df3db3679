package io.tamada.features.topology.plan;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.codec.ClusterConfigCodec;
import java.util.ArrayList;
import java.util.List;

/// Estimates what a change needs, and describes it.
///
/// @param dataBytes the size of all databases.
/// @param walBytes `max_wal_size`.
/// @param bufferBytes `shared_buffers`.
public record PlanEstimates(long dataBytes, long walBytes, long bufferBytes) {

    private static final long MEGABYTE = 1L << 20;

    /// The agent, the guard, etcd and the processes of an idle server, without its buffers.
    private static final long NODE_MEMORY = 200 * MEGABYTE;

    private static final long POOLER_MEMORY = 10 * MEGABYTE;
    private static final long PROXY_MEMORY = 15 * MEGABYTE;
    private static final long CLONE_BYTES_PER_SECOND = 50 * MEGABYTE;
    private static final long SECONDS_PER_NODE = 20;
    private static final long SECONDS_PER_CHANGE = 5;

    public TopologyPlan describe(
            TopologyRequest request,
            TopologyChange change,
            ClusterShape shape,
            List<String> steps) {
        Footprint before = shape.footprint();
        Footprint after = change.appliedTo(before);
        MonthlyCost present = MonthlyCost.of(before, dataBytes);
        MonthlyCost cost = MonthlyCost.of(after, dataBytes);
        int newNodes = after.nodes().size() - before.nodes().size();
        boolean deletes = !change.keepsData() && hasProvisioner(shape, after);
        return new TopologyPlan(
                pinned(request, after.stage()),
                change.title(),
                after.stage() > before.stage() ? audience(after.stage()) : null,
                before.stage(),
                after.stage(),
                change.added(),
                additions(before, after),
                additions(after, before),
                change.settings().lines(),
                memory(after) - memory(before),
                newNodes > 0 || deletes ? newNodes * (dataBytes + walBytes) : 0,
                interruption(change, shape),
                SECONDS_PER_CHANGE
                        + Math.abs(after.machines() - before.machines()) * SECONDS_PER_NODE
                        + Math.max(0, newNodes) * (dataBytes / CLONE_BYTES_PER_SECOND),
                cost,
                cost == null || present == null ? null : cost.total().subtract(present.total()),
                warnings(change, shape, after),
                steps);
    }

    /// A request to shrink by one stage would remove more if it were sent twice.
    private static TopologyRequest pinned(TopologyRequest request, int stage) {
        return request.change().equals(TopologyRequest.SHRINK) && request.count() == null
                ? TopologyRequestBuilder.builder(request).toStage(stage).build()
                : request;
    }

    private static boolean hasProvisioner(ClusterShape shape, Footprint after) {
        return shape.provisioners().stream().anyMatch(after.nodes()::contains);
    }

    private static String audience(int stage) {
        return switch (stage) {
            case 1 -> "50 or more concurrent connections";
            case 2 -> "read-heavy workloads";
            default -> "production workloads";
        };
    }

    private long memory(Footprint footprint) {
        return footprint.nodes().size() * (NODE_MEMORY + bufferBytes)
                + footprint.witnesses().size() * NODE_MEMORY
                + footprint.poolers().size() * POOLER_MEMORY
                + footprint.proxies().size() * PROXY_MEMORY;
    }

    private static List<String> additions(Footprint from, Footprint to) {
        List<String> lines = new ArrayList<>();
        addNew(lines, "A PostgreSQL standby on ", from.nodes(), to.nodes());
        addNew(lines, "A witness on ", from.witnesses(), to.witnesses());
        addNew(lines, "PgBouncer on ", from.poolers(), to.poolers());
        addNew(lines, "HAProxy on ", from.proxies(), to.proxies());
        int voters = to.voters() - from.voters();
        if (voters > 0) {
            lines.add(voters == 1 ? "1 voting etcd member" : voters + " voting etcd members");
        }
        if (to.stage() == 3 && from.stage() < 3) {
            lines.add("Automatic failover");
        }
        return lines;
    }

    private static void addNew(
            List<String> lines, String prefix, List<String> from, List<String> to) {
        List<String> nodes = to.stream().filter(node -> !from.contains(node)).toList();
        if (!nodes.isEmpty()) {
            lines.add(prefix + String.join(", ", nodes));
        }
    }

    private static String interruption(TopologyChange change, ClusterShape shape) {
        if (change.newLeader() != null) {
            return "Writes stop for about a second during the switchover to %s. Pooled clients wait, and other sessions are closed."
                    .formatted(change.newLeader());
        }
        SyncState sync = shape.view().sync();
        boolean losesSynchronousStandby =
                sync != null
                        && change.first().appliedTo(shape.config()).synchronous().isOn()
                        && change.removed().stream().map(MemberName::new).anyMatch(sync::lists);
        return losesSynchronousStandby
                ? "Commits may wait for a few seconds while another standby becomes synchronous."
                : "Writes do not stop.";
    }

    private static List<String> warnings(
            TopologyChange change, ClusterShape shape, Footprint after) {
        List<String> warnings = new ArrayList<>(change.warnings());
        boolean restarts =
                shape.values().get(TopologySettings.BALANCE)
                        != ClusterConfigCodec.values(after.config()).get(TopologySettings.BALANCE);
        for (String node : shape.footprint().proxies()) {
            NodeReport.ProxyReport proxy = shape.proxyOf(node);
            boolean stays = after.proxies().contains(node);
            if (proxy != null && proxy.sessions() > 0 && (restarts || !stays)) {
                warnings.add(
                        "HAProxy on %s will be %s, which closes its sessions (%d at the moment)."
                                .formatted(
                                        node, stays ? "restarted" : "stopped", proxy.sessions()));
            }
        }
        if (!shape.footprint().proxies().isEmpty() && after.proxies().isEmpty()) {
            warnings.add(
                    "The ports of HAProxy will be closed, also at a virtual IP address. Print the URLs of the applications again with tamada db url.");
        }
        if (shape.footprint().proxies().isEmpty() && !after.proxies().isEmpty()) {
            warnings.add(
                    "PostgreSQL sees the clients of HAProxy with the address of its node. Make sure that pg_hba does not trust that address.");
        }
        if (change.witness() != null) {
            warnings.add(
                    "The witness has no copy of the data. While one database node is down, the other one has the only copy.");
        }
        if (!change.added().isEmpty() && !hasProvisioner(shape, after)) {
            warnings.add(
                    "No provisioner is configured, so the operation waits until you start each new node.");
        }
        if (!change.removed().isEmpty() && !change.keepsData()) {
            warnings.add(
                    hasProvisioner(shape, after)
                            ? "The provisioner will delete %s, with the copy of the data there. The primary keeps all data."
                                    .formatted(String.join(" and ", change.removed()))
                            : "The removed nodes keep their data directories. No remaining node has a provisioner that could delete them.");
        }
        return warnings;
    }
}
