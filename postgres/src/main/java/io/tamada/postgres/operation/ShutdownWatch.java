package io.tamada.postgres.operation;

import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.switchover.BlockingWalSenders;
import io.tamada.core.switchover.BlockingWalSenders.Sender;
import io.tamada.core.switchover.WalRecipients;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.files.DirectoryWatch.Freshness;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.Postmaster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Terminates the WAL senders and the `archive_command` that delay a fast shutdown. The shutdown
/// remains a clean one. [BlockingWalSenders] decides which senders may be terminated, and
/// [UnarchivedWal] later archives the segments that the archiver has left.
///
/// It runs in a thread of its own, because it reads the control file, and a disk that hangs must
/// not prevent the stop from being made immediate.
final class ShutdownWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownWatch.class);

    /// Nothing is terminated for this long after the shutdown request.
    private static final Duration GRACE_PERIOD = Duration.ofMillis(1500);

    /// After a long checkpoint, consumers still get this long to confirm it.
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(500);

    /// How long the running `archive_command` may take after the archiver was told to exit.
    private static final Duration ARCHIVE_COMMAND_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /// Most shutdowns are complete by then, and need no scan of the process table.
    private static final Duration FIRST_POLL = Duration.ofMillis(500);

    private record Position(@Nullable Lsn sent, long sinceNanos) {}

    private final InstanceParts instance;
    private final Postmaster postmaster;
    private final Supplier<WalRecipients> recipients;
    private final long requestNanos = System.nanoTime();
    private final Lsn written;

    /// The application names of the senders that were streaming at the request, by process ID.
    private final Map<Long, String> names = new HashMap<>();

    private final Map<Long, Position> positions = new HashMap<>();
    private final Set<Long> terminated = new HashSet<>();
    private @Nullable Long checkpointNanos;
    private @Nullable Long archiverSignalNanos;
    private boolean archiverIsNeeded;

    /// Must be created before the server is signalled, while its last status is still available.
    ShutdownWatch(
            InstanceParts instance, Postmaster postmaster, Supplier<WalRecipients> recipients) {
        this.instance = instance;
        this.postmaster = postmaster;
        this.recipients = recipients;
        ServerStatus status = instance.monitor().status();
        this.written = status == null ? Lsn.ZERO : status.position();
        if (status != null) {
            for (ServerStatus.ReplicationConnection connection : status.replication()) {
                boolean streams = connection.isStreaming() || connection.state().equals("catchup");
                if (streams && InstanceProcesses.isAlive(connection.pid())) {
                    names.put(connection.pid(), connection.applicationName());
                }
            }
        }
    }

    void start() {
        Thread.ofPlatform().name("shutdown-watch").daemon().start(this::run);
    }

    private void run() {
        try {
            for (Duration pause = FIRST_POLL; !postmaster.awaitGone(pause); pause = POLL_INTERVAL) {
                poll();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            LOG.warn("Cannot check which processes delay the shutdown", failure);
        }
    }

    private void poll() throws InterruptedException {
        if (checkpointNanos == null && isCheckpointWritten()) {
            checkpointNanos = System.nanoTime();
        }
        List<Long> pids = instance.processes().find();
        instance.progressCounter().ofCheckpointer(pids);
        Map<Long, ShutdownProcess> running = children(pids);
        List<Sender> senders =
                running.values().stream()
                        .filter(process -> !process.isArchiver())
                        .map(this::sender)
                        .toList();
        if (!hasPassed(requestNanos, GRACE_PERIOD)) {
            return;
        }
        if (checkpointNanos == null) {
            terminate(
                    BlockingWalSenders.beforeCheckpoint(recipients.get(), senders, written),
                    running);
        } else if (hasPassed(checkpointNanos, CONFIRMATION_TIMEOUT)) {
            terminate(
                    BlockingWalSenders.afterCheckpoint(recipients.get(), senders, finished()),
                    running);
            for (ShutdownProcess process : running.values()) {
                if (process.isArchiver()) {
                    stopArchiver(process);
                }
            }
        }
    }

    private boolean isCheckpointWritten() {
        return instance.directory().refresh(Freshness.EXACT) instanceof DataDirectory.Ready data
                && (data.control().state() == ControlState.SHUT_DOWN
                        || data.control().state() == ControlState.SHUT_DOWN_IN_RECOVERY);
    }

    /// Only children of this postmaster: the next run of the server may have started already.
    private Map<Long, ShutdownProcess> children(List<Long> pids) {
        Map<Long, ShutdownProcess> children = new HashMap<>();
        for (long pid : pids) {
            ShutdownProcess process = ShutdownProcess.read(pid);
            if (process != null && postmaster.isParentOf(pid)) {
                children.put(pid, process);
            }
        }
        return children;
    }

    private Sender sender(ShutdownProcess process) {
        Lsn sent = process.sent();
        Position last = positions.get(process.pid());
        if (last == null || !Objects.equals(last.sent(), sent)) {
            last = new Position(sent, System.nanoTime());
            positions.put(process.pid(), last);
        }
        boolean advancing = sent != null && !hasPassed(last.sinceNanos(), GRACE_PERIOD);
        return new Sender(process.pid(), names.get(process.pid()), sent, advancing);
    }

    private List<String> finished() {
        List<String> finished = new ArrayList<>();
        names.forEach((pid, name) -> {
            if (!terminated.contains(pid) && !InstanceProcesses.isAlive(pid)) {
                finished.add(name);
            }
        });
        return finished;
    }

    /// The signal is repeated at each poll: after the first one, a sender whose consumer does not
    /// read blocks again while it reports the termination.
    private void terminate(List<Sender> senders, Map<Long, ShutdownProcess> running) {
        for (Sender sender : senders) {
            if (terminated.add(sender.pid())) {
                LOG.warn(
                        "Terminating WAL sender {} (application_name \"{}\"; {}): its client has not"
                                + " confirmed all WAL and delays the shutdown",
                        sender.pid(),
                        Objects.requireNonNullElse(sender.name(), ""),
                        Objects.requireNonNull(running.get(sender.pid())).title());
            }
            requestExit(sender.pid());
        }
    }

    /// On SIGTERM the archiver completes the current segment and begins no other one.
    private void stopArchiver(ShutdownProcess archiver) throws InterruptedException {
        if (archiverIsNeeded) {
            return;
        }
        if (archiverSignalNanos != null) {
            if (hasPassed(archiverSignalNanos, ARCHIVE_COMMAND_TIMEOUT)) {
                killArchiveCommand(archiver);
            }
            return;
        }
        archiverSignalNanos = System.nanoTime();
        if (new ArchiveBacklog(instance, "shutdown-archive").command("on", "always") == null) {
            archiverIsNeeded = true;
            LOG.warn(
                    "The archiver (pid {}) delays the shutdown. It is not terminated, because the"
                            + " server uses archive_library or has no archive_command, so the"
                            + " agent could not archive the remaining WAL",
                    archiver.pid());
            return;
        }
        LOG.warn(
                "Stopping the archiver (pid {}; {}), which delays the shutdown. The remaining WAL"
                        + " is kept and will be archived later",
                archiver.pid(),
                archiver.title());
        requestExit(archiver.pid());
    }

    /// All processes are stopped before any is killed. Otherwise a shell could continue after the
    /// death of its child and report success, or a pipeline could store a truncated segment.
    private static void killArchiveCommand(ShutdownProcess archiver) {
        List<ProcessHandle> command =
                ProcessHandle.of(archiver.pid()).stream()
                        .flatMap(ProcessHandle::descendants)
                        .toList();
        if (command.isEmpty()) {
            return;
        }
        // Arguments are not logged, because they may contain credentials.
        String programs =
                command.stream()
                        .map(process -> program(process) + " (pid " + process.pid() + ")")
                        .collect(Collectors.joining(", "));
        for (int signal : List.of(PosixKill.SIGSTOP, PosixKill.SIGKILL)) {
            for (ProcessHandle process : command) {
                PosixKill.SignalResult _ = PosixKill.signal(process.pid(), signal);
            }
        }
        LOG.warn(
                "Killed archive_command, which has not finished and delays the shutdown ({}): {}",
                archiver.title(),
                programs);
    }

    private static String program(ProcessHandle process) {
        return process.info()
                .command()
                .map(path -> String.valueOf(Path.of(path).getFileName()))
                .orElse("unknown program");
    }

    private static void requestExit(long pid) {
        PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGTERM);
        PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGCONT);
    }

    private static boolean hasPassed(long sinceNanos, Duration time) {
        return System.nanoTime() - sinceNanos >= time.toNanos();
    }
}
