package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.SkippedTimelines;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores a backup into a [RestoreDirectory], recovers it to the target, promotes it to the
/// claimed timeline, and shuts it down.
///
/// The server of the copy is isolated. It has only a private socket, archives nothing, and runs no
/// subscription or extension. Its WAL stays marked as ready, and is archived after the copy has
/// become the cluster's primary.
final class CopyRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(CopyRecovery.class);

    /// The cluster's primary is using the same disk, so the recovery leaves this much of it free.
    static final long RESERVED_BYTES = 256L << 20;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration SQL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration QUIT_TIMEOUT = Duration.ofSeconds(5);
    private static final String PORT = "5432";

    /// The path of a socket has at most 107 bytes, including the name of its file.
    private static final int MAX_SOCKET_DIRECTORY_BYTES = 85;

    private static final Pattern RECOVERY_SETTING =
            Pattern.compile("(restore_command|recovery_target\\w*) *=.*");
    private static final Pattern ERROR = Pattern.compile(".*(ERROR|FATAL|PANIC): +");

    private final InstanceSettings member;
    private final ClusterConfig config;
    private final RestoreDirectory directory;
    private final PgBackRest pgBackRest;
    private final Path copy;
    private final Path files;

    /// @param pgBackRest is configured for the copy. Its work directory receives the server's
    ///     configuration and log.
    CopyRecovery(
            InstanceSettings member,
            ClusterConfig config,
            RestoreDirectory directory,
            PgBackRest pgBackRest) {
        this.member = member;
        this.config = config;
        this.directory = directory;
        this.pgBackRest = pgBackRest;
        this.copy = directory.copy();
        this.files = pgBackRest.workDirectory();
    }

    RestoreSite.RecoveredCopy run(
            RestorePlan plan, Timeline timeline, Catalog catalog, int processes)
            throws BackupException, IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("restore", "--process-max=" + processes));
        arguments.add("--tablespace-map-all=" + directory.root().resolve("pgsql_tmp.tablespaces"));
        arguments.addAll(plan.options());
        var _ = pgBackRest.withLowPriority().run(PgBackRest.LONG_TIMEOUT, arguments);
        keepOnlyRecoverySettings();
        reserveTimeline(new Timeline(plan.timeline()), timeline, catalog);
        boolean fits =
                files.toString().getBytes(StandardCharsets.UTF_8).length
                        <= MAX_SOCKET_DIRECTORY_BYTES;
        Path sockets = fits ? files : Files.createTempDirectory("tamada-restore");
        try {
            recover(plan, sockets);
        } finally {
            if (!fits) {
                DurableFiles.deleteTree(sockets);
            }
        }
        Path history = copy.resolve("pg_wal").resolve(Ancestry.fileName(timeline.id()));
        if (Files.exists(history)
                && DurableFiles.replace(
                        history, Ancestry.withoutUnreachedTimelines(Files.readString(history)))) {
            LOG.info("Removed the timelines that began after the target from {}", history);
        }
        if (!DurableFiles.isEmptyOrAbsent(copy.resolve("pg_tblspc"))) {
            throw new BackupException(
                    "The cluster had tablespaces at the target, so it cannot be restored in place. Use tamada setup --restore-from.");
        }
        if (new ControlFile(member.withDataDirectory(copy)).read()
                        instanceof ControlFile.Parsed(ControlData control, _, _)
                && control.state() == ControlState.SHUT_DOWN
                && control.timeline().equals(timeline)) {
            return new RestoreSite.RecoveredCopy(timeline, control.checkpoint());
        }
        throw new BackupException(
                "The copy was not shut down cleanly on timeline %s. See %s."
                        .formatted(timeline, log()));
    }

    /// Removes the backup's `ALTER SYSTEM` settings, which would override the isolation.
    private void keepOnlyRecoverySettings() throws IOException {
        Path file = copy.resolve("postgresql.auto.conf");
        List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        Files.write(
                file,
                lines.stream().filter(RECOVERY_SETTING.asMatchPredicate()).toList(),
                StandardCharsets.ISO_8859_1);
    }

    /// Makes PostgreSQL choose the claimed timeline. A standby that is on an earlier timeline needs
    /// the history files that this member has, and a backup contains none of them.
    private void reserveTimeline(Timeline from, Timeline claimed, Catalog catalog)
            throws IOException {
        Path wal = copy.resolve("pg_wal");
        Files.createDirectories(wal.resolve("archive_status"));
        for (int id = 2; id < claimed.id(); id++) {
            String text =
                    DurableFiles.readOrNull(
                            member.dataDirectory()
                                    .resolve("pg_wal")
                                    .resolve(Ancestry.fileName(id)));
            if (text != null) {
                DurableFiles.replace(wal.resolve(Ancestry.fileName(id)), text);
            }
        }
        SkippedTimelines.skip(copy, from, claimed);
        for (int id : catalog.histories().keySet()) {
            // A placeholder must never replace a real history file in the archive.
            DurableFiles.remove(
                    wal.resolve("archive_status").resolve(Ancestry.fileName(id) + ".ready"));
        }
    }

    private void recover(RestorePlan plan, Path sockets)
            throws BackupException, IOException, InterruptedException {
        DurableFiles.replace(files.resolve("pg_hba.conf"), "local all all trust\n");
        DurableFiles.replace(files.resolve("pg_ident.conf"), "");
        DurableFiles.replace(files.resolve("postgresql.conf"), "");
        // The server gets SIGQUIT if the agent dies.
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "setpriv",
                                "--pdeathsig",
                                "QUIT",
                                member.binary("postgres").toString(),
                                "-D",
                                copy.toString()));
        parameters(plan, sockets).forEach((name, value) -> command.add("--" + name + "=" + value));
        Map<String, String> environment = CleanEnvironment.forServer();
        PgBackRest.removeOverrides(environment);
        Tool server = Tool.start(command, environment, copy, log());
        try {
            awaitPromotion(server);
            resetRoles(sockets);
            var _ = PosixKill.signal(server.pid(), PosixKill.SIGINT);
            var _ = server.await(PgBackRest.LONG_TIMEOUT);
        } finally {
            try {
                if (!server.await(Duration.ZERO)) {
                    var _ = PosixKill.signal(server.pid(), PosixKill.SIGQUIT);
                    var _ = server.await(QUIT_TIMEOUT);
                }
            } finally {
                server.kill();
            }
        }
    }

    private Map<String, String> parameters(RestorePlan plan, Path sockets) {
        // The copy records these values in its WAL, and the standbys have to match them.
        ServerParameters cluster = ServerParameters.of(member, config.postgres(), Map.of());
        Map<String, String> values = new TreeMap<>(cluster.controlled());
        values.put("config_file", files.resolve("postgresql.conf").toString());
        values.put("cluster_name", member.scope() + " restore");
        values.put("listen_addresses", "");
        values.put("port", PORT);
        values.put("unix_socket_directories", '"' + sockets.toString().replace("\"", "\"\"") + '"');
        // A hot standby would pause its recovery if the primary had higher limits at some time.
        values.put("hot_standby", "off");
        values.put("recovery_target_timeline", Integer.toString(plan.timeline()));
        values.put("archive_mode", "on");
        values.put("autovacuum", "off");
        values.put("max_logical_replication_workers", "0");
        // A rewound standby replays the WAL from the last checkpoint before the target.
        values.put("wal_keep_size", "512MB");
        values.put(
                "password_encryption",
                cluster.all().getOrDefault("password_encryption", "scram-sha-256"));
        return values;
    }

    private void awaitPromotion(Tool server)
            throws BackupException, IOException, InterruptedException {
        while (!server.await(POLL_INTERVAL)) {
            PostmasterPid file = PostmasterPid.read(copy);
            if (file != null && file.status() == PostmasterPid.PostmasterStatus.READY) {
                return;
            } else if (Files.getFileStore(copy).getUsableSpace() < RESERVED_BYTES) {
                throw new BackupException(
                        "The recovery was stopped, because the disk of %s is almost full."
                                .formatted(member.dataDirectory()));
            }
        }
        String errors =
                Tool.lines(log(), 0).stream()
                        .filter(ERROR.asPredicate())
                        .map(line -> ERROR.matcher(line).replaceFirst(""))
                        .distinct()
                        .collect(Collectors.joining("; "));
        throw new BackupException(
                "The recovery has not reached the target. See %s. %s"
                        .formatted(log(), pgBackRest.summarize(errors)));
    }

    /// Gives the agents' roles their present passwords, which may have changed since the target.
    private void resetRoles(Path sockets) throws BackupException {
        InstanceSettings.DatabaseRoles roles = member.roles();
        try (SqlSession session =
                SqlSession.overSocket(
                        sockets,
                        PORT,
                        member.localAccess().database(),
                        roles.superuser().name(),
                        SQL_TIMEOUT)) {
            session.provideRole(roles.superuser(), "SUPERUSER");
            session.provideRole(roles.replication(), "REPLICATION");
            InstanceSettings.DatabaseRole rewind = roles.forRewind();
            if (!rewind.name().equals(roles.superuser().name())) {
                session.provideRole(rewind, "LOGIN");
                session.allowRewind(rewind);
            }
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The roles of the agents cannot be set up in the copy: "
                            + failure.getMessage());
        }
    }

    private Path log() {
        return files.resolve("postgres.log");
    }
}
