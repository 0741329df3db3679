package io.tamada.postgres.config;

import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The replication origins of a data directory, in which subscriptions record their progress.
/// PostgreSQL neither starts nor recovers if it has room for fewer of them than the data has.
///
/// @param parameter the parameter that limits their number in this version.
/// @param count the number of origins at the last checkpoint.
public record ReplicationOrigins(String parameter, int count) {

    /// Neither the control file nor the WAL records the limit, so a recovery cannot know how many
    /// origins it will create. Room for this many takes less than a megabyte.
    private static final int RESERVE = 1000;

    /// Earlier versions use `max_replication_slots` instead of [#OWN_LIMIT].
    public static final int FIRST_VERSION_WITH_OWN_LIMIT = 18;

    public static final String OWN_LIMIT = "max_active_replication_origins";
    public static final int DEFAULT_LIMIT = 10;

    /// The checkpoint file has a magic number, the entries, and a checksum.
    private static final int FRAME_BYTES = 8;

    private static final int ENTRY_BYTES = 16;

    public static ReplicationOrigins of(Path dataDirectory) throws IOException {
        String version = DurableFiles.readOrNull(dataDirectory.resolve("PG_VERSION"));
        boolean hasOwnLimit =
                version != null
                        && version.strip().matches("\\d{2,3}")
                        && Integer.parseInt(version.strip()) >= FIRST_VERSION_WITH_OWN_LIMIT;
        Path file = dataDirectory.resolve("pg_logical/replorigin_checkpoint");
        long size = Files.exists(file) ? Files.size(file) : FRAME_BYTES;
        return new ReplicationOrigins(
                hasOwnLimit ? OWN_LIMIT : "max_replication_slots",
                (int) ((size - FRAME_BYTES) / ENTRY_BYTES));
    }

    /// Returns a value of [#parameter] with which the WAL after the checkpoint can be replayed.
    public int limitForRecovery() {
        return count + RESERVE;
    }
}
