package io.tamada.postgres.operation;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.DataDirectory.Backup;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.config.ServerDirectories;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.config.StartupMessages;
import io.tamada.postgres.files.ConfiguredSettings;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.RestoredBackup;
import io.tamada.postgres.files.SkippedTimelines;
import io.tamada.postgres.hooks.Scripts.CustomBootstrap;
import io.tamada.postgres.server.ApplyDelay;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.OrphanedProcesses;
import io.tamada.postgres.server.Postmaster;
import io.tamada.postgres.server.ServerMonitor;
import io.tamada.postgres.server.StaleLock;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the server, as a primary or as a standby, and waits until it answers.
public final class ServerStart {

    private static final Logger LOG = LoggerFactory.getLogger(ServerStart.class);

    private static final long WAIT_ROUND_MILLIS = 5;
    private static final Duration SEEN_AFTER = Duration.ofMillis(250);

    /// Names the files that the logging collector writes to.
    private static final String CURRENT_LOG_FILES = "current_logfiles";

    private static final String STDERR = "stderr ";

    private static final String BACKUP_SETTINGS = "backup-settings";

    /// PostgreSQL's own default for a recovery_target.
    private static final String PAUSED_AT_TARGET =
            "recovery has paused at its target (recovery_target_action): check the data, then"
                    + " run SELECT pg_wal_replay_resume() to promote the server";

    /// Errors that abort the recovery of valid data. A re-clone would fail in the same way, and so
    /// would that of the next standby.
    private static final List<String> NOT_THE_DATAS_FAULT =
            List.of(
                    "insufficient parameter settings",
                    "No space left on device",
                    "Disk quota exceeded",
                    "Permission denied",
                    "Read-only file system",
                    "Too many open files",
                    "Cannot allocate memory",
                    "command not found",
                    "could not restore file",
                    // A tablespace location; paths in the data directory have no leading slash.
                    "directory \"/");

    /// A clone from the repository replays WAL that a base backup of the leader would not need, so
    /// a re-clone can help whatever the error is.
    private static final String RESTORE_FAILS = "after a clone from the backup repository, ";

    private final InstanceParts instance;
    private final ServerRole part;
    private final @Nullable Upstream upstream;
    private long ownLogBytes;
    private @Nullable Path collectorsLog;
    private long collectorsLogBytes;

    public ServerStart(InstanceParts instance, ServerRole part, @Nullable Upstream upstream) {
        this.instance = instance;
        this.part = part;
        this.upstream = upstream;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        ServerMonitor monitor = instance.monitor();
        Postmaster running = monitor.postmaster();
        if (running == null) {
            // Someone else may just have started the server; its processes are then not orphans.
            running = monitor.findPostmaster();
        }
        if (running == null) {
            DataDirectory directory = instance.directory().refresh(Freshness.EXACT);
            if (!(directory instanceof DataDirectory.Ready)) {
                return new TaskResult.Failed(
                        "there is no usable data directory to start PostgreSQL in: "
                                + directory.description());
            }
            operation.progress("waiting for the processes of the previous server to exit");
            OrphanedProcesses.end(instance.processes(), operation::isCancelled);
            if (operation.isCancelled()) {
                return TaskResult.CANCELLED;
            }
            letTheEndBeSeen();
            StaleLock.forget(instance.settings().dataDirectory(), instance.processes());
            if (part == ServerRole.STANDBY) {
                UnarchivedWal.note(instance, operation);
            }
            operation.progress("starting");
            running = launch();
        } else {
            repoint(running);
        }
        monitor.pace().hurry();
        try {
            return awaitAnswer(operation, running);
        } finally {
            monitor.pace().relax();
        }
    }

    /// Someone may have stopped the server with pg_ctl, which polls the lock file ten times a
    /// second. If the next server had created the file by then, pg_ctl would wait until its
    /// timeout.
    private void letTheEndBeSeen() throws InterruptedException {
        Duration since = instance.monitor().sinceUnaskedExit();
        Path lock = instance.settings().dataDirectory().resolve("postmaster.pid");
        if (since != null && since.compareTo(SEEN_AFTER) < 0 && !Files.exists(lock)) {
            TimeUnit.NANOSECONDS.sleep(SEEN_AFTER.minus(since).toNanos());
        }
    }

    /// A standby that runs already is pointed at the upstream by reload.
    private void repoint(Postmaster running) throws IOException, InterruptedException {
        ServerStatus status = instance.monitor().status();
        if (part == ServerRole.STANDBY
                && upstream != null
                && status != null
                && status.inRecovery()) {
            instance.configuration().follow(upstream);
            if (instance.configuration().write(ServerRole.STANDBY).changed()) {
                running.signal(PosixKill.SIGHUP);
            }
        }
    }

    private @Nullable Postmaster launch() throws IOException, InterruptedException {
        boolean isBackup =
                instance.directory().latest() instanceof DataDirectory.Ready data
                        && data.backup() != Backup.NONE;
        if (part == ServerRole.PRIMARY) {
            instance.state().noFollower();
            takeUp(instance.directory().latest());
        } else {
            // A restored backup becomes an ordinary standby from here on.
            instance.state().recovered();
            instance.configuration().overrideInheritedDelay(isBackup && hasApplyDelay());
            if (isBackup) {
                instance.state().follower();
            }
        }
        instance.progressCounter().restart();
        instance.configuration().follow(part == ServerRole.STANDBY ? upstream : null);
        instance.configuration().abandonPromotion();
        instance.configuration().measureNodeAgain();
        ServerParameters parameters = instance.configuration().write(part).parameters();
        if (isBackup && part == ServerRole.STANDBY) {
            instance.configuration()
                    .restoresByFiles(
                            !new ConfiguredSettings(
                                            instance.settings(), instance.state(), BACKUP_SETTINGS)
                                    .of("restore_command")
                                    .isBlank());
        }
        instance.monitor().expect(instance.configuration().wanted());
        setSignals();
        Path data = instance.settings().dataDirectory();
        StaleLock.forgetSockets(
                instance.settings(),
                ServerDirectories.make(data, parameters.all()),
                instance.processes());
        Path log = instance.state().serverLog();
        notePreviousOutput(log);
        Process process =
                Postmaster.spawn(
                        instance.settings(),
                        log,
                        arguments(parameters),
                        StaleLock.pretendAncestor(data, instance.processes()));
        LOG.info(
                "Started PostgreSQL as {}, pid {}",
                part == ServerRole.PRIMARY ? "a primary" : "a standby",
                process.pid());
        return instance.monitor().adopt(process.pid());
    }

    /// Whether the configuration files that came with a backup set an apply delay.
    private boolean hasApplyDelay() throws InterruptedException {
        try {
            return ApplyDelay.of(
                            new ConfiguredSettings(
                                    instance.settings(), instance.state(), BACKUP_SETTINGS))
                    .isPositive();
        } catch (IOException unreadable) {
            // The files may include others that exist only on the source of the backup.
            return true;
        }
    }

    /// A manually restored backup recovers with the settings in its own files. A backup that the
    /// bootstrap has restored uses the bootstrap settings.
    private void takeUp(DataDirectory directory) throws IOException, InterruptedException {
        if (instance.state().isBootstrapPending()
                || !(directory instanceof DataDirectory.Ready data)) {
            return;
        }
        switch (data.backup()) {
            case NONE, PLAIN -> {
                instance.configuration().recoverBy(null);
                instance.state().recovered();
            }
            case FROM_ARCHIVE, TO_TARGET -> {
                ConfiguredSettings configured =
                        new ConfiguredSettings(
                                instance.settings(), instance.state(), BACKUP_SETTINGS);
                instance.configuration()
                        .recoverBy(new RestoredBackup(instance.settings(), configured).settings());
                instance.state().restored();
            }
        }
    }

    private void setSignals() throws IOException {
        Path data = instance.settings().dataDirectory();
        instance.state().beforeStart(data, part == ServerRole.STANDBY);
        // A promotion that was asked for in the former run must not happen in this one.
        DurableFiles.remove(data.resolve("promote"));
        SkippedTimelines.forgetUnused(data);
        if (part == ServerRole.PRIMARY && instance.state().isRestored()) {
            recover(data);
            return;
        }
        DurableFiles.remove(data.resolve("recovery.signal"));
        Path standby = data.resolve("standby.signal");
        switch (part) {
            case PRIMARY -> DurableFiles.remove(standby);
            case STANDBY -> {
                if (!Files.exists(standby)) {
                    DurableFiles.replace(standby, "");
                }
            }
        }
    }

    /// A standby in recovery would wait for its upstream for ever; this one is to become a primary.
    private void recover(Path data) throws IOException {
        CustomBootstrap custom = instance.scripts().get().bootstrap();
        if (custom == null
                || !instance.state().isBootstrapPending()
                || !custom.keepRecovery()
                || !custom.recoveryConf().isEmpty()) {
            DurableFiles.remove(data.resolve("standby.signal"));
            DurableFiles.replace(data.resolve("recovery.signal"), "");
        }
    }

    /// On the command line, controlled parameters are out of reach of ALTER SYSTEM.
    private List<String> arguments(ServerParameters parameters) {
        InstanceSettings settings = instance.settings();
        List<String> arguments = new ArrayList<>();
        arguments.add("-D");
        arguments.add(settings.dataDirectory().toString());
        arguments.add("--config-file=" + instance.configuration().files().main());
        SortedMap<String, String> controlled = new TreeMap<>(parameters.controlled());
        for (Map.Entry<String, String> parameter : controlled.entrySet()) {
            arguments.add("--" + parameter.getKey() + "=" + parameter.getValue());
        }
        return arguments;
    }

    private TaskResult awaitAnswer(RunningTask operation, @Nullable Postmaster started)
            throws IOException, InterruptedException {
        ServerMonitor monitor = instance.monitor();
        while (started != null && monitor.postmaster() == started) {
            ServerStatus status = monitor.status();
            boolean recovers =
                    part == ServerRole.PRIMARY
                            && instance.state().isRestored()
                            && status != null
                            && status.inRecovery();
            if (status != null && !recovers) {
                return verdict(status);
            }
            String waits = status == null ? null : status.whyReplayWaits();
            if (waits != null) {
                return new TaskResult.Failed(waits);
            }
            if (operation.isCancelled()) {
                return TaskResult.CANCELLED;
            }
            if (status != null && status.replayPaused()) {
                // The operator may take any amount of time to check the data.
                instance.progressCounter().rest();
                operation.progress(PAUSED_AT_TARGET);
            } else {
                operation.progress(
                        progress(PostmasterPid.read(instance.settings().dataDirectory()), monitor));
            }
            TimeUnit.MILLISECONDS.sleep(WAIT_ROUND_MILLIS);
        }
        return new TaskResult.Failed(
                (instance.state().isUnconfirmedRestore() ? RESTORE_FAILS : "")
                        + "the server has exited: "
                        + lastOutput());
    }

    private static String progress(@Nullable PostmasterPid file, ServerMonitor monitor) {
        if (file == null) {
            return "starting";
        }
        return switch (file.status()) {
            case STARTING, UNKNOWN -> "starting: replaying WAL";
            case STANDBY ->
                    "starting: recovery has not reached a consistent state yet, or"
                            + " hot_standby is off";
            case READY ->
                    monitor.lastError().isEmpty()
                            ? "accepting connections"
                            : "the agent cannot connect: " + monitor.lastError();
            case STOPPING -> "stopping";
        };
    }

    private TaskResult verdict(ServerStatus status) throws IOException, InterruptedException {
        return switch (part) {
            case PRIMARY -> {
                if (status.inRecovery()) {
                    yield new TaskResult.Failed("the server runs as a standby: stop it first");
                }
                if (instance.state().isRestored()) {
                    instance.state().recovered();
                    instance.configuration().write(ServerRole.PRIMARY);
                }
                MembershipMarker.remember(instance);
                yield TaskResult.DONE;
            }
            case STANDBY ->
                    status.inRecovery()
                            ? TaskResult.DONE
                            : new TaskResult.Failed("the server runs as a primary: stop it first");
        };
    }

    /// Classifies a failed start: either recovery failed, which points to the data, or the start
    /// failed earlier. Messages in languages other than English count as the latter, because data
    /// is never replaced on a guess.
    public static @Nullable RecoveryProblem problem(ServerTask last) {
        if (!(last instanceof ServerTask.Failed failed)
                || failed.kind() != ServerTask.TaskKind.START_AS_STANDBY) {
            return null;
        }
        boolean recoveryFails =
                failed.reason().contains("startup process")
                        && (failed.reason().startsWith(RESTORE_FAILS)
                                || NOT_THE_DATAS_FAULT.stream()
                                        .noneMatch(failed.reason()::contains));
        return new RecoveryProblem(
                recoveryFails
                        ? RecoveryProblem.ProblemKind.RECOVERY_FAILS
                        : RecoveryProblem.ProblemKind.OTHER,
                failed.reason());
    }

    /// Records the log sizes, so that output of an earlier run is not attributed to this one.
    private void notePreviousOutput(Path ownLog) throws IOException {
        ownLogBytes = Files.exists(ownLog) ? Files.size(ownLog) : 0;
        collectorsLog = collectorsLog();
        collectorsLogBytes = collectorsLog == null ? 0 : Files.size(collectorsLog);
        // A server that exits before its logging collector starts would leave the old file.
        DurableFiles.remove(instance.settings().dataDirectory().resolve(CURRENT_LOG_FILES));
    }

    /// The last lines of our own file, or of the logging collector's, which takes over early.
    private String lastOutput() throws IOException {
        Path collected = collectorsLog();
        if (collected != null) {
            return messages(collected, collected.equals(collectorsLog) ? collectorsLogBytes : 0);
        }
        Path log = instance.state().serverLog();
        return Files.exists(log) ? messages(log, ownLogBytes) : "see the agent's own output";
    }

    private static String messages(Path log, long from) throws IOException {
        String words = StartupMessages.of(Tool.lines(log, from));
        return words.isEmpty() ? Tool.lastLines(log, from) : words;
    }

    private @Nullable Path collectorsLog() throws IOException {
        Path data = instance.settings().dataDirectory();
        String current = DurableFiles.readOrNull(data.resolve(CURRENT_LOG_FILES));
        if (current == null || !current.startsWith(STDERR)) {
            return null;
        }
        String name = current.lines().findFirst().orElse("").substring(STDERR.length()).strip();
        Path log = data.resolve(name);
        return Files.isReadable(log) ? log : null;
    }
}
