package io.tamada.features.databases.report;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.features.databases.model.Attachment;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One database.
///
/// @param state `ready`, `creating`, `importing`, `disabled`, `missing` if somebody has dropped it
///     with SQL, `unmanaged` if Tamada has neither created nor adopted it, or `replaced` after a
///     changeover.
/// @param connections the number of client connections on the primary.
/// @param applications the applications of `attachments`.
/// @param dropAt when a disabled database will be dropped.
/// @param cluster the cluster that has the database; empty if an earlier release has responded.
/// @param attachments the attachments whose variables applications get. A copy of a catalog has
///     none of those of the original.
/// @param otherAttachments the attachments in the catalog that have the addresses of another
///     dedicated cluster, such as a follower.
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
        List<Attachment> otherAttachments,
        boolean dedicated,
        boolean copy)
        implements DatabaseSummaryBuilder.With {

    public static final String PATH = "/v1/databases";

    /// The responses of earlier releases lack these fields.
    public DatabaseSummary {
        cluster = Objects.requireNonNullElse(cluster, "");
        attachments = Objects.requireNonNullElse(attachments, List.of());
        otherAttachments = Objects.requireNonNullElse(otherAttachments, List.of());
    }

    /// Returns this database with other attachments, and with their applications.
    public DatabaseSummary attachedTo(List<Attachment> all) {
        return this.withAttachments(all)
                .withApplications(
                        all.stream().map(Attachment::application).distinct().sorted().toList());
    }

    /// @param databases in the order of their names.
    /// @param problems why the databases of some clusters are missing from the list.
    public record DatabaseList(List<DatabaseSummary> databases, List<String> problems) {
        public DatabaseList {
            problems = Objects.requireNonNullElse(problems, List.of());
        }
    }
}
