package io.tamada.features.clusters.command;

import io.tamada.command.ReadableUnits;
import io.tamada.command.TextTable;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInfo.ClusterMemberInfo;
import io.tamada.features.clusters.shared.ResourcePlan;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes the clusters for people.
final class ClusterText {

    private ClusterText() {}

    static String list(ClusterInfo.ClusterListing listing) {
        List<List<String>> rows = new ArrayList<>();
        for (ClusterInfo cluster : listing.clusters()) {
            ResourcePlan plan = cluster.plan();
            rows.add(
                    List.of(
                            cluster.name(),
                            cluster.state(),
                            Integer.toString(cluster.version()),
                            plan == null ? "(host)" : plan.name(),
                            Integer.toString(cluster.port()),
                            names(cluster, ClusterMemberInfo::isLeader),
                            names(cluster, _ -> true)));
        }
        var text =
                new StringBuilder(
                        new TextTable(
                                        "",
                                        List.of(
                                                "Cluster",
                                                "State",
                                                "Version",
                                                "Plan",
                                                "Port",
                                                "Leader",
                                                "Machines"),
                                        Set.of("Version", "Port"),
                                        rows)
                                .text());
        for (ClusterInfo cluster : listing.clusters()) {
            ClusterInfo.ClusterSourceInfo source = cluster.source();
            if (source != null) {
                text.append("%s follows %s.\n".formatted(cluster.name(), source(source)));
            }
        }
        for (ClusterInfo.KeptBackups kept : listing.destroyed()) {
            text.append(
                    "The backups of the destroyed cluster %s are kept in %s until %s.\n"
                            .formatted(kept.name(), kept.repository(), time(kept.until())));
        }
        return text.toString();
    }

    private static String names(ClusterInfo cluster, Predicate<ClusterMemberInfo> which) {
        return cluster.members().stream()
                .filter(which)
                .map(ClusterMemberInfo::name)
                .collect(Collectors.joining(", "));
    }

    private static String source(ClusterInfo.ClusterSourceInfo source) {
        Long lag = source.lagBytes();
        return "%s (%s, lag %s)"
                .formatted(
                        source.name(),
                        source.streaming() ? "streaming" : "not streaming",
                        lag == null ? "unknown" : ReadableUnits.bytes(lag));
    }

    private static String time(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String info(ClusterInfo cluster) {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("Cluster", cluster.name());
        lines.put("State", cluster.state());
        lines.put("Version", "PostgreSQL " + cluster.version());
        lines.put("Plan", plan(cluster));
        lines.put(
                "Port",
                cluster.port()
                        + (cluster.poolerPort() == null ? "" : ", pooled " + cluster.poolerPort()));
        ClusterInfo.ClusterSourceInfo source = cluster.source();
        if (source != null) {
            lines.put("Follows", source(source));
        }
        if (!cluster.followers().isEmpty()) {
            lines.put("Followers", String.join(", ", cluster.followers()));
        }
        String mode = cluster.mode();
        if (mode != null) {
            lines.put("Replication", mode);
            lines.put(
                    "Backups",
                    source == null ? backups(cluster.backups()) : "none while it is a follower");
        }
        List<ClusterInfo.ClusterDatabaseInfo> databases = cluster.databases();
        if (databases != null) {
            lines.put("Databases", databases(databases));
        }
        String problem = cluster.problem();
        if (problem != null) {
            lines.put("Problem", problem);
        }
        var text = new StringBuilder();
        lines.forEach((label, value) ->
                text.append(
                        "%-13s%s\n"
                                .formatted(
                                        label + ":", value.replace("\n", "\n" + " ".repeat(13)))));
        List<List<String>> rows = new ArrayList<>();
        for (ClusterMemberInfo member : cluster.members()) {
            Long lag = member.lagBytes();
            rows.add(
                    List.of(
                            member.name(),
                            Objects.requireNonNullElse(member.host(), ""),
                            role(member),
                            member.state(),
                            lag == null ? "" : ReadableUnits.bytes(lag)));
        }
        return text
                + new TextTable(
                                "",
                                List.of("Member", "Host", "Role", "State", "Lag"),
                                Set.of("Lag"),
                                rows)
                        .text();
    }

    /// Writes a role as `tamada list` does.
    private static String role(ClusterMemberInfo member) {
        return Pattern.compile("\\b[a-z]")
                .matcher(Objects.requireNonNullElse(member.role(), "").replace('_', ' '))
                .replaceAll(initial -> initial.group().toUpperCase(Locale.ROOT));
    }

    private static String plan(ClusterInfo cluster) {
        ResourcePlan plan = cluster.plan();
        if (plan == null) {
            return "none; this is the host cluster";
        }
        return "%s (%s of memory, CPU weight %d)%s"
                .formatted(
                        plan.name(),
                        ReadableUnits.bytes((long) plan.memoryMb() << 20),
                        plan.cpuWeight(),
                        cluster.limitsEnforced() || cluster.mode() == null
                                ? ""
                                : "; the limits are not enforced");
    }

    private static String backups(ClusterInfo.@Nullable ClusterBackupInfo backups) {
        if (backups == null) {
            return "none yet; a dedicated cluster sets them up by itself if the host has backups";
        }
        Instant latest = backups.latestAt();
        return "%d in %s%s"
                .formatted(
                        backups.count(),
                        backups.repository(),
                        latest == null ? "" : ", the latest at " + time(latest));
    }

    private static String databases(List<ClusterInfo.ClusterDatabaseInfo> databases) {
        if (databases.isEmpty()) {
            return "none that tamada db manages";
        }
        return databases.stream()
                .map(it ->
                        "%s (%s)%s"
                                .formatted(
                                        it.name(),
                                        ReadableUnits.bytes(it.sizeBytes()),
                                        it.applications().isEmpty()
                                                ? ""
                                                : ", attached to "
                                                        + String.join(", ", it.applications())))
                .collect(Collectors.joining("\n"));
    }
}
