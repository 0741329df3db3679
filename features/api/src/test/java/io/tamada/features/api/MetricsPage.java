package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates `docs/reference/metrics.md`. The page has one section for each module that exports
/// metrics, and a test passes a sample scrape of that module to [#check]. To update the page, run:
///
///     ./tamada test MetricsPageTest PoolerMetricsPageTest OperationsMetricsPageTest \
///         BackupMetricsPageTest -Dtamada.metrics.write=true
public final class MetricsPage {

    private static final String WRITE = "tamada.metrics.write";

    private static final String INTRODUCTION =
            """
            # Metrics

            This page lists every metric that an agent exports at `GET /metrics`, in the text format of Prometheus.
            [Monitoring](../how-to/monitoring.md) explains how to scrape the metrics and which of them are worth an alert.

            Every series has the labels `scope` (the name of the cluster) and `name` (the name of the member that exports it). The
            tables list only the additional labels.

            This page is generated from sample scrapes by the test class `MetricsPage`. Do not edit it by hand.
            """;

    private static final String TABLE_HEADER =
            "| metric | type | labels | description |\n|---|---|---|---|\n";

    private record PageSection(String module, String heading, String introduction) {}

    private static final List<PageSection> SECTIONS =
            List.of(
                    new PageSection(
                            "rest",
                            "Agent and PostgreSQL",
                            """
                            Patroni's metrics keep their names, so existing dashboards and alerts continue to work. `patroni_cluster_leader`,
                            `patroni_patroni_version` and `patroni_master` are additional names that some dashboards query.

                            A series is absent when its subject does not exist. For example, the metrics of the guard and the watchdog are absent
                            while these are turned off. Only the leader exports the `postgresql_` metrics, with one series for each standby (`node`).

                            `tamada_replication_lag_seconds` has the stages `write`, `flush` and `replay`. It is 0 for an idle standby that has
                            confirmed all WAL, and absent while a standby is behind and PostgreSQL has no measurement.
                            """),
                    new PageSection(
                            "features/observability",
                            "Cluster, events and webhooks",
                            """
                            Counters are exported with the value 0 before their first increment, so that `increase()` sees that increment.
                            `tamada_events_total` appears once the agent has read the [events](events.md) from etcd. It describes the whole
                            cluster, so aggregate it with `max`, not with `sum`. The same applies to `patroni_failover_count`.

                            For an [email destination](../how-to/monitoring.md#send-events-by-webhook-or-email), the label `webhook` is `email:NAME`.
                            """),
                    new PageSection(
                            "features/health",
                            "Health checks",
                            """
                            The [health checks](../how-to/health-checks.md) query PostgreSQL and the managed etcd every five minutes. Only the primary exports the
                            ages, the horizon and the metrics of databases, and only the leader exports the lag, with one series for each standby (`node`).
                            `in_service` is `false` for a standby with both of the tags `nofailover` and `noloadbalance`.

                            The `etcd_` metrics exist only on a node that runs a member of the managed etcd. Scrape an external etcd directly.
                            """),
                    new PageSection(
                            "features/pooler",
                            "Connection pooling",
                            """
                            These metrics exist only while [pooling](../how-to/pooling.md) is on. The label `pooler` is `read-write` or `read-only`.
                            The statistics of PgBouncer can be up to ten seconds old.
                            """),
                    new PageSection(
                            "features/operations",
                            "Durable operations",
                            """
                            These metrics describe [durable operations](../how-to/maintenance.md#durable-operations).
                            """),
                    new PageSection(
                            "features/maintenance",
                            "Package updates",
                            """
                            Every member checks its own server for [replaced binaries](../how-to/maintenance.md#after-a-package-update) every ten seconds.
                            """),
                    new PageSection(
                            "features/regions",
                            "Second region",
                            """
                            Only the leader of a cluster that is linked with [another region](../how-to/second-region.md) exports these metrics.
                            """),
                    new PageSection(
                            "features/backup",
                            "Backups",
                            """
                            Every member exports `tamada_backup_configured`. Only the leader exports the other metrics, and only if the cluster has
                            a [backup repository](../how-to/backups.md). A series is absent while its subject does not exist, for example before the
                            first test restore. Times are in seconds since 1970.

                            The leader reads the repository every five minutes, and the result of the last test restore every minute. While the repository
                            is unreadable, the metrics of the backups and of the window keep the values of the last successful read, also after a
                            failover, and `tamada_backup_recoverable` is 0.
                            """));

    private static final Pattern COMMENT = Pattern.compile("# (HELP|TYPE) (\\w+) ?(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:\\\\.|[^\"\\\\])*+\"");

    private static final class MetricFamily {
        String type = "";
        String help = "";
        final Set<String> labels = new TreeSet<>();
    }

    private MetricsPage() {}

    /// Checks that the module's section of the page describes this scrape, and that the scrape has
    /// every metric that the module's sources name.
    public static void check(String module, String scrape) throws IOException {
        assertThat(SECTIONS).extracting(PageSection::module).contains(module);
        SortedMap<String, MetricFamily> families = parse(scrape);
        Set<String> missing = new TreeSet<>(MetricSources.names(module));
        // The code appends these suffixes to the name that stands in the source.
        missing.removeIf(name ->
                Stream.of("", "_total", "_seconds", "_bytes", "_ready")
                        .anyMatch(suffix -> families.containsKey(name + suffix)));
        assertThat(missing).as("metrics that the sample scrape of %s lacks", module).isEmpty();

        Path page = ReferencePages.root().resolve("docs/reference/metrics.md");
        String current = Files.exists(page) ? Files.readString(page) : "";
        StringBuilder wanted = new StringBuilder(INTRODUCTION);
        for (PageSection section : SECTIONS) {
            wanted.append("\n## ").append(section.heading()).append("\n\n");
            wanted.append(section.introduction()).append('\n').append(TABLE_HEADER);
            wanted.append(
                    section.module().equals(module) ? rows(families) : rowsOn(current, section));
        }
        ReferencePages.check(page, wanted.toString(), WRITE);
    }

    /// Checks that no module exports metrics without having a section on the page.
    public static void checkModules() throws IOException {
        assertThat(MetricSources.modules())
                .as("the modules that define metrics; each needs a section in MetricsPage")
                .containsExactlyInAnyOrderElementsOf(
                        SECTIONS.stream().map(PageSection::module).toList());
        String page = Files.readString(ReferencePages.root().resolve("docs/reference/metrics.md"));
        if (!Boolean.getBoolean(WRITE)) {
            assertThat(SECTIONS)
                    .allSatisfy(section -> assertThat(rowsOn(page, section)).isNotEmpty());
        }
    }

    private static SortedMap<String, MetricFamily> parse(String scrape) {
        SortedMap<String, MetricFamily> families = new TreeMap<>();
        MetricFamily family = new MetricFamily();
        for (String line : scrape.lines().toList()) {
            Matcher comment = COMMENT.matcher(line);
            if (!comment.matches()) {
                family.labels.addAll(
                        LABEL.matcher(line).results().map(label -> label.group(1)).toList());
                family.labels.removeAll(Set.of("scope", "name"));
                continue;
            }
            family = families.computeIfAbsent(comment.group(2), _ -> new MetricFamily());
            if (comment.group(1).equals("HELP")) {
                family.help = comment.group(3);
            } else {
                family.type = comment.group(3);
            }
        }
        return families;
    }

    private static String rows(Map<String, MetricFamily> families) {
        StringBuilder rows = new StringBuilder();
        families.forEach((name, family) -> {
            assertThat(family.help).as("the help of %s", name).matches("[^|]+\\.");
            String labels =
                    family.labels.stream()
                            .map(label -> "`" + label + "`")
                            .collect(Collectors.joining(", "));
            rows.append(
                    "| `%s` | %s | %s | %s |\n".formatted(name, family.type, labels, family.help));
        });
        return rows.toString();
    }

    /// Returns the rows that the page has in a section. The test of that module checks them.
    private static String rowsOn(String page, PageSection section) {
        return page.lines()
                .dropWhile(line -> !line.equals("## " + section.heading()))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }
}
