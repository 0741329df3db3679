package io.tamada.features.clusters.lifecycle;

import io.tamada.command.DedicatedFiles;
import io.tamada.config.NewCluster;
import io.tamada.features.backup.shared.RestoreTargetSyntax;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.shared.ResourcePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The parameters of the operations that [CreationKind] lists.
///
/// @param version the major version of PostgreSQL. The default is that of the host cluster.
/// @param nodes the number of machines. The default is all, but at most three.
/// @param synchronous `off`, `on`, `strict` or `quorum`. The default is `quorum`.
/// @param source the cluster to follow or to fork.
/// @param at the state that a fork restores from the backups; null to copy the running source.
/// @param identityOf the cluster whose secret, CA and passwords a new, empty cluster gets.
public record ClusterRequest(
        @Nullable String name,
        @Nullable Integer version,
        @Nullable String plan,
        @Nullable Integer nodes,
        @Nullable String synchronous,
        @Nullable String source,
        @Nullable String at,
        @Nullable String identityOf) {

    /// Requests an empty cluster with its own identity.
    public ClusterRequest(
            @Nullable String name,
            @Nullable Integer version,
            @Nullable String plan,
            @Nullable Integer nodes,
            @Nullable String synchronous) {
        this(name, version, plan, nodes, synchronous, null, null, null);
    }

    private static final int DEFAULT_NODES = 3;

    /// The result of choosing the machines.
    public sealed interface Placement {
        record PlacedOn(int version, List<String> machines) implements Placement {}

        record Unplaceable(String reason) implements Placement {}
    }

    /// Returns what is wrong with a name, or null.
    public static @Nullable String nameProblem(@Nullable String name) {
        return name != null && DedicatedFiles.isName(name)
                ? null
                : "name: found %s, expected %s"
                        .formatted(quoted(name), DedicatedFiles.EXPECTED_NAME);
    }

    public static String quoted(@Nullable String text) {
        return text == null
                ? "nothing"
                : text.matches("[ -~]{1,40}") ? "'" + text + "'" : "a long or unprintable text";
    }

    /// Returns what is wrong with the request, whatever the machines are like, or null.
    public @Nullable String problem(DedicatedSettings settings) {
        if (nameProblem(name) != null) {
            return nameProblem(name);
        } else if (synchronous != null && !synchronous.matches("(?i)off|on|strict|quorum")) {
            return "synchronous: found %s, expected off, on, strict or quorum"
                    .formatted(quoted(synchronous));
        }
        return settings.problem(plan, version, nodes);
    }

    /// Returns what is wrong with the fields that depend on the kind of operation, or null.
    @Nullable String sourceProblem(CreationKind kind) {
        if (kind == CreationKind.CREATE ? source != null : identityOf != null) {
            return "%s: found a value, expected none for %s"
                    .formatted(
                            source != null && kind == CreationKind.CREATE
                                    ? "source"
                                    : "identity_of",
                            kind.operation);
        } else if (kind != CreationKind.CREATE && (source == null || source.isEmpty())) {
            return "source: found nothing, expected the name of a cluster";
        } else if (at != null && kind != CreationKind.FORK) {
            return "at: found a value, expected none for " + kind.operation;
        } else if (at != null && !RestoreTargetSyntax.installed().isAbsoluteTarget(at)) {
            return "at: found %s, expected a time with an offset, an LSN, the label of a backup, or latest"
                    .formatted(quoted(at));
        }
        return null;
    }

    /// Returns the name of the cluster from which the new one takes its data or its identity.
    @Nullable String originName() {
        return source == null ? identityOf : source;
    }

    public @Nullable ResourcePlan planIn(DedicatedSettings settings) {
        return settings.plan(plan);
    }

    NewCluster.SyncPreset preset() {
        return synchronous == null
                ? NewCluster.SyncPreset.QUORUM
                : NewCluster.SyncPreset.valueOf(synchronous.toUpperCase(Locale.ROOT));
    }

    /// A machine that is down counts toward the default number of nodes. The request then fails,
    /// instead of silently creating a cluster with less redundancy.
    ///
    /// @param machines all machines of the host cluster, the preferred ones first.
    public Placement place(
            List<String> machines,
            Map<String, HostReport> reports,
            ResourcePlan limits,
            int hostVersion) {
        int major = Objects.requireNonNullElse(version, hostVersion);
        int wanted = nodes == null ? Math.min(machines.size(), DEFAULT_NODES) : nodes;
        if (wanted == 1 && preset() == NewCluster.SyncPreset.STRICT) {
            return new Placement.Unplaceable(
                    "A single node in strict synchronous mode could not commit anything.");
        }
        List<String> usable = new ArrayList<>();
        Map<String, Set<String>> reasons = new TreeMap<>();
        for (String machine : machines) {
            String reason = whyNot(reports.get(machine), major, limits);
            if (reason == null) {
                usable.add(machine);
            } else {
                reasons.computeIfAbsent(reason, _ -> new TreeSet<>()).add(machine);
            }
        }
        if (usable.size() >= wanted) {
            return new Placement.PlacedOn(major, List.copyOf(usable.subList(0, wanted)));
        }
        var text =
                new StringBuilder(
                        "The cluster needs %d of the host's machines, but only %d can run it."
                                .formatted(wanted, usable.size()));
        reasons.forEach((reason, names) ->
                text.append(" On %s, %s.".formatted(String.join(", ", names), reason)));
        if (!usable.isEmpty()) {
            text.append(" For a smaller cluster, use --nodes.");
        }
        return new Placement.Unplaceable(text.toString());
    }

    private static @Nullable String whyNot(
            @Nullable HostReport report, int major, ResourcePlan limits) {
        if (report == null) {
            return "the agent is down, or runs a release without dedicated clusters";
        } else if (report.obstacle() != null) {
            return report.obstacle();
        } else if (!report.versions().contains(major)) {
            return "PostgreSQL %d is not installed; install its package".formatted(major);
        } else if (report.memoryMb() < limits.memoryMb()) {
            return "there is less memory than in the plan " + limits.name();
        }
        return report.freePort() == 0 ? "no ports are free" : null;
    }
}
