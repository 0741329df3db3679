package io.tamada.postgres.operation;

import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.program.Tool;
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

/// Archives what a former primary owes to the archive while it runs as a standby: each segment is
/// tried until the archive takes it, and no WAL is removed meanwhile. A thread of its own.
public final class UnarchivedWal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnarchivedWal.class);

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(16);
    private static final String LOG_NAME = "owed-archive";

    /// A full disk would end the standby; a share of it.
    private static final long LEAST_FREE = 10;

    private final InstanceParts instance;
    private final BooleanSupplier isBusy;
    private final Runnable settled;
    private final ArchiveBacklog backlog;
    private final Thread thread;
    private String told = "";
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

    /// Must be called before a server is started as a standby: what is marked as ready then was a
    /// primary's to archive.
    static void note(InstanceParts instance, OngoingOperation operation)
            throws IOException, InterruptedException {
        StateDirectory state = instance.state();
        if (!(instance.directory().latest() instanceof DataDirectory.Ready data)
                || !data.control().wasPrimary()) {
            return;
        }
        ArchiveBacklog backlog = new ArchiveBacklog(instance, "archive");
        SortedSet<String> owed = backlog.ready();
        String last =
                instance.configuration().remote() != null
                                && data.knownHere()
                                && data.control().state() == ControlState.SHUT_DOWN
                        ? instance.directory().checkpointSegment()
                        : null;
        if (owed.isEmpty() && last == null) {
            return;
        }
        String command = backlog.command("on");
        if (command == null) {
            return;
        }
        if (last != null) {
            // The site that takes over may have nothing but the archive. Without this
            // segment, which is not full, it would begin its timeline before the end of this one.
            operation.progress("archiving " + last + ", with the shutdown checkpoint");
            String failure =
                    backlog.archive(
                            command,
                            last,
                            tool -> operation.finish(tool, ArchiveBacklog.ONE_SEGMENT_WITHIN));
            if (failure == null) {
                LOG.info("Archived {}, with the shutdown checkpoint", last);
            } else {
                LOG.warn("{}; it is tried again", failure);
                owed.add(last);
            }
        }
        owed.addAll(state.owedWal());
        state.owesWal(owed);
    }

    private void run() {
        Duration pause = SHORTEST_PAUSE;
        while (!closed) {
            try {
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
                if (!instance.state().owesWal()) {
                    pause = instance.monitor().rests() ? LONGEST_PAUSE : SHORTEST_PAUSE;
                } else if (!isBusy.getAsBoolean()) {
                    settle();
                    pause = pause.equals(LONGEST_PAUSE) ? pause : pause.multipliedBy(2);
                }
            } catch (InterruptedException _) {
                return;
            } catch (IOException | RuntimeException failure) {
                LOG.warn("What the archive lacks could not be looked at", failure);
            }
        }
    }

    private void settle() throws IOException, InterruptedException {
        ServerStatus status = instance.monitor().status();
        if (status == null) {
            return;
        }
        if (!status.inRecovery()) {
            // A primary's own archiver sees to it.
            instance.state().owesWal(new TreeSet<>());
            settled.run();
            return;
        }
        SortedSet<String> owed = new TreeSet<>(instance.state().owedWal());
        String failure = archive(owed);
        if (failure != null && !isRoomLeft()) {
            LOG.error(
                    "The disk fills up, so that WAL is removed again that the archive does not have:"
                            + " {} segments from {} on; {}",
                    owed.size(),
                    owed.first(),
                    failure);
            owed.clear();
        } else if (failure != null && !failure.equals(told)) {
            LOG.warn("{} segments are yet to be archived; {}", owed.size(), failure);
            told = failure;
        }
        instance.state().owesWal(owed);
        if (owed.isEmpty()) {
            LOG.info("The archive has all that the former primary owed it");
            settled.run();
        }
    }

    /// Takes off the list what the archive has taken.
    ///
    /// @return why it does not take the next one; null when it has all.
    private @Nullable String archive(SortedSet<String> owed)
            throws IOException, InterruptedException {
        String command = backlog.command("on");
        while (!owed.isEmpty() && command != null) {
            String segment = owed.first();
            if (!backlog.exists(segment)) {
                LOG.error("{} was removed before the archive had it", segment);
            } else {
                String failure = backlog.archive(command, segment, UnarchivedWal::await);
                if (failure != null) {
                    return failure;
                }
            }
            owed.remove(segment);
            if (closed || isBusy.getAsBoolean()) {
                return null;
            }
        }
        if (command == null) {
            owed.clear();
        }
        return null;
    }

    private static Tool.Result await(Tool started) throws IOException, InterruptedException {
        if (!started.await(ArchiveBacklog.ONE_SEGMENT_WITHIN)) {
            started.kill();
            started.await(ArchiveBacklog.ONE_SEGMENT_WITHIN);
        }
        return started.result();
    }

    private boolean isRoomLeft() throws IOException {
        FileStore disk = Files.getFileStore(instance.settings().dataDirectory().resolve("pg_wal"));
        return disk.getUsableSpace() > disk.getTotalSpace() / LEAST_FREE;
    }
}
