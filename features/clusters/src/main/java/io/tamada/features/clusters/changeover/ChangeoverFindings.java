package io.tamada.features.clusters.changeover;

import io.tamada.command.ReadableUnits;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.shared.ResourcePlan;
import io.tamada.features.logical.CopyObstacle;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Judges whether a cluster can be upgraded by changeover, apart from the objects that
/// [CopyObstacle] finds.
///
/// @param creation the request for the new cluster, with all defaults filled in.
/// @param machines the machines of the host cluster that have responded, by name.
record ChangeoverFindings(
        ClusterRequest creation, OldClusterFacts old, SortedMap<String, MachineFacts> machines) {

    /// The role that copies the rows needs `pg_read_all_data`.
    static final int OLDEST_SOURCE = 14;

    /// Each database needs a slot, a WAL sender and a worker.
    static final int MAX_DATABASES = 100;

    /// @param needsRestart whether the parameters for logical replication are not in effect yet.
    /// @param superuserClients the applications that are connected as the agents' superuser.
    record OldClusterFacts(
            int major,
            int databases,
            long bytes,
            Set<String> extensions,
            boolean needsRestart,
            boolean hasPooling,
            List<String> superuserClients) {}

    /// @param extensions those of the new version; empty if they could not be listed.
    /// @param backupProblem why the machine could not back up the new version; null if it could.
    record MachineFacts(
            HostReport report, Set<String> extensions, @Nullable String backupProblem) {}

    /// Returns the largest plan that all machines can run. The host cluster has no limits, so a
    /// smaller plan would slow its databases down needlessly.
    static ResourcePlan largestPlan(
            Collection<ResourcePlan> plans, Collection<HostReport> machines) {
        long memoryMb = machines.stream().mapToLong(HostReport::memoryMb).min().orElse(0);
        Comparator<ResourcePlan> byMemory = Comparator.comparingInt(ResourcePlan::memoryMb);
        return plans.stream()
                .filter(plan -> plan.memoryMb() <= memoryMb)
                .max(byMemory)
                .orElseGet(() -> Collections.min(plans, byMemory));
    }

    void addTo(Diagnosis diagnosis, ResourcePlan plan) {
        int major = Objects.requireNonNull(creation.version());
        if (major <= old.major()) {
            diagnosis.fail(
                    "version",
                    "the cluster already runs PostgreSQL " + old.major(),
                    "choose a later version");
            return;
        } else if (old.major() < OLDEST_SOURCE) {
            diagnosis.fail(
                    "version",
                    "a changeover needs PostgreSQL %d or later in the old cluster"
                            .formatted(OLDEST_SOURCE),
                    "upgrade in place");
        }
        if (old.databases() > MAX_DATABASES) {
            diagnosis.fail(
                    "databases",
                    "the cluster has %d, and a changeover moves at most %d"
                            .formatted(old.databases(), MAX_DATABASES),
                    "upgrade in place");
        }
        placement(diagnosis, plan, major);
        machines.forEach((name, machine) -> {
            if (machine.report().versions().contains(major)) {
                machine(diagnosis, name, machine, major);
            }
        });
        clients(diagnosis);
    }

    private void placement(Diagnosis diagnosis, ResourcePlan plan, int major) {
        Map<String, HostReport> reports = new TreeMap<>();
        machines.forEach((name, machine) -> reports.put(name, machine.report()));
        switch (creation.place(List.copyOf(reports.keySet()), reports, plan, major)) {
            case ClusterRequest.Placement.Unplaceable(String reason) ->
                    diagnosis.fail("new cluster", reason, "");
            case ClusterRequest.Placement.PlacedOn(_, List<String> chosen) ->
                    diagnosis.ok(
                            "new cluster",
                            "%s gets %s, and the plan %s (%s of memory)"
                                    .formatted(
                                            creation.name(),
                                            chosen.size() == 1
                                                    ? "one node"
                                                    : chosen.size() + " nodes",
                                            plan.name(),
                                            ReadableUnits.bytes((long) plan.memoryMb() << 20)));
        }
    }

    private void machine(Diagnosis diagnosis, String name, MachineFacts machine, int major) {
        List<String> missing =
                old.extensions().stream()
                        .filter(it -> !machine.extensions().contains(it))
                        .sorted()
                        .toList();
        if (!machine.extensions().isEmpty() && !missing.isEmpty()) {
            diagnosis.fail(
                    name,
                    "these extensions are missing for PostgreSQL %d: %s"
                            .formatted(major, String.join(", ", missing)),
                    "install them, or drop them");
        }
        if (machine.backupProblem() != null) {
            diagnosis.fail(name, "the new version could not be backed up", machine.backupProblem());
        }
        // The initial copy also writes as much WAL as data, which checkpoints remove only later.
        if (machine.report().freeBytes() < old.bytes() + old.bytes() / 2) {
            diagnosis.fail(
                    name,
                    "%s of free disk space is too little for a second copy of %s and its WAL"
                            .formatted(
                                    ReadableUnits.bytes(machine.report().freeBytes()),
                                    ReadableUnits.bytes(old.bytes())),
                    "add disk space");
        }
    }

    private void clients(Diagnosis diagnosis) {
        if (old.needsRestart()) {
            diagnosis.warn(
                    "restart",
                    "the changeover begins with a rolling restart, which enables logical replication",
                    "direct clients are disconnected once");
        }
        if (old.hasPooling()) {
            diagnosis.ok(
                    "clients",
                    "clients of the poolers continue, and direct clients need the new addresses");
        } else {
            diagnosis.warn(
                    "clients",
                    "all clients are disconnected, and need the new addresses",
                    "with pooling in transaction mode, they would continue");
        }
        if (!old.superuserClients().isEmpty()) {
            diagnosis.warn(
                    "superuser",
                    "these clients use the superuser of the agents, which cannot be shut out: "
                            + CopyObstacle.abbreviated(old.superuserClients()),
                    "give them a role of their own if they write");
        }
    }
}
