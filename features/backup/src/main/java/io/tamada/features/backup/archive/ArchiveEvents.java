package io.tamada.features.backup.archive;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the events of archiving. What has been reported is stored in etcd, so that the next
/// leader does not repeat it and reports the recovery. While etcd is unreachable, an event may be
/// repeated, but none is withheld.
final class ArchiveEvents {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveEvents.class);

    private static final String RECORD = "archive";

    record ArchiveRecord(boolean failing, ReportedGaps gaps, @Nullable Instant discardedAt) {}

    private final String member;
    private final BiConsumer<EventKind, String> events;
    private final EtcdRecord<ArchiveRecord> stored;
    private volatile ArchiveRecord known = new ArchiveRecord(false, ReportedGaps.NONE, null);
    private boolean isLoaded;
    private boolean hasUnstoredChange;

    ArchiveEvents(String member, BiConsumer<EventKind, String> events, BackupRecords records) {
        this.member = member;
        this.events = events;
        this.stored = records.of(RECORD, ArchiveRecord.class);
    }

    /// Returns the name of the member that archives.
    String member() {
        return member;
    }

    @Nullable Instant discardedAt() {
        return known.discardedAt();
    }

    synchronized void failing(String problem) {
        if (!synchronize().failing()) {
            events.accept(
                    EventKind.ARCHIVE_FAILING,
                    "WAL archiving is failing on %s. %s".formatted(member, problem));
            store(new ArchiveRecord(true, known.gaps(), known.discardedAt()));
        }
    }

    /// This event is recorded even if archiving was already failing for another reason.
    synchronized void refused(String reason) {
        events.accept(
                EventKind.ARCHIVE_FAILING,
                "%s has stopped archiving WAL, taking backups and removing them. %s"
                        .formatted(member, reason));
        store(new ArchiveRecord(true, synchronize().gaps(), known.discardedAt()));
    }

    synchronized void working() {
        if (synchronize().failing()) {
            events.accept(
                    EventKind.ARCHIVE_RECOVERED,
                    "WAL archiving works again on %s.".formatted(member));
            store(new ArchiveRecord(false, known.gaps(), known.discardedAt()));
        }
    }

    synchronized void discarded(ReportedGaps.GapSpan gap, String text) {
        if (synchronize().gaps().includes(gap)) {
            LOG.warn("{}", text);
        } else {
            events.accept(EventKind.ARCHIVE_GAP, text);
        }
        store(new ArchiveRecord(known.failing(), known.gaps().with(gap), Instant.now()));
    }

    synchronized void found(ReportedGaps.GapSpan gap, String text) {
        if (!synchronize().gaps().includes(gap)) {
            events.accept(EventKind.ARCHIVE_GAP, text);
            store(new ArchiveRecord(known.failing(), known.gaps().with(gap), known.discardedAt()));
        }
    }

    /// Reports that the archive has no gap, if one has been reported before.
    synchronized void complete() {
        if (!synchronize().gaps().equals(ReportedGaps.NONE)) {
            events.accept(EventKind.ARCHIVE_RECOVERED, "The WAL archive no longer has a gap.");
            store(new ArchiveRecord(known.failing(), ReportedGaps.NONE, null));
        }
    }

    /// Reads the record once, and repeats a failed write, because the next leader relies on it.
    private ArchiveRecord synchronize() {
        if (hasUnstoredChange) {
            store(known);
        }
        if (!isLoaded) {
            try {
                known = Objects.requireNonNullElse(stored.find(), known);
                isLoaded = true;
            } catch (UnavailableException failure) {
                LOG.debug("Cannot read which events were recorded. {}", failure.getMessage());
            }
        }
        return known;
    }

    private void store(ArchiveRecord changed) {
        known = changed;
        isLoaded = true;
        hasUnstoredChange = true;
        try {
            stored.write(changed);
            hasUnstoredChange = false;
        } catch (UnavailableException failure) {
            LOG.debug("Cannot store which events were recorded. {}", failure.getMessage());
        }
    }
}
