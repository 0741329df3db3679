package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import io.tamada.command.ReadableUnits;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestorePlanner.RestoreChoice;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.diverged.DivergedRestore;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.recovery.RecoveryEngine;
import io.tamada.features.backup.recovery.RecoveryPurpose;
import io.tamada.features.backup.recovery.RecoveryResult;
import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.recovery.RecoverySite;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.scratch.DiskSpaceWatch;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.features.backup.scratch.ScratchState;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One run of `tamada restore --to-dir`, in a directory that has been claimed. If it fails or is
/// interrupted, it stops the server and deletes the files. The server of an earlier run stays as it
/// is until the new target is known to be reachable.
final class TemporaryRestore {

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(5);

    private final OperatorCommand command;
    private final String program;
    private final RestoreTarget target;
    private final @Nullable Integer timeline;
    private final ScratchDirectory directory;
    private final RecoveryChoices choices;
    private final boolean wantsReadOnly;
    private final Instant requestedAt = Instant.now();

    /// Whether the directory has a server that a failure must leave running.
    private boolean isIntact;

    /// @param program see [LocalNode#program].
    TemporaryRestore(
            OperatorCommand command,
            String program,
            RestoreTargetOptions options,
            ScratchDirectory directory,
            boolean readOnly)
            throws CommandException {
        this.command = command;
        this.program = program;
        this.target = options.target();
        this.timeline = options.timeline();
        this.choices = options.recovery().choices();
        this.directory = directory;
        this.wantsReadOnly = readOnly;
    }

    /// @param moves whether the directory has the server of an earlier run.
    /// @param diverged replaces the target of the options; null for an ordinary restore.
    void run(LocalNode node, boolean moves, @Nullable DivergedRestore diverged)
            throws CommandException, BackupException, IOException {
        isIntact = moves;
        Thread worker = Thread.currentThread();
        CountDownLatch ended = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(worker, ended)));
        try (FileChannel marker = directory.openMarker()) {
            if (marker.tryLock() == null) {
                isIntact = true;
                throw new CommandException(
                        1, "Another tamada restore is using " + directory.root() + ".");
            }
            restore(node, diverged);
        } catch (InterruptedException _) {
            throw new CommandException(1, "The restore was interrupted.");
        } finally {
            try {
                if (!isIntact) {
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

    private void restore(LocalNode node, @Nullable DivergedRestore diverged)
            throws CommandException, BackupException, IOException, InterruptedException {
        InstanceSettings member = node.member();
        PgBackRest pgBackRest = directory.pgBackRest(node.repository());
        WalMarker marker =
                target instanceof RestoreTarget.AtBackup
                        ? null
                        : node.writeMarker("tamada restore", command::print);
        Catalog catalog = node.readCatalog(pgBackRest, marker);
        if (marker != null && !catalog.archive().contains(marker.segment())) {
            command.warn("The primary's latest WAL has not reached the repository.");
            marker = null;
        }
        RestoreChoice choice =
                diverged == null ? choose(node, catalog, marker) : diverged.plan(catalog);
        RestorePlan plan =
                RestorePlanner.startingFrom(choice, choices.baseBackup())
                        .orElseThrow(CommandException::usage);
        boolean isPaused = isIntact && directory.isInRecovery();
        var site =
                RecoverySite.nextTo(
                        member,
                        wantsReadOnly || isPaused
                                ? RecoveryPurpose.READ_ONLY
                                : RecoveryPurpose.WRITABLE,
                        pgBackRest,
                        plan.catalog().postgresMajor(),
                        directory.tablespaces(),
                        directory.log(),
                        BackupSettings.of(node.cluster().config()).processes());
        ScratchState earlier = directory.state();
        if (isIntact && !isPaused) {
            requireUnchanged(new RecoveryServer(site, plan.catalog().postgresMajor()), earlier);
        }
        BackupEntry replayed = isPaused && earlier != null ? earlier.continuedBy(plan) : null;
        long missingBytes = isIntact ? 0 : plan.backup().databaseBytes();
        command.print(announcement(plan, replayed != null, isPaused));
        isIntact = false;
        directory.recordState(null);
        Files.deleteIfExists(directory.log());
        Thread progress =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> showProgress(plan.backup().databaseBytes()));
        try (var recovery =
                new RecoveryEngine(
                        site,
                        plan,
                        Map.of(),
                        choices.settings(),
                        line -> command.print(line + "\n"))) {
            RecoveryResult result =
                    DiskSpaceWatch.run(
                            directory.root(), missingBytes, () -> recovery.run(replayed));
            if (diverged != null) {
                command.print(diverged.verify(result) + "\n");
                for (String omission : diverged.contents().omissions()) {
                    command.warn(omission);
                }
            }
            Instant commit =
                    result.lastCommit() == null && replayed != null && earlier != null
                            ? earlier.lastCommit()
                            : result.lastCommit();
            directory.recordState(
                    new ScratchState(
                            plan.catalog().systemId(),
                            result.backup().label(),
                            result.position().toString(),
                            result.timeline(),
                            commit,
                            nextTransaction(recovery.server())));
            if (!directory.isInRecovery()) {
                // A promoted server no longer needs the secrets of the repository.
                DurableFiles.deleteTree(directory.workDirectory());
            }
            command.print(
                    new TemporaryServerText(recovery.server(), directory, commit, diverged != null)
                            .format(program, node.repositoryNumber(), member, node.leader()));
            recovery.detach();
            isIntact = true;
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The temporary server cannot be queried: " + failure.getMessage());
        } finally {
            progress.interrupt();
        }
    }

    private String announcement(RestorePlan plan, boolean continues, boolean isPaused) {
        if (continues) {
            return "Moving the temporary server forward. Only WAL is replayed.\n";
        }
        String restoring =
                "Restoring the backup %s (%s) into %s.\n"
                        .formatted(
                                plan.backup().label(),
                                ReadableUnits.bytes(plan.backup().databaseBytes()),
                                directory.root());
        return !isIntact
                ? restoring
                : (isPaused
                                ? "The target does not follow the present state of the temporary server"
                                : "The temporary server was started without --read-only")
                        + ", so it is restored again. Unchanged files are reused.\n"
                        + restoring;
    }

    /// Another restore would discard what the user has written to the server.
    private void requireUnchanged(RecoveryServer server, @Nullable ScratchState state)
            throws CommandException {
        boolean isUnchanged;
        try {
            isUnchanged =
                    state != null
                            && server.chooseDatabase() == null
                            && nextTransaction(server) == state.nextTransaction();
        } catch (SqlFailure _) {
            isUnchanged = false;
        }
        if (!isUnchanged) {
            throw CommandException.usage(
                    "--to-dir: found %s, whose temporary server may have your changes, expected a running server that has not been written to. Use --remove first."
                            .formatted(directory.root()));
        }
    }

    private static long nextTransaction(RecoveryServer server) throws SqlFailure {
        try (SqlSession session = server.connect()) {
            return session.row("SELECT pg_snapshot_xmax(pg_current_snapshot())::text").number(1);
        }
    }

    private RestoreChoice choose(LocalNode node, Catalog catalog, @Nullable WalMarker marker) {
        RestoreTarget wanted = target;
        // The clock of the primary may be behind the clock from which "now" was taken.
        if (marker != null
                && target instanceof RestoreTarget.AtTime(Instant time)
                && time.isAfter(marker.time())
                && !time.isAfter(requestedAt)) {
            wanted = new RestoreTarget.AtTime(marker.time());
        }
        int current = marker == null ? catalog.newestTimeline() : marker.segment().timeline();
        return RestorePlanner.plan(
                node.repositoryNumber(), catalog, wanted, current, timeline, marker);
    }

    private void showProgress(long totalBytes) {
        try {
            // The recovery reports its own progress once the server has a log.
            for (Thread.sleep(PROGRESS_INTERVAL);
                    Files.notExists(directory.log());
                    Thread.sleep(PROGRESS_INTERVAL)) {
                command.print(
                        "Restored up to %s of %s.\n"
                                .formatted(
                                        ReadableUnits.bytes(DurableFiles.size(directory.root())),
                                        ReadableUnits.bytes(totalBytes)));
            }
        } catch (InterruptedException | IOException _) {
            // The restore has ended.
        }
    }
}
