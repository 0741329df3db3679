package io.tamada.postgres.offline;

import io.tamada.core.text.Quoting;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ParameterFiles;
import io.tamada.postgres.config.ReplicationOrigins;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs PostgreSQL on a copy of another cluster's data directory, before an agent adopts it. The
/// server accepts no connections, starts no subscription, and archives nothing. It does not read
/// the copied `postgresql.conf`, which names the files of another server.
///
/// @param workDirectory an existing directory for the server's temporary configuration.
/// @param owner null if the current user owns the data.
public record OfflineServer(
        Path binDirectory, Path data, Path workDirectory, @Nullable UnixUser owner) {

    /// They are passed as arguments, which override `ALTER SYSTEM`. With `hot_standby` off, the
    /// recovery does not stop where the original has raised a limit such as `max_connections`.
    /// Turning `track_commit_timestamp` off would delete the recorded timestamps. The limits of the
    /// WAL must be at least two segments, and a segment has up to 1 GB.
    private static final List<String> PARAMETERS =
            List.of(
                    "hot_standby=off",
                    "max_prepared_transactions=1000",
                    "track_commit_timestamp=on",
                    "min_wal_size=2GB",
                    "max_wal_size=2GB",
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
    private static final String RECOVERY_PARAMETER =
            "(?i)\\s*(restore_command|recovery_target|# Recovery settings gen)";

    private static final Duration RECOVERY_TIMEOUT = Duration.ofDays(7);

    /// Writes the temporary configuration, and keeps the copy from using the original's archive.
    public void prepare() throws IOException {
        write(workDirectory.resolve("server.conf"), List.of());
        write(workDirectory.resolve("hba.conf"), List.of("local all all reject"));
        removeFromAlterSystem(ARCHIVE_PARAMETER);
        removeLines(data.resolve("postgresql.base.conf"), ARCHIVE_PARAMETER);
    }

    /// Returns a command line that runs the server in single-user mode, at most until the calling
    /// thread ends.
    private List<String> singleUserCommand() throws IOException {
        List<String> line =
                new ArrayList<>(
                        ShortCommand.as(
                                owner,
                                "setpriv",
                                "--pdeathsig",
                                "QUIT",
                                binDirectory.resolve("postgres").toString()));
        line.addAll(List.of("--single", "-D", data.toString()));
        line.add("--config_file=" + workDirectory.resolve("server.conf"));
        line.add("--hba_file=" + workDirectory.resolve("hba.conf"));
        line.add("--ident_file=" + workDirectory.resolve("server.conf"));
        line.add("--unix_socket_directories=\"" + workDirectory.resolve("lock") + "\"");
        PARAMETERS.forEach(it -> line.add("--" + it));
        ReplicationOrigins origins = ReplicationOrigins.of(data);
        line.add("--" + origins.parameter() + "=" + origins.limitForRecovery());
        line.addAll(List.of("--exit_on_error=on", "postgres"));
        return line;
    }

    /// Replays the WAL that a base backup contains, and leaves a cleanly stopped primary.
    public void recoverBaseBackup(Path log) throws IOException, InterruptedException {
        Tool server =
                Tool.start(singleUserCommand(), CleanEnvironment.forTool(), workDirectory, log);
        try {
            if (!server.await(RECOVERY_TIMEOUT) || !server.result().succeeded()) {
                throw new IOException("The copy cannot be recovered: " + Tool.lastLines(log, 0));
            }
        } finally {
            server.kill();
        }
    }

    /// Returns the statements that create a role if it is missing, and set its password.
    public static List<String> provideRole(String name, String attribute, String password) {
        String role = SqlSession.identifier(name);
        String create =
                "BEGIN IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = %s) THEN CREATE ROLE %s; END IF; END"
                        .formatted(Quoting.standardString(name), role);
        return List.of(
                "DO " + Quoting.standardString(create),
                "ALTER ROLE %s LOGIN %s PASSWORD '%s'"
                        .formatted(role, attribute, SqlSession.scramVerifier(password)));
    }

    /// Runs statements in single-user mode, which needs neither the name nor the password of the
    /// original's superuser.
    ///
    /// @param statements one line each.
    public void execute(List<String> statements) throws IOException {
        List<String> line = singleUserCommand();
        try {
            var _ = ShortCommand.run(line, String.join("\n", statements) + "\n");
        } catch (IOException failure) {
            throw new IOException(
                    String.valueOf(failure.getMessage()).replace(String.join(" ", line) + ": ", ""),
                    failure);
        }
    }

    /// Removes the settings of the original's archive and of a finished recovery, and replaces the
    /// given ones.
    ///
    /// @param values the new value of each parameter, or null for PostgreSQL's default.
    public void replaceSettings(Map<String, @Nullable String> values) throws IOException {
        var removed = new StringBuilder(ARCHIVE_PARAMETER + "|" + RECOVERY_PARAMETER);
        values.keySet()
                .forEach(name ->
                        removed.append("|\\s*").append(Pattern.quote(name)).append("[\\s=']"));
        Pattern parameter = Pattern.compile(removed.toString());
        removeFromAlterSystem(parameter);
        Path base = data.resolve("postgresql.base.conf");
        Path file = Files.exists(base) ? base : data.resolve("postgresql.conf");
        removeLines(file, parameter);
        List<String> lines = new ArrayList<>(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        values.forEach((name, value) -> {
            if (value != null) {
                lines.add(
                        new String(
                                ParameterFiles.line(name, value).getBytes(StandardCharsets.UTF_8),
                                StandardCharsets.ISO_8859_1));
            }
        });
        write(file, lines);
    }

    public void removeFromAlterSystem(Pattern parameter) throws IOException {
        removeLines(data.resolve("postgresql.auto.conf"), parameter);
    }

    private void removeLines(Path file, Pattern parameter) throws IOException {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            // Every byte is a character in this encoding, so the other lines stay unchanged.
            write(
                    file,
                    Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                            .filter(line -> !parameter.matcher(line).lookingAt())
                            .toList());
        }
    }

    /// The file that the original's agent has generated names its synchronous standbys. A server
    /// whose configuration was outside its data directory has no file in the backup.
    public void resetMainConfiguration() throws IOException {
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
        if (owner != null) {
            Files.setAttribute(file, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
        }
    }
}
