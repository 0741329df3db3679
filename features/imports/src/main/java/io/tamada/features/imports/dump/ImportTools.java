package io.tamada.features.imports.dump;

import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the programs of an import, and watches them.
///
/// @param programs gives the path of one of PostgreSQL's programs.
/// @param work the private directory of the import.
public record ImportTools(Function<String, Path> programs, Path work, ToolWatch watch) {

    /// A fast disk can lose its reserve within a fraction of a second.
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(25);

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    /// With these lines, the programs report a table.
    private static final Pattern TABLE =
            Pattern.compile(
                    "pg_dump: dumping contents of table .*|pg_restore: processing data for table .*|COPY \\d+");

    /// Is called while a program runs, and stops the program by throwing.
    public interface ToolWatch {
        void poll(int tables) throws IOException, SqlFailure;
    }

    /// Adds a watch that is called less often, and may take longer.
    public ImportTools reportingTo(ToolWatch progress) {
        var next = new AtomicReference<>(Deadline.after(PROGRESS_INTERVAL));
        return new ImportTools(
                programs,
                work,
                tables -> {
                    watch.poll(tables);
                    if (Objects.requireNonNull(next.get()).hasPassed()) {
                        progress.poll(tables);
                        next.set(Deadline.after(PROGRESS_INTERVAL));
                    }
                });
    }

    /// The output of the latest program.
    public Path log() {
        return work.resolve("output.log");
    }

    /// Unlike the readers of [Files], this one replaces the bytes that are not UTF-8.
    static BufferedReader lines(Path file) throws IOException {
        return new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8));
    }

    /// Runs one of PostgreSQL's programs, and throws if it fails.
    public void require(String program, List<String> arguments)
            throws IOException, SqlFailure, InterruptedException {
        if (!run(programs.apply(program).toString(), arguments)) {
            throw new IOException(failureOf(program));
        }
    }

    /// The details and the context of an error are omitted, because they can quote a row.
    String failureOf(String program) throws IOException {
        try (BufferedReader output = lines(log())) {
            String errors =
                    output.lines()
                            .filter(line ->
                                    line.matches(
                                            "\\S+ (error|FATAL): .*|\\S+ detail: (Error message|server version).*"))
                            .limit(2)
                            .collect(Collectors.joining(" "));
            return "%s has failed: %s."
                    .formatted(program, errors.isEmpty() ? Tool.lastLines(log(), 0) : errors);
        }
    }

    /// Returns whether the program has succeeded.
    boolean run(String program, List<String> arguments)
            throws IOException, SqlFailure, InterruptedException {
        List<String> command = Stream.concat(Stream.of(program), arguments.stream()).toList();
        Tool tool = Tool.start(command, CleanEnvironment.forTool(), work, log());
        try (BufferedReader output = lines(log())) {
            int tables = 0;
            while (!tool.await(WATCH_INTERVAL)) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    tables += TABLE.matcher(line).matches() ? 1 : 0;
                }
                watch.poll(tables);
            }
            return tool.result().succeeded();
        } finally {
            tool.kill();
        }
    }
}
