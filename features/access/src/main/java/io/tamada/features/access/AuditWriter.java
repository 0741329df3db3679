package io.tamada.features.access;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.audit.AuditSpool;
import io.tamada.platform.audit.AuditEntry;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves entries from a member's queue and from the files of commands to etcd. While entries
/// have to wait, it keeps a copy of the queue on disk.
final class AuditWriter {

    private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    interface AuditSink {
        void append(List<AuditEntry> entries) throws IOException;
    }

    private final AuditSink sink;
    private final AuditSpool spool;
    private final TimeSource clock;
    private final AuditQueue queue;
    private @Nullable Monotonic failedAt;
    private @Nullable Monotonic savedAt;
    private volatile List<AuditEntry> inTransit = List.of();
    private volatile List<AuditEntry> saved = List.of();
    private volatile @Nullable String problem;

    AuditWriter(AuditSink sink, AuditSpool spool, TimeSource clock) {
        this.sink = sink;
        this.spool = spool;
        this.clock = clock;
        this.queue = new AuditQueue(clock);
    }

    AuditQueue queue() {
        return queue;
    }

    /// Returns why the latest write has failed, or null if it has not.
    @Nullable String problem() {
        return problem;
    }

    /// Queues what an earlier agent has saved.
    void resume() throws IOException {
        saved = AuditSpool.read(spool.queueFile());
        queue.putBack(saved);
    }

    boolean hasWork() throws IOException {
        return queue.hasWork() || !spool.filesOfCommands().isEmpty();
    }

    /// Writes what is due. Returns when to do so again, or null if nothing is left.
    @Nullable Duration write() {
        if (failedAt != null && failedAt.until(clock.now()).compareTo(RETRY_INTERVAL) < 0) {
            return RETRY_INTERVAL;
        }
        try {
            for (inTransit = queue.take(); !inTransit.isEmpty(); inTransit = queue.take()) {
                sink.append(inTransit);
            }
            for (Path file : spool.filesOfCommands()) {
                for (AuditEntry entry : AuditSpool.read(file)) {
                    sink.append(List.of(entry));
                }
                Files.delete(file);
            }
        } catch (IOException failure) {
            queue.putBack(inTransit);
            inTransit = List.of();
            if (problem == null) {
                LOG.warn(
                        "The audit log cannot be written, so its entries wait on this member: {}",
                        failure.getMessage());
            }
            problem = String.valueOf(failure.getMessage());
            failedAt = clock.now();
            save();
            return RETRY_INTERVAL;
        }
        problem = null;
        failedAt = null;
        if (!queue.hasWaiting()) {
            store(List.of());
        } else if (savedAt == null || savedAt.until(clock.now()).compareTo(RETRY_INTERVAL) >= 0) {
            savedAt = clock.now();
            save();
        }
        return queue.hasWork() ? AuditQueue.START_DELAY : null;
    }

    /// Saves the entries that etcd has not confirmed, for the next agent.
    void save() {
        store(Stream.concat(inTransit.stream(), queue.contents().stream()).toList());
    }

    private synchronized void store(List<AuditEntry> entries) {
        try {
            if (!entries.equals(saved)) {
                saved = entries;
                spool.saveQueue(entries);
            }
        } catch (IOException failure) {
            LOG.warn(
                    "The waiting entries of the audit log cannot be saved: {}",
                    FileFailure.text(failure));
        }
    }
}
