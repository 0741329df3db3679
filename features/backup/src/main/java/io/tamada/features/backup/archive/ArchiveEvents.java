package io.tamada.features.backup.archive;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import java.time.Instant;
import java.util.Objects;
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

    private final BackupServices services;
    private volatile ArchiveRecord known = new ArchiveRecord(false, ReportedGaps.NONE, null);
    private boolean isLoaded;

    ArchiveEvents(BackupServices services) {
        this.services = services;
    }

    @Nullable Instant discardedAt() {
        return known.discardedAt();
    }

    synchronized void failing(String problem) {
        if (!load().failing()) {
            services.event(
                    EventKind.ARCHIVE_FAILING,
                    "WAL archiving is failing on %s. %s".formatted(services.name(), problem),
                    "");
            store(new ArchiveRecord(true, known.gaps(), known.discardedAt()));
        }
    }

    synchronized void working() {
        if (load().failing()) {
            services.event(
                    EventKind.ARCHIVE_RECOVERED,
                    "WAL archiving works again on %s.".formatted(services.name()),
                    "");
            store(new ArchiveRecord(false, known.gaps(), known.discardedAt()));
        }
    }

    synchronized void discarded(ReportedGaps.GapSpan gap, String text) {
        if (load().gaps().includes(gap)) {
            LOG.warn("{}", text);
        } else {
            services.event(EventKind.ARCHIVE_GAP, text, "");
        }
        store(new ArchiveRecord(known.failing(), known.gaps().with(gap), Instant.now()));
    }

    synchronized void found(ReportedGaps.GapSpan gap, String text) {
        if (!load().gaps().includes(gap)) {
            services.event(EventKind.ARCHIVE_GAP, text, "");
            store(new ArchiveRecord(known.failing(), known.gaps().with(gap), known.discardedAt()));
        }
    }

    private ArchiveRecord load() {
        if (!isLoaded) {
            try {
                known =
                        Objects.requireNonNullElse(
                                services.records().read(RECORD, ArchiveRecord.class), known);
                isLoaded = true;
            } catch (BackupException failure) {
                LOG.debug("Cannot read which events were recorded. {}", failure.reason());
            }
        }
        return known;
    }

    private void store(ArchiveRecord changed) {
        known = changed;
        isLoaded = true;
        try {
            services.records().write(RECORD, changed);
        } catch (BackupException failure) {
            LOG.debug("Cannot store which events were recorded. {}", failure.reason());
        }
    }
}
