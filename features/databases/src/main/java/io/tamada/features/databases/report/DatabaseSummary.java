package io.tamada.features.databases.report;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.features.databases.model.Attachment;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One database.
///
/// @param state `ready`, `creating`, `disabled`, `missing` if somebody has dropped it with SQL,
///     `unmanaged` if Tamada has neither created nor adopted it, or `replaced` after a changeover.
/// @param connections the number of client connections on the primary.
/// @param applications the attached applications.
/// @param dropAt when a disabled database will be dropped.
/// @param cluster the cluster that has the database.
/// @param attachments the attachments whose variables applications get. A copy of a catalog has
///     none of those of the original.
/// @param dedicated whether the cluster was created for this database.
/// @param copy whether the database is a copy of one in another cluster, as in a fork.
@RecordBuilder
public record DatabaseSummary(
        String name,
        String owner,
        String state,
        long sizeBytes,
        int connections,
        List<String> applications,
        @Nullable Instant dropAt,
        String cluster,
        List<Attachment> attachments,
        boolean dedicated,
        boolean copy)
        implements DatabaseSummaryBuilder.With {

    public static final String PATH = "/v1/databases";

    /// @param databases in the order of their names.
    /// @param problems why the databases of some clusters are missing from the list.
    public record DatabaseList(List<DatabaseSummary> databases, List<String> problems) {}
}
