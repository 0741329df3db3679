package io.tamada.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs the example application, and compares the commits in its log with the database.
final class ApplicationWriter {

    private static final int COMMITS_AFTER_A_FAULT = 50;

    /// @param uptime the machine's monotonic clock, in seconds.
    private record LoggedCommit(String id, double uptime) {}

    private final TestNamespace namespace;

    ApplicationWriter(TestNamespace namespace) throws IOException {
        this.namespace = namespace;
        namespace.apply(
                Files.readString(ToolRun.ROOT.resolve("charts/examples/writer.yaml"))
                        .replaceFirst("image: .*", "image: " + TestNamespace.IMAGE));
        awaitCommitsAfter(0);
    }

    private List<LoggedCommit> commits() {
        return namespace
                .kubectl("logs writer")
                .lines()
                .filter(line -> line.startsWith("committed "))
                .map(line -> line.split(" ", -1))
                .map(words -> new LoggedCommit(words[1], Double.parseDouble(words[3])))
                .toList();
    }

    private void awaitCommitsAfter(int count) {
        TestNamespace.eventually(
                () -> assertThat(commits().size()).isGreaterThan(count + COMMITS_AFTER_A_FAULT));
    }

    void awaitMoreCommits() {
        awaitCommitsAfter(commits().size());
    }

    /// Checks that the fault loses no acknowledged row, and prints the longest time between
    /// commits.
    void survives(String what, int pods, Runnable fault) {
        int first = commits().size();
        fault.run();
        namespace.awaitHealthy("db", pods);
        awaitMoreCommits();
        List<LoggedCommit> all = commits();
        double longest =
                IntStream.range(first, all.size())
                        .mapToDouble(i -> all.get(i).uptime() - all.get(i - 1).uptime())
                        .max()
                        .orElseThrow();
        Set<String> stored =
                namespace
                        .sql("db", "SELECT id FROM ticks")
                        .succeeded()
                        .lines()
                        .collect(Collectors.toSet());
        assertThat(all.stream().filter(commit -> !stored.contains(commit.id())))
                .as("rows lost by: %s", what)
                .isEmpty();
        System.out.printf(
                Locale.ROOT,
                "kubernetes: %s: interrupted for %.2f s, all %d rows present%n",
                what,
                longest,
                all.size());
    }
}
