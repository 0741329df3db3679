package io.tamada.postgres.diverged;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.server.InstanceParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the WAL that only this member has, before a rewind or a re-clone destroys it. A failure is
/// only logged, because the member must rejoin in any case.
public final class DivergedWalKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(DivergedWalKeeper.class);

    private final InstanceParts instance;
    private final KeptWalStore store;

    public DivergedWalKeeper(InstanceParts instance) {
        this.instance = instance;
        this.store = new KeptWalStore(instance.settings().stateDirectory());
    }

    /// Must be called while the server is stopped, and before any file of its data is changed.
    ///
    /// @param source the timeline of the server that this member is going to follow.
    /// @throws InterruptedException if the task has been cancelled.
    public void keep(
            RunningTask operation,
            DataDirectory.Ready data,
            Timeline source,
            TimelineHistory sourceHistory)
            throws InterruptedException {
        long maxBytes = instance.configuration().divergedWal().maxBytes();
        Path directory = instance.settings().dataDirectory();
        Timeline timeline = data.control().newestTimeline();
        TimelineHistory history = new TimelineFiles(directory).historyOf(timeline);
        boolean wasPrimary = data.wasPrimaryHere() && data.knownHere();
        ForkPoint fork = ForkPoint.of(timeline, history, wasPrimary, source, sourceHistory);
        if (fork == null || maxBytes == 0) {
            return;
        }
        var wal =
                new WalCopy.LocalWal(
                        directory.resolve("pg_wal"),
                        data.control().system().value(),
                        timeline,
                        history);
        long startNanos = System.nanoTime();
        try {
            store.releaseIfDiskIsFull();
            long spareBytes = store.spareBytes(SegmentFile.sizeIn(wal.directory()));
            KeptWal kept =
                    new WalCopy(store, wal, fork, segment -> copying(operation, segment))
                            .run(maxBytes, spareBytes, Instant.now());
            if (kept != null) {
                log(kept, Duration.ofNanos(System.nanoTime() - startNanos));
            }
        } catch (IOException failure) {
            LOG.error(
                    "The diverged WAL of timeline {} after {} cannot be kept: {}",
                    timeline,
                    fork.position(),
                    FileFailure.text(failure));
        }
    }

    private void copying(RunningTask operation, String segment) throws InterruptedException {
        if (operation.isCancelled()) {
            throw new InterruptedException();
        }
        operation.progress("keeping the diverged WAL segment " + segment);
        instance.progressCounter().rest();
    }

    private static void log(KeptWal kept, Duration time) {
        LOG.info(
                "Kept {} kB of WAL in {} in {} ms, because timeline {} has diverged at {}",
                kept.bytes() >> 10,
                kept.directory(),
                time.toMillis(),
                kept.timeline(),
                kept.fork());
        if (kept.shortfall() != null) {
            LOG.warn("The rest of the diverged WAL is not kept, because {}", kept.shortfall());
        }
    }

    /// Gives up the kept WAL before a rewind or a clone runs out of disk space. Returns null if no
    /// WAL has been kept.
    public @Nullable FreeSpaceWatch watchFreeSpace() {
        return store.exists() ? new FreeSpaceWatch(store) : null;
    }

    /// Gives up the kept WAL after a clone has failed for lack of disk space.
    public void releaseSpace() {
        Path data = instance.settings().dataDirectory();
        try {
            if (Files.exists(data)) {
                store.releaseFor(data);
            } else if (data.getParent() != null) {
                store.releaseFor(data.getParent());
            }
        } catch (IOException failure) {
            LOG.warn("Cannot remove the diverged WAL: {}", FileFailure.text(failure));
        }
    }
}
