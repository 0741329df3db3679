package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ExitCodes;
import io.tamada.command.OperatorCommand;
import io.tamada.command.ReadableUnits;
import io.tamada.command.ShellWord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.Upstream;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.scratch.ArchivedMarker;
import io.tamada.features.backup.scratch.DiskSpaceWatch;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.features.backup.scratch.ScratchServer;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One run of `tamada restore --to-dir`, in a directory that has been claimed. If it fails or is
/// interrupted, it stops the server and deletes the files.
final class TemporaryRestore {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    private final OperatorCommand command;
    private final RestoreTarget target;
    private final @Nullable Integer timeline;
    private final ScratchDirectory directory;
    private final Instant requestedAt = Instant.now();

    TemporaryRestore(
            OperatorCommand command,
            RestoreTarget target,
            @Nullable Integer timeline,
            ScratchDirectory directory) {
        this.command = command;
        this.target = target;
        this.timeline = timeline;
        this.directory = directory;
    }

    void run(InstanceSettings member, ClusterView cluster)
            throws CommandException, BackupException, IOException {
        Thread worker = Thread.currentThread();
        CountDownLatch ended = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(worker, ended)));
        boolean isRunning = false;
        try {
            command.print(instructions(restore(member, cluster), member, cluster));
            isRunning = true;
        } catch (InterruptedException _) {
            throw new CommandException(1, "The restore was interrupted.");
        } finally {
            try {
                if (!isRunning) {
                    directory.remove();
                }
            } finally {
                ended.countDown();
            }
        }
    }

    /// The server has a session of its own, so it does not receive the signal of Ctrl-C.
    private static void interrupt(Thread worker, CountDownLatch ended) {
        if (ended.getCount() > 0) {
            worker.interrupt();
            try {
                boolean _ = ended.await(CLEANUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private ScratchServer restore(InstanceSettings member, ClusterView cluster)
            throws CommandException, BackupException, IOException, InterruptedException {
        PgBackRest pgBackRest =
                ScratchServer.pgBackRest(
                        directory,
                        PgBackRestProgram.find(),
                        MemberConfigFile.parse(
                                Files.readString(MemberConfigFile.of(member)),
                                member.scope(),
                                member.dataDirectory()));
        WalMarker marker =
                target instanceof RestoreTarget.AtBackup ? null : writeMarker(member, cluster);
        Catalog catalog = new CatalogReader(pgBackRest).read();
        if (marker != null && !catalog.archive().contains(marker.segment())) {
            command.warn("The primary's latest WAL has not reached the repository.");
            marker = null;
        }
        RestorePlanner.RestoreChoice.Reachable choice = choose(catalog, marker);
        long bytes = choice.backup().databaseBytes();
        command.print(
                "Restoring the backup %s (%s) into %s.\n"
                        .formatted(
                                choice.backup().label(),
                                ReadableUnits.bytes(bytes),
                                directory.root()));
        ScratchServer server = new ScratchServer(directory, member, false);
        int processes = BackupSettings.of(cluster.config()).processes();
        Thread progress = Thread.ofPlatform().daemon().start(() -> showProgress(bytes));
        try {
            return DiskSpaceWatch.run(
                    directory.root(),
                    bytes,
                    () -> {
                        server.restore(pgBackRest, catalog, choice.plan(), processes);
                        return server;
                    });
        } finally {
            progress.interrupt();
        }
    }

    private RestorePlanner.RestoreChoice.Reachable choose(
            Catalog catalog, @Nullable WalMarker marker) throws CommandException {
        RestoreTarget wanted = target;
        // The clock of the primary may be behind the clock from which "now" was taken.
        if (marker != null
                && target instanceof RestoreTarget.AtTime(Instant time)
                && time.isAfter(marker.time())
                && !time.isAfter(requestedAt)) {
            wanted = new RestoreTarget.AtTime(marker.time());
        }
        int current = marker == null ? catalog.newestTimeline() : marker.segment().timeline();
        return switch (RestorePlanner.plan(catalog, wanted, current, timeline, marker)) {
            case RestorePlanner.RestoreChoice.Reachable reachable -> reachable;
            case RestorePlanner.RestoreChoice.Unreachable(String reason) ->
                    throw new CommandException(ExitCodes.BAD_CONFIGURATION, reason);
        };
    }

    /// Returns null if no primary is reachable, or if it does not archive the marker.
    private @Nullable WalMarker writeMarker(InstanceSettings member, ClusterView cluster)
            throws InterruptedException {
        Sessions sessions = new Sessions(member);
        InstanceSettings.DatabaseRole role = member.roles().superuser();
        Upstream leader = leader(cluster);
        Member leaderMember = cluster.leaderMember();
        boolean isLocal = leaderMember != null && leaderMember.name().equals(member.memberName());
        String problem;
        try (SqlSession primary =
                leader == null || isLocal
                        ? SqlSession.local(sessions, role, RESPONSE_TIMEOUT)
                        : SqlSession.remote(sessions, leader, role, RESPONSE_TIMEOUT)) {
            if ("f".equals(primary.value("SELECT pg_catalog.pg_is_in_recovery()"))) {
                command.print("Waiting for the primary to archive its latest WAL.\n");
                return ArchivedMarker.write(primary, "tamada restore", ARCHIVE_TIMEOUT);
            }
            problem = "No primary was found.";
        } catch (SqlFailure failure) {
            problem = "No primary is reachable: " + failure.getMessage();
        } catch (BackupException failure) {
            problem = failure.reason();
        }
        command.warn("Only the WAL that is already archived can be restored. " + problem);
        return null;
    }

    private static @Nullable Upstream leader(ClusterView cluster) {
        Member leader = cluster.leaderMember();
        return leader == null ? null : Upstream.ofConnUrl(leader.connUrl());
    }

    private void showProgress(long totalBytes) {
        try {
            while (true) {
                Thread.sleep(PROGRESS_INTERVAL);
                command.print(
                        Files.exists(directory.log())
                                ? "Replaying WAL: "
                                        + Tool.lines(directory.log(), 0).getLast()
                                        + "\n"
                                : "Restored up to %s of %s.\n"
                                        .formatted(
                                                ReadableUnits.bytes(
                                                        DurableFiles.size(directory.root())),
                                                ReadableUnits.bytes(totalBytes)));
            }
        } catch (InterruptedException | IOException _) {
            // The restore has ended.
        }
    }

    private String instructions(ScratchServer server, InstanceSettings member, ClusterView cluster)
            throws BackupException, InterruptedException {
        Instant commit = server.lastReplayedCommit();
        String role = member.roles().superuser().name();
        String url =
                "postgresql://%s@/%s?host=%s&port=%d"
                        .formatted(
                                encoded(role),
                                encoded(server.database()),
                                encoded(server.host()).replace("%2F", "/"),
                                ScratchServer.PORT);
        Upstream primary = leader(cluster);
        return """
        The temporary server is running. Only root and %s can connect to it.
        Last replayed commit: %s
        URL: %s

        To connect:
          psql %s
        To copy a table back to the primary:
          pg_dump -h %s -p %d -U %s -t TABLE DATABASE |
            psql -h %s -p %d -U %s -1 -v ON_ERROR_STOP=1 -f - DATABASE
        To stop the server and delete its files:
          tamada restore --to-dir %s --remove
        """
                .formatted(
                        System.getProperty("user.name"),
                        commit == null
                                ? "none since the backup began"
                                : RestoreTargets.shown(commit),
                        url,
                        ShellWord.of(url),
                        ShellWord.of(server.host()),
                        ScratchServer.PORT,
                        ShellWord.of(role),
                        primary == null ? "PRIMARY" : ShellWord.of(primary.host()),
                        primary == null ? member.listen().port() : primary.port(),
                        ShellWord.of(role),
                        ShellWord.of(directory.root()));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
