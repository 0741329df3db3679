package io.tamada.features.backup.rebuild;

import io.tamada.command.ShellWord;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.offline.OfflineServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Recovers a restored backup, and leaves it as a cleanly stopped primary that an agent can adopt.
///
/// The server accepts no connections, and does not read the restored `postgresql.conf`, which names
/// the files of another machine. It keeps the history file and the WAL of its new timeline until an
/// agent archives them.
public final class RebuildServer {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

    private static final Pattern RECOVERY_PARAMETER =
            Pattern.compile("(?i)\\s*(restore_command|recovery_target|# Recovery settings gen)");

    private final RebuildSource source;
    private final OfflineServer offline;
    private final Path log;
    private final Path data;
    private final Path workDirectory;

    /// @param log the file that receives the output of the server.
    public RebuildServer(RebuildSource source, Path binDirectory, Path log) {
        this.source = source;
        this.log = log;
        this.data = source.data();
        this.workDirectory = source.pgBackRest().workDirectory();
        this.offline = new OfflineServer(binDirectory, data, workDirectory, source.owner());
    }

    /// Replays the archive up to the target, promotes the server and stops it.
    ///
    /// @param progress receives a sentence from time to time.
    /// @throws BackupException if the recovery has ended before it should have.
    public RebuildLog recover(
            Catalog catalog,
            RestorePlanner.RestoreChoice.Reachable choice,
            Consumer<String> progress)
            throws BackupException, IOException, InterruptedException {
        offline.prepare();
        Lsn end =
                RecoveryWindow.rangesAlong(catalog, choice.plan().timeline()).stream()
                        .filter(range -> range.backups().contains(choice.backup()))
                        .map(RecoveryWindow.RecoveryRange::endLsn)
                        .findFirst()
                        .orElse(choice.backup().lastSegment().end());
        RestoreTarget target = choice.plan().target();
        RebuildLog result = run(List.of(), catalog.segmentSize(), progress);
        if (result.missedTarget() && result.hasReached(end)) {
            // PostgreSQL recognizes a target only by a later record, which an idle cluster lacks.
            List<String> noTarget = List.of("recovery_target_time=", "recovery_target_lsn=");
            result = run(noTarget, catalog.segmentSize(), progress).after(result);
            if (result.firstAbsent().isAfter(end)) {
                throw new BackupException(
                        "The archive has grown during the recovery, so the original cluster is still running, and the target may have been passed. Run the command again.");
            }
        }
        boolean mustReachEnd = target instanceof RestoreTarget.Latest || result.missedTarget();
        if (result.newTimeline() == 0 || (mustReachEnd && !result.hasReached(end))) {
            throw failure(result, end);
        }
        Path history = data.resolve("pg_wal").resolve(Ancestry.fileName(result.newTimeline()));
        if (DurableFiles.replace(
                history, Ancestry.withoutUnreachedTimelines(Files.readString(history)))) {
            source.giveToOwner(history);
        }
        offline.removeFromAlterSystem(RECOVERY_PARAMETER);
        offline.resetMainConfiguration();
        return result;
    }

    private BackupException failure(RebuildLog result, Lsn end) {
        List<String> lines = new ArrayList<>();
        lines.add("The recovery has ended before its target, so the node was not set up.");
        result.problems().forEach(it -> lines.add("  " + source.pgBackRest().summarize(it)));
        if (!result.lastRestored().isEmpty()) {
            lines.add(
                    "The last segment that was read is %s, and the archive reaches to %s."
                            .formatted(result.lastRestored(), end));
        }
        Instant commit = result.lastCommit();
        if (commit != null) {
            lines.add(
                    "The last commit that was replayed is from %s."
                            .formatted(RestoreTargets.shown(commit)));
        }
        lines.add(
                "Correct the problem and run the command again. If the archive is damaged, choose a target before the damage with --at. Full log: "
                        + log);
        return new BackupException(String.join("\n", lines));
    }

    private RebuildLog run(List<String> parameters, long segmentSize, Consumer<String> progress)
            throws BackupException, IOException, InterruptedException {
        List<String> line = new ArrayList<>(offline.command(List.of(), parameters));
        line.add("--restore_command=" + restoreCommand());
        Map<String, String> environment = CleanEnvironment.forTool();
        PgBackRest.removeOverrides(environment);
        Tool server = Tool.start(line, environment, workDirectory, log);
        try {
            long reportedNanos = System.nanoTime();
            while (!server.await(POLL_INTERVAL)) {
                PostmasterPid state = PostmasterPid.read(data);
                if (state != null && state.status() == PostmasterPid.PostmasterStatus.READY) {
                    var _ = PosixKill.signal(server.pid(), PosixKill.SIGINT);
                    boolean _ = server.await(PgBackRest.LONG_TIMEOUT);
                } else if (System.nanoTime() - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
                    reportedNanos = System.nanoTime();
                    String segment = read(segmentSize).lastRestored();
                    if (!segment.isEmpty()) {
                        progress.accept("Replaying the segment " + segment);
                    }
                }
            }
        } finally {
            server.kill();
        }
        RebuildLog result = read(segmentSize);
        if (result.newTimeline() != 0 && !server.result().succeeded()) {
            throw new BackupException("PostgreSQL has failed after the recovery. See " + log + ".");
        }
        return result;
    }

    private RebuildLog read(long segmentSize) throws IOException {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return RebuildLog.parse(lines, segmentSize);
        }
    }

    /// PostgreSQL takes every exit code up to 125 for the end of the archive. A repository that is
    /// unreachable or damaged must abort the recovery instead.
    private String restoreCommand() {
        String pgBackRest =
                source.pgBackRest().commandPrefix().stream()
                        .map(word -> ShellWord.of(word).replace("%", "%%"))
                        .collect(Collectors.joining(" "));
        return pgBackRest
                + " --log-level-console=off --log-level-stderr=error archive-get %f \"%p\""
                + " || { [ $? = 1 ] || exit 200; echo '"
                + RebuildLog.ABSENT
                + "%f' >&2; exit 1; }";
    }

    /// See [OfflineServer#execute].
    public void execute(List<String> statements) throws BackupException {
        try {
            offline.execute(statements);
        } catch (IOException failure) {
            throw new BackupException(
                    "The roles cannot be set up in the restored cluster: " + failure.getMessage());
        }
    }
}
