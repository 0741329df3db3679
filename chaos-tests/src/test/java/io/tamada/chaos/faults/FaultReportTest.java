package io.tamada.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultReportTest {

    @Test
    void thePageListsExactlyTheDefinedScenarios() throws IOException {
        String page = Files.readString(Results.PAGE);
        assertThat(FaultReport.updated(page, List.of()))
                .as(
                        "docs/internals/fault-injection.md, section Results; to update it, run a scenario with -Dtamada.faults.write=true")
                .isEqualTo(page);
    }

    @Test
    void theReadmeQuotesTheResults() throws IOException {
        List<String[]> rows =
                Files.readAllLines(Results.PAGE).stream()
                        .filter(line -> line.matches("\\|[^|]+\\|[^|]+\\| \\d{4}-.*"))
                        .map(line -> line.split(" *\\| *", -1))
                        .filter(cells -> !cells[1].contains("fast"))
                        .toList();
        List<String[]> synchronous =
                rows.stream().filter(cells -> cells[1].matches("(sync|quorum)-.*")).toList();
        String readme =
                Files.readString(Results.PAGE.resolveSibling("../../README.md"))
                        .replaceAll("\\s+", " ");

        assertThat(readme)
                .contains(
                        "In %s of faults on real clusters".formatted(runs(rows)),
                        "lost in the %s that use".formatted(runs(synchronous)));
        assertThat(rows).allMatch(cells -> cells[5].equals("0"), "no failed run");
        assertThat(synchronous).allMatch(cells -> cells[9].equals("0"), "no lost row");
        assertThat(rows)
                .as("the exception that the README names")
                .filteredOn(cells -> !cells[6].equals("0 ms"))
                .allMatch(
                        cells -> cells[1].equals("node-freeze") && cells[6].matches("\\d\\d? ms"));
    }

    private static String runs(List<String[]> rows) {
        int runs = rows.stream().mapToInt(cells -> Integer.parseInt(cells[4])).sum();
        return "%d runs of %d variants".formatted(runs, rows.size());
    }

    @Test
    void aRunUpdatesOnlyItsOwnRows() throws IOException {
        String page = Files.readString(Results.PAGE);
        String updated = FaultReport.updated(page, List.of(result(7), result(9, "too late")));
        assertThat(updated)
                .containsPattern("\\| agent-kill \\| plain \\| [0-9-]+ \\| 2 \\| 1 \\| 9 ms \\|")
                .doesNotContain("too late");
        assertThat(otherRows(updated)).isNotEmpty().isEqualTo(otherRows(page));
    }

    @Test
    void theReportOfARunSaysWhatFailed() {
        assertThat(FaultReport.ofRun(List.of(result(7), result(9, "two |\nlines"))))
                .startsWith("2 repeats, 1 failed")
                .contains("agent-kill, plain, repeat 3: FAILED (seed 42): two lines; load 1");
    }

    @Test
    void namesOfRowsAreUnique() {
        assertThat(Rows.all().stream().map(Row::name)).doesNotHaveDuplicates();
    }

    private static List<String> otherRows(String page) {
        return page.lines()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| agent-kill | plain"))
                .toList();
    }

    private static RepeatResult result(long overlap, String... errors) {
        Judgement judgement = new Judgement(overlap, 2, 3, 4, 5, 6, 7, 8, 9, List.of(errors));
        return new RepeatResult("agent-kill", "plain", 3, 42, judgement, "changed", "load 1");
    }
}
