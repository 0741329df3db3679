package io.tamada.rest.document;

import io.micrometer.core.instrument.Tags;
import io.tamada.core.postgres.Storage;
import io.tamada.core.postgres.Storage.Space;
import org.jspecify.annotations.Nullable;

/// The metrics of the server's storage.
final class StorageMetrics {

    private StorageMetrics() {}

    static void write(Metrics metrics, Storage storage) {
        if (storage.equals(Storage.UNPROBED)) {
            return;
        }
        metrics.gauge(
                "tamada_storage_takes_writes",
                "1 if the last test write to the storage succeeded, 0 if it failed or is hanging.",
                storage.verdict() instanceof Storage.Good);
        free(metrics, "data", storage.data());
        free(metrics, "wal", storage.wal());
    }

    private static void free(Metrics metrics, String what, @Nullable Space space) {
        if (space != null) {
            metrics.gauge(
                    "tamada_disk_free_bytes",
                    "Free disk space in bytes for the data directory, and for the WAL if it"
                            + " is on another file system.",
                    Tags.of("filesystem", what),
                    (double) space.freeBytes());
        }
    }
}
