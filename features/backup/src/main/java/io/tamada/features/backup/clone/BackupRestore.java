package io.tamada.features.backup.clone;

import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.clone.CloneRules.UseBackup;
import io.tamada.features.backup.clone.CloneRules.UseBaseBackup;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.copy.CloneFacts;
import io.tamada.postgres.copy.CloneLinks;
import io.tamada.postgres.copy.CloneRepository.ArchiveEnd;
import io.tamada.postgres.copy.CloneRepository.ChosenBackup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Restores one backup and the WAL after it into this member's data directory with pgBackRest.
record BackupRestore(
        RepositoryConfig config,
        OwnedRepository source,
        PgBackRest pgBackRest,
        UseBackup chosen,
        Set<String> tablespaces,
        boolean hasChecksums)
        implements ChosenBackup {

    private static final Duration SEGMENT_TIMEOUT = Duration.ofSeconds(60);

    /// A line of `pgbackrest info --set`, which has no JSON form in all supported versions.
    private static final Pattern TABLESPACE = Pattern.compile("(?m)^ +.* \\((\\d+)\\) => /");

    /// A tablespace that the list has missed is mapped here. The restore then fails instead of
    /// overwriting the original location.
    private static final String NOWHERE = "/dev/null";

    static BackupRestore of(
            RepositoryConfig config,
            OwnedRepository source,
            PgBackRest pgBackRest,
            UseBackup chosen)
            throws BackupException, InterruptedException {

        String info =
                pgBackRest.run(
                        PgBackRest.SHORT_TIMEOUT, "info", "--set=" + chosen.backup().label());
        return new BackupRestore(
                config,
                source,
                pgBackRest,
                chosen,
                TABLESPACE
                        .matcher(info)
                        .results()
                        .map(it -> it.group(1))
                        .collect(Collectors.toSet()),
                hasChecksums(pgBackRest, chosen.backup().label()));
    }

    /// pgBackRest verifies pages if the server has data checksums. `pgbackrest info` does not show
    /// that option.
    private static boolean hasChecksums(PgBackRest pgBackRest, String label)
            throws BackupException, InterruptedException {
        return pgBackRest.run(
                PgBackRest.SHORT_TIMEOUT,
                List.of("repo-get", "backup/" + pgBackRest.config().stanza() + "/backup.info"),
                file -> {
                    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
                        return lines.filter(it -> it.startsWith(label + "="))
                                .anyMatch(it -> it.contains("\"option-checksum-page\":true"));
                    }
                });
    }

    @Override
    public String label() {
        return chosen.backup().label();
    }

    @Override
    public String firstSegment() {
        return chosen.backup().firstSegment().toString();
    }

    @Override
    public ArchiveEnd archiveEnd() {
        return archiveEnd(chosen.end());
    }

    private static ArchiveEnd archiveEnd(WalSegment segment) {
        return new ArchiveEnd(new Timeline(segment.timeline()), segment.start());
    }

    /// The HA loop cancels a clone after the whole timeout, and would then try the same again.
    @Override
    public Duration stallTimeout() {
        return config.clusterConfig().rejoin().progressTimeout().dividedBy(2);
    }

    @Override
    public Tool restore(CloneLinks links, boolean isDelta, Map<String, String> variables, Path log)
            throws IOException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "restore",
                                "--set=" + label(),
                                "--type=standby",
                                "--target-timeline=current",
                                "--process-max=" + config.settings().processes(),
                                "--tablespace-map-all=" + NOWHERE));
        links.tablespaces()
                .forEach((oid, path) -> arguments.add("--tablespace-map=" + oid + "=" + path));
        if (links.wal() != null) {
            arguments.add("--link-map=pg_wal=" + links.wal());
        }
        if (isDelta) {
            arguments.add("--delta");
        }
        return pgBackRest.withVariables(variables).start(arguments, log);
    }

    @Override
    public String describe(Tool.ToolResult failure) {
        return "pgbackrest restore has failed with exit code %d: %s"
                .formatted(failure.exitCode(), pgBackRest.summarize(failure.lastLines()));
    }

    @Override
    @SuppressWarnings("RefactorSwitch")
    public ArchiveEnd fetchWal(CloneFacts facts, Path directory)
            throws IOException, InterruptedException {
        try {
            switch (CloneRules.verify(chosen.backup(), facts, source.catalog())) {
                case UseBaseBackup(String reason) -> throw new IOException(reason);
                case UseBackup(_, WalSegment end, _) -> {
                    fetch(CloneRules.ancestry(facts.upstream()), end, directory);
                    // A new owner would have stored its own WAL under the same names.
                    source.requireOwner();
                    return archiveEnd(end);
                }
            }
        } catch (BackupException failure) {
            throw new IOException(failure.reason(), failure);
        }
    }

    private void fetch(Ancestry ancestry, WalSegment end, Path directory)
            throws IOException, InterruptedException {
        var next = new AtomicLong(chosen.backup().firstSegment().number());
        Callable<Boolean> worker =
                () -> {
                    try {
                        for (long number = next.getAndIncrement();
                                number < end.number();
                                number = next.getAndIncrement()) {
                            fetch(ancestry.segment(number, end.size()).toString(), directory);
                        }
                        return true;
                    } finally {
                        // After a failure, the other workers stop too.
                        next.set(end.number());
                    }
                };
        // A request mostly waits for the repository.
        int workers = 2 * config.settings().processes();
        try (ExecutorService threads = Executors.newFixedThreadPool(workers)) {
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(workers, worker))) {
                var _ = result.get();
            }
        } catch (ExecutionException failure) {
            throw new IOException(
                    failure.getCause() instanceof BackupException cause
                            ? cause.reason()
                            : String.valueOf(failure.getCause()),
                    failure);
        }
    }

    private void fetch(String name, Path directory)
            throws BackupException, IOException, InterruptedException {
        var _ =
                pgBackRest.run(
                        SEGMENT_TIMEOUT,
                        "archive-get",
                        "--no-archive-async",
                        name,
                        directory.resolve(name).toString());
        Files.writeString(directory.resolve("archive_status").resolve(name + ".done"), "");
    }
}
