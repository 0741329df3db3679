package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.TestBinaries;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// Formats the results of one run, and updates the section of docs/internals/fault-injection.md
/// that shows the last run of each scenario and variant.
final class FaultReport {

    static final String SECTION = "## Results\n\n";

    private static final String HEAD =
            """
            | scenario | variant | last run | repeats | failed | overlap (max) | outage (median, max) | leader changes | lost rows (max) | after thaw (max) | new clients (max wait, max outage) |
            |---|---|---|--:|--:|--:|--:|--:|--:|--:|--:|
            """;

    private static final Duration ONE_COMMAND = Duration.ofSeconds(10);

    private FaultReport() {}

    static String ofRun(List<RepeatResult> results) {
        List<RepeatResult> failed = results.stream().filter(each -> !each.passed()).toList();
        return "%d repeats, %d failed%n%n%s%n%n%s%s"
                .formatted(
                        results.size(),
                        failed.size(),
                        machine(),
                        HEAD,
                        String.join("", lines(results).values())
                                + failed.stream()
                                        .map(each -> "%n%s%n".formatted(each))
                                        .collect(Collectors.joining()));
    }

    /// Returns the page with new results for the scenarios that were run. The others keep theirs.
    static String updated(String page, List<RepeatResult> results) {
        int begin = page.indexOf(SECTION) + SECTION.length();
        int end = page.indexOf("\n## ", begin);
        String before = page.substring(begin, end);
        Map<String, String> lines = new LinkedHashMap<>();
        before.lines()
                .filter(line -> line.startsWith("| "))
                .forEach(line -> lines.put(key(line), line + "\n"));
        lines.putAll(lines(results));
        StringBuilder text = new StringBuilder();
        text.append(results.isEmpty() ? before.lines().findFirst().orElse("") : machine());
        text.append("\n\n").append(HEAD);
        for (Row row : Rows.all()) {
            for (Row.Variant variant : row.variants()) {
                text.append(lines.getOrDefault(key(row.name(), variant.name()), ""));
            }
        }
        text.append("\n### Scenarios\n\n");
        for (Row row : Rows.all()) {
            if (row.name().endsWith(FastFailoverRows.SUFFIX)) {
                continue;
            }
            String busy = row.clients() == Row.Clients.BUSY ? " (busy clients)" : "";
            text.append("- `%s`%s: %s%n".formatted(row.name(), busy, row.meaning()));
        }
        return page.substring(0, begin) + text + page.substring(end);
    }

    private static String key(String row, String variant) {
        return "| %s | %s |".formatted(row, variant);
    }

    private static String key(String line) {
        String[] cells = line.split("\\|", 4);
        return key(cells[1].strip(), cells[2].strip());
    }

    private static String machine() {
        return "Measured on %d processors with %s, %s and Linux %s."
                .formatted(
                        Runtime.getRuntime().availableProcessors(),
                        version(TestBinaries.POSTGRES + "/postgres", "--version"),
                        version("/usr/bin/etcd", "--version").replace(" Version:", ""),
                        version("uname", "-r"));
    }

    private static String version(String... line) {
        return Launched.run(Launched.As.CALLER, Path.of("/"), ONE_COMMAND, List.of(line))
                .lines()
                .findFirst()
                .orElse("")
                .strip();
    }

    /// Returns a table row for each scenario and variant that was run, keyed by its first two
    /// cells.
    private static Map<String, String> lines(List<RepeatResult> results) {
        Map<String, List<RepeatResult>> repeats =
                results.stream()
                        .collect(
                                Collectors.groupingBy(
                                        each -> key(each.row(), each.variant()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        Map<String, String> lines = new LinkedHashMap<>();
        repeats.forEach((key, all) -> lines.put(key, key + cells(all)));
        return lines;
    }

    private static String cells(List<RepeatResult> all) {
        return " %s | %d | %d | %s | %s | %d | %d | %s | %s |%n"
                .formatted(
                        LocalDate.now(ZoneOffset.UTC),
                        all.size(),
                        all.stream().filter(each -> !each.passed()).count(),
                        milliseconds(worst(all, each -> each.judgement().overlap())),
                        seconds(median(all), worst(all, each -> each.judgement().outage())),
                        all.stream().filter(each -> each.leader().equals("changed")).count(),
                        worst(all, each -> each.judgement().lost()),
                        milliseconds(worst(all, each -> each.judgement().afterThaw())),
                        seconds(
                                worst(all, each -> each.judgement().longestWait()),
                                worst(all, each -> each.judgement().longestShutOut())));
    }

    private static String milliseconds(long time) {
        return time < 0 ? "" : time + " ms";
    }

    private static String seconds(long one, long other) {
        return other < 0 ? "" : "%.1f s, %.1f s".formatted(one / 1000.0, other / 1000.0);
    }

    private static long worst(List<RepeatResult> all, ToLongFunction<RepeatResult> what) {
        return all.stream().mapToLong(what).max().orElse(0);
    }

    private static long median(List<RepeatResult> all) {
        long[] sorted =
                all.stream().mapToLong(each -> each.judgement().outage()).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
