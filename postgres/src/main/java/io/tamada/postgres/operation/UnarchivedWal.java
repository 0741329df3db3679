package io.tamada.postgres.operation;

import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.ForkMarker;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceParts;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the WAL that a former primary has left, while the server runs as a standby. A separate
/// thread retries each segment until it is archived, and no WAL is removed meanwhile.
public final class UnarchivedWal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnarchivedWal.class);

    private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(16);
    private static final String LOG_NAME = "owed-archive";

    /// How long a demotion waits for one segment if the two sites are connected by streaming.
    private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(5);

    /// How long a segment may still take after the server was promoted.
    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(10);

    /// How long the exit of the agent waits for one segment.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);

    /// WAL is kept only while 1/MIN_FREE of the disk is free, because a full disk stops the
    /// standby.
    private static final long MIN_FREE = 10;

    private final InstanceParts instance;
    private final BooleanSupplier isBusy;
    private final Runnable settled;
    private final ArchiveBacklog backlog;
    private final Thread thread;
    private String logged = "";
    private volatile boolean closed;

    /// @param isBusy whether something else is done with the data directory.
    /// @param settled called when WAL may be removed again.
    public UnarchivedWal(InstanceParts instance, BooleanSupplier isBusy, Runnable settled) {
        this.instance = instance;
        this.isBusy = isBusy;
        this.settled = settled;
        this.backlog = new ArchiveBacklog(instance, LOG_NAME);
        this.thread = Thread.ofPlatform().name("owed-wal").daemon().unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    /// Must be called before a server is started as a standby. Segments that are marked as ready at
    /// that point were left by a primary.
    static void note(InstanceParts instance, RunningTask operation)
            throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        if (!(instance.directory().latest() instanceof DataDirectory.Ready data)
                || !data.control().wasPrimary()) {
            return;
        }
        ArchiveBacklog backlog = new ArchiveBacklog(instance, "archive");
        SortedSet<String> owed = backlog.ready();
        RemoteSource remote = instance.configuration().remote();
        String last =
                remote != null
                                && data.knownHere()
                                && data.control().state() == ControlState.SHUT_DOWN
                        ? instance.directory().checkpointSegment()
                        : null;
        if (owed.isEmpty() && last == null) {
            return;
        }
        String command = backlog.command("on");
        if (command == null) {
            backlog.warnIfLeftByLibrary(owed);
            return;
        }
        if (remote != null && last != null) {
            // The site that takes over may have nothing but the archive. Without this
            // segment, which is not full, it would begin its timeline before the end of this one.
            owed.add(last);
            // Once it is archived, the segment must never be continued, even if the agent dies now.
            var _ =
                    DurableFiles.replace(
                            instance.settings().dataDirectory().resolve("standby.signal"), "");
            Duration timeout =
                    Upstream.of(remote) == null
                                    && !RemoteSource.NO_ARCHIVE.equals(remote.restoreCommand())
                            ? ArchiveBacklog.SEGMENT_TIMEOUT
                            : DEMOTION_TIMEOUT;
            while (!owed.isEmpty() && !operation.isCancelled()) {
                String segment = owed.first();
                operation.progress("archiving " + segment);
                String failure =
                        backlog.archive(command, segment, tool -> operation.finish(tool, timeout));
                if (failure != null) {
                    LOG.warn("{}; retrying later", failure);
                    break;
                }
                owed.remove(segment);
            }
            if (owed.isEmpty()) {
                LOG.info("Archived {}, which contains the shutdown checkpoint", last);
            }
        }
        owed.addAll(state.owedWal());
        state.owesWal(owed);
    }

    /// Makes a last attempt when the agent exits with its server stopped, because the node may not
    /// come back. It gives up at the first segment that the archive does not accept.
    public void archiveBeforeExit() throws InterruptedException {
        close();
        if (thread.isAlive()) {
            var _ = thread.join(EXIT_TIMEOUT);
        }
        if (!instance.monitor().isDown()
                || !(instance.directory().latest() instanceof DataDirectory.Ready data)
                || !data.knownHere()
                || new ForkMarker(instance.settings()).exists()) {
            return;
        }
        try {
            SortedSet<String> noted = new TreeSet<>(instance.state().owedWal());
            SortedSet<String> left =
                    data.control().state() == ControlState.SHUT_DOWN
                            ? backlog.ready()
                            : new TreeSet<>();
            left.addAll(noted.stream().filter(backlog::exists).toList());
            String command = left.isEmpty() ? null : backlog.command("on", "always");
            while (command != null && !left.isEmpty()) {
                String segment = left.first();
                String failure =
                        backlog.archive(
                                command, segment, tool -> ArchiveBacklog.await(tool, EXIT_TIMEOUT));
                if (failure != null) {
                    LOG.warn(
                            "{} WAL files from {} on are not archived: {}. They stay in pg_wal and are"
                                    + " archived when the agent is started again; keep the data"
                                    + " directory until then",
                            left.size(),
                            segment,
                            failure);
                    return;
                }
                LOG.info("Archived {}, which the stopped server had left", segment);
                left.remove(segment);
                if (noted.remove(segment)) {
                    instance.state().owesWal(noted);
                }
            }
        } catch (IOException failure) {
            LOG.warn("Cannot archive the remaining WAL: {}", failure.getMessage());
        }
    }

    private void run() {
        Duration pause = MIN_RETRY_DELAY;
        while (!closed) {
            try {
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                if (!instance.state().owesWal()) {
                    pause = instance.monitor().rests() ? MAX_RETRY_DELAY : MIN_RETRY_DELAY;
                } else if (!isBusy.getAsBoolean()) {
                    settle();
                    pause = pause.equals(MAX_RETRY_DELAY) ? pause : pause.multipliedBy(2);
                }
            } catch (InterruptedException _) {
                return;
            } catch (IOException | RuntimeException failure) {
                LOG.warn("Cannot check which WAL files are still unarchived", failure);
            }
        }
    }

    private void settle() throws IOException, InterruptedException {
        if (instance.monitor().status() == null) {
            return;
        }
        SortedSet<String> owed = new TreeSet<>(instance.state().owedWal());
        String failure = isPrimary() ? null : archive(owed);
        if (isPrimary()) {
            // The archiver of a primary handles the remaining files.
            instance.state().owesWal(new TreeSet<>());
            settled.run();
            return;
        }
        if (failure != null && !hasFreeSpace()) {
            LOG.error(
                    "The disk is almost full, so unarchived WAL is released for removal: {}"
                            + " files from {} on. The archive will have a gap, so take a new base"
                            + " backup; {}",
                    owed.size(),
                    owed.first(),
                    failure);
            owed.clear();
        } else if (failure != null && !failure.equals(logged)) {
            LOG.warn("{} WAL files are waiting to be archived; {}", owed.size(), failure);
            logged = failure;
        }
        instance.state().owesWal(owed);
        if (owed.isEmpty()) {
            if (failure == null) {
                LOG.info("All WAL files that the former primary had left are archived");
            }
            settled.run();
        }
    }

    /// Archives the segments, and removes them from the set.
    ///
    /// @return why the next segment could not be archived, or null if none has failed.
    private @Nullable String archive(SortedSet<String> owed)
            throws IOException, InterruptedException {
        String command = backlog.command("on");
        while (!owed.isEmpty() && command != null) {
            String segment = owed.first();
            if (!backlog.exists(segment)) {
                LOG.error(
                        "{} was removed before it was archived. The archive may have a gap,"
                                + " so take a new base backup",
                        segment);
            } else {
                String failure = backlog.archive(command, segment, this::awaitCommand);
                if (failure != null) {
                    return failure;
                }
            }
            owed.remove(segment);
            if (closed || isBusy.getAsBoolean() || isPrimary()) {
                return null;
            }
        }
        if (command == null) {
            owed.clear();
        }
        return null;
    }

    /// A promotion shortens the timeout, because the new primary keeps all WAL until the command
    /// has ended. The command is not killed at once, because it could leave a partial file.
    private Tool.ToolResult awaitCommand(Tool started) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(ArchiveBacklog.SEGMENT_TIMEOUT);
        try {
            while (started.exitCode() == null && !deadline.hasPassed() && !isPrimary()) {
                var _ = started.await(MIN_RETRY_DELAY);
            }
            return ArchiveBacklog.await(started, isPrimary() ? PROMOTION_TIMEOUT : Duration.ZERO);
        } finally {
            started.kill();
        }
    }

    private boolean isPrimary() {
        ServerStatus status = instance.monitor().status();
        return status != null && !status.inRecovery();
    }

    private boolean hasFreeSpace() throws IOException {
        FileStore disk = Files.getFileStore(instance.settings().dataDirectory().resolve("pg_wal"));
        return disk.getUsableSpace() > disk.getTotalSpace() / MIN_FREE;
    }
}
