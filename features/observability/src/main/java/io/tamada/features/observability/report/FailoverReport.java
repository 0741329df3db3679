package io.tamada.features.observability.report;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.text.Quoting;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats the last failover as a Markdown report.
final class FailoverReport {

    private static final Map<String, String> PHASES =
            Map.of(
                    "detect",
                            "the lease of the former leader expires, measured from its last renewal",
                    "race",
                            "the standbys compare their WAL positions, and one acquires the leader lock",
                    "promote", "PostgreSQL on the new leader is promoted",
                    "open", "the first write can be acknowledged");

    private FailoverReport() {}

    /// Returns null if no failover is recorded.
    static @Nullable String of(String scope, EventLog log) {
        ClusterEvent failover = log.newest(EventKind.FAILOVER);
        if (failover == null) {
            return null;
        }
        StringBuilder text =
                new StringBuilder(
                        "# Failover of %s at %s\n\n%s.\n"
                                .formatted(
                                        escaped(scope),
                                        failover.time(),
                                        escaped(failover.message())));
        if (!failover.phases().isEmpty()) {
            text.append("\n## How long it took\n\n| phase | ms | what happens |\n|---|--:|---|\n");
            failover.phases()
                    .forEach((phase, millis) ->
                            text.append(
                                    "| %s | %d | %s |\n"
                                            .formatted(
                                                    phase,
                                                    millis,
                                                    PHASES.getOrDefault(phase, ""))));
            text.append(
                    "| total | %d | |\n"
                            .formatted(
                                    failover.phases().values().stream()
                                            .mapToLong(Long::longValue)
                                            .sum()));
        }
        List<ClusterEvent> before =
                log.events().stream().filter(event -> event.seq() < failover.seq()).toList();
        list(
                text,
                "Events before the failover",
                before.subList(Math.max(0, before.size() - 5), before.size()));
        list(
                text,
                "Events after the failover",
                log.after(failover.seq()).stream()
                        .filter(event -> event.episode() == failover.episode())
                        .toList());
        text.append("\n## Current state\n\n");
        log.told()
                .members()
                .forEach((name, health) ->
                        text.append(
                                "- %s: %s%s\n"
                                        .formatted(
                                                escaped(name),
                                                health.name().toLowerCase(Locale.ROOT),
                                                name.equals(log.told().leader())
                                                                && !log.told().leaderless()
                                                        ? ", leader"
                                                        : "")));
        return text.toString();
    }

    private static void list(StringBuilder text, String heading, List<ClusterEvent> events) {
        text.append("\n## ").append(heading).append("\n\n");
        events.forEach(event ->
                text.append("- %s %s\n".formatted(event.time(), escaped(event.message()))));
    }

    private static String escaped(String text) {
        return Quoting.printable(text).replaceAll("[\\\\`*_<>\\[|&]", "\\\\$0");
    }
}
