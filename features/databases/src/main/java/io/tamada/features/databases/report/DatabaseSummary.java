package io.tamada.features.databases.report;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One database.
///
/// @param state `ready`, `creating`, `disabled`, `missing` if somebody has dropped it with SQL, or
///     `unmanaged` if Tamada has neither created nor adopted it.
/// @param connections the number of client connections on the primary.
/// @param applications the attached applications.
/// @param dropAt when a disabled database will be dropped.
public record DatabaseSummary(
        String name,
        String owner,
        String state,
        long sizeBytes,
        int connections,
        List<String> applications,
        @Nullable Instant dropAt) {

    public static final String PATH = "/v1/databases";

    /// @param databases in the order of their names.
    public record DatabaseList(List<DatabaseSummary> databases) {}
}
