package io.tamada.postgres.server;

import io.tamada.core.wal.Lsn;
import io.tamada.postgres.files.WalSegments;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Copies WAL from the backup repository into `pg_wal` of one running standby, which finds the
/// files by itself. Unlike with a `restore_command`, the server never waits for the repository, so
/// a repository that hangs cannot delay a promotion.
final class WalFetcher {

    private final InstanceParts instance;
    private final RepositoryWal repository;

    /// The end of the last segment that was fetched.
    private Lsn fetchedUpTo = Lsn.ZERO;

    private volatile @Nullable String failure;

    WalFetcher(InstanceParts instance) {
        this.instance = instance;
        this.repository = new RepositoryWal(instance.settings(), "fetch-wal");
    }

    /// Whether the cluster has a repository. A `restore_command` of the user takes precedence.
    boolean isAvailable() {
        return !instance.configuration().restores() && repository.exists();
    }

    boolean hasFetched() {
        return !fetchedUpTo.equals(Lsn.ZERO);
    }

    /// Returns why the segment that the standby needs now could not be fetched, or null.
    @Nullable String failure() {
        return failure;
    }

    /// Fetches the segment that begins at `needed`, and some of the following ones.
    ///
    /// @param isWanted whether the same server still lacks WAL from the same upstream.
    void fetch(WalSegments segments, Lsn needed, BooleanSupplier isWanted)
            throws InterruptedException {
        Lsn next = Lsn.max(needed, fetchedUpTo);
        while (next.bytesSince(needed) <= RepositoryWal.READ_AHEAD_BYTES
                && isWanted.getAsBoolean()) {
            String error = repository.fetch(segments.nameOf(next), isWanted);
            // The upstream may have the later segments.
            failure = next.equals(needed) ? error : null;
            if (error != null) {
                return;
            }
            next = new Lsn(next.value() + segments.size());
            fetchedUpTo = next;
        }
    }
}
