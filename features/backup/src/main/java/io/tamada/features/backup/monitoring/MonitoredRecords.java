package io.tamada.features.backup.monitoring;

import io.tamada.core.time.Monotonic;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of the records in etcd that the metrics need. Only the leader sends requests: it
/// reads the summary once for each term, and then reads the latest proof and stores a changed
/// summary once a minute. The copies remain while etcd is unreachable.
final class MonitoredRecords {

    private static final Duration SYNC_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(MonitoredRecords.class);

    /// The records in etcd. `proof` is null if there has been no proof.
    record StoredRecords(@Nullable CatalogSummary summary, @Nullable ProofResult proof) {}

    private final BackupRecords records;

    private volatile @Nullable StoredRecords stored;
    private @Nullable Monotonic nextSync;

    MonitoredRecords(BackupRecords records) {
        this.records = records;
    }

    /// Returns null until the records have been read in this term.
    @Nullable StoredRecords stored() {
        return stored;
    }

    /// Discards the copies, because another leader changes the records.
    void forget() {
        stored = null;
        nextSync = null;
    }

    boolean isDue(Monotonic now) {
        return nextSync == null || now.isAtOrAfter(nextSync);
    }

    /// @param own the summary of this member's latest read of the repository.
    void sync(Monotonic now, @Nullable CatalogSummary own) {
        try {
            var summaries = records.of(CatalogSummary.RECORD, CatalogSummary.class);
            StoredRecords known = stored;
            CatalogSummary summary = known == null ? summaries.find() : known.summary();
            ProofResult proof = records.of(ProofResult.RECORD, ProofResult.class).find();
            stored = new StoredRecords(summary, proof);
            CatalogSummary newest = CatalogSummary.newer(own, summary);
            if (newest != null && !newest.equals(summary)) {
                summaries.write(newest);
                stored = new StoredRecords(newest, proof);
            }
            nextSync = now.plus(SYNC_INTERVAL);
        } catch (UnavailableException failure) {
            LOG.debug("The metrics of backups are not updated: {}", failure.getMessage());
            nextSync = now.plus(RETRY_INTERVAL);
        }
    }
}
