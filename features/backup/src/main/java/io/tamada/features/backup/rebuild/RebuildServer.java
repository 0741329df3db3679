package io.tamada.features.backup.rebuild;

import io.tamada.command.ShellWord;
import io.tamada.config.Secret;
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
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

    /// They are passed as arguments, which override `ALTER SYSTEM`. With `hot_standby` off, the
    /// recovery does not stop where the original has raised a limit such as `max_connections`.
    /// Turning `track_commit_timestamp` off would delete the recorded timestamps.
    private static final List<String> PARAMETERS =
            List.of(
                    "hot_standby=off",
                    "max_prepared_transactions=1000",
                    "track_commit_timestamp=on",
                    "wal_level=replica",
                    "wal_log_hints=on",
                    "archive_mode=on",
                    "archive_command=",
                    "archive_cleanup_command=",
                    "recovery_end_command=",
                    "recovery_min_apply_delay=0",
                    "listen_addresses=",
                    "ssl=off",
                    "autovacuum=off",
                    "max_logical_replication_workers=0",
                    "synchronous_standby_names=",
                    "default_transaction_read_only=off",
                    "standard_conforming_strings=on",
                    "logging_collector=off",
                    "log_destination=stderr",
                    "log_line_prefix=",
                    "log_error_verbosity=default",
                    "log_min_messages=warning",
                    "log_min_error_statement=panic",
                    "log_checkpoints=off",
                    "log_statement=none",
                    "log_min_duration_statement=-1",
                    "lc_messages=C",
                    "timezone=UTC");

    private static final Pattern ARCHIVE_PARAMETER =
            Pattern.compile("(?i)\\s*archive_(mode|command|library)\\b");
    private static final Pattern RECOVERY_PARAMETER =
            Pattern.compile("(?i)\\s*(restore_command|recovery_target|# Recovery settings gen)");

    private final RebuildSource source;
    private final Path postgres;
    private final Path log;
    private final Path data;
    private final Path workDirectory;

    /// @param log the file that receives the output of the server.
    public RebuildServer(RebuildSource source, Path binDirectory, Path log) {
        this.source = source;
        this.postgres = binDirectory.resolve("postgres");
        this.log = log;
        this.data = source.data();
        this.workDirectory = source.pgBackRest().workDirectory();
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
        source.giveToOwner(Files.writeString(workDirectory.resolve("server.conf"), ""));
        source.giveToOwner(
                Files.writeString(workDirectory.resolve("hba.conf"), "local all all reject\n"));
        removeFromAlterSystem(ARCHIVE_PARAMETER);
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
        removeFromAlterSystem(RECOVERY_PARAMETER);
        resetMainConfiguration();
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
        List<String> line = new ArrayList<>(command(List.of(), parameters));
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

    private List<String> command(List<String> mode, List<String> more) {
        List<String> line =
                new ArrayList<>(
                        ShortCommand.as(
                                source.owner(),
                                "setpriv",
                                "--pdeathsig",
                                "QUIT",
                                postgres.toString()));
        line.addAll(mode);
        line.addAll(List.of("-D", data.toString()));
        line.add("--config_file=" + workDirectory.resolve("server.conf"));
        line.add("--hba_file=" + workDirectory.resolve("hba.conf"));
        line.add("--ident_file=" + workDirectory.resolve("server.conf"));
        line.add("--unix_socket_directories=\"" + workDirectory.resolve("lock") + "\"");
        Stream.concat(PARAMETERS.stream(), more.stream()).forEach(it -> line.add("--" + it));
        return line;
    }

    /// Returns the statements that create a role if it is missing, and set its password.
    public static List<String> provideRole(String name, String attribute, Secret password) {
        String role = '"' + name.replace("\"", "\"\"") + '"';
        String create =
                "BEGIN IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = '%s') THEN CREATE ROLE %s; END IF; END"
                        .formatted(name.replace("'", "''"), role);
        return List.of(
                "DO '%s'".formatted(create.replace("'", "''")),
                "ALTER ROLE %s LOGIN %s PASSWORD '%s'"
                        .formatted(role, attribute, SqlSession.scramVerifier(password.reveal())));
    }

    /// Runs statements in single-user mode, which needs neither the name nor the password of the
    /// original's superuser.
    ///
    /// @param statements one line each.
    public void execute(List<String> statements) throws BackupException {
        List<String> line = command(List.of("--single"), List.of("exit_on_error=on"));
        line.add("postgres");
        try {
            var _ = ShortCommand.run(line, String.join("\n", statements) + "\n");
        } catch (IOException failure) {
            String reason = String.valueOf(failure.getMessage());
            throw new BackupException(
                    "The roles cannot be set up in the restored cluster: "
                            + reason.replace(String.join(" ", line) + ": ", ""));
        }
    }

    private void removeFromAlterSystem(Pattern parameter) throws IOException {
        Path file = data.resolve("postgresql.auto.conf");
        // Every byte is a character in this encoding, so the other lines stay unchanged.
        List<String> kept =
                Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> !parameter.matcher(line).lookingAt())
                        .toList();
        write(file, kept);
    }

    /// The file that the original's agent has generated names its synchronous standbys. A server
    /// whose configuration was outside its data directory has no file in the backup.
    private void resetMainConfiguration() throws IOException {
        Path main = data.resolve("postgresql.conf");
        if (Files.exists(data.resolve("postgresql.base.conf"))) {
            write(main, List.of("include 'postgresql.base.conf'"));
        } else if (Files.notExists(main)) {
            write(main, List.of());
        }
    }

    private void write(Path file, List<String> lines) throws IOException {
        Files.write(
                file,
                lines,
                StandardCharsets.ISO_8859_1,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC,
                LinkOption.NOFOLLOW_LINKS);
        source.giveToOwner(file);
    }
}
