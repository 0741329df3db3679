package io.tamada.features.backup.scratch;

import io.tamada.features.backup.catalog.ArchivedPosition;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the catalog after a new primary has archived the WAL that its predecessor has left.
///
/// The primary archives that WAL independently of its own, so a marker can reach the repository
/// first. Until the rest follows, the archive has a gap that would refuse a valid target.
public final class RepairedCatalog {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(60);

    private RepairedCatalog() {}

    /// Lists the repository.
    public interface CatalogSource {
        Catalog read() throws BackupException, InterruptedException;
    }

    /// Reads the repository directly. Without a primary or a marker, nothing is awaited.
    public static Catalog read(
            PgBackRest pgBackRest, @Nullable SqlSession primary, @Nullable WalMarker marker)
            throws BackupException, InterruptedException {
        var reader = new CatalogReader(pgBackRest);
        CatalogSource source = () -> reader.read(ArchivedPosition.after(marker));
        return primary == null || marker == null ? source.read() : read(primary, marker, source);
    }

    /// Returns a catalog with a gap if the primary lacks that WAL too, does not respond, or makes
    /// no progress.
    public static Catalog read(SqlSession primary, WalMarker marker, CatalogSource source)
            throws BackupException, InterruptedException {
        Deadline deadline = Deadline.PASSED;
        String previous = null;
        while (true) {
            Catalog catalog = source.read();
            String awaited = awaitedSegment(primary, catalog, marker);
            if (awaited == null) {
                return catalog;
            } else if (!awaited.equals(previous)) {
                previous = awaited;
                deadline = Deadline.after(PROGRESS_TIMEOUT);
            } else if (deadline.hasPassed()) {
                return catalog;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Returns the first segment of the latest gap if the primary still has it.
    private static @Nullable String awaitedSegment(
            SqlSession primary, Catalog catalog, WalMarker marker) {
        List<RecoveryWindow.WalGap> gaps =
                RecoveryWindow.of(catalog, marker.segment().timeline()).gaps();
        if (gaps.isEmpty()) {
            return null;
        }
        String segment = gaps.getLast().first().toString();
        try {
            String size =
                    primary.value(
                            "SELECT size FROM pg_catalog.pg_stat_file('pg_wal/%s', true)"
                                    .formatted(segment));
            return size == null ? null : segment;
        } catch (SqlFailure _) {
            return null;
        }
    }
}
