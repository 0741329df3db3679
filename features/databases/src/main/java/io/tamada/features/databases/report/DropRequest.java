package io.tamada.features.databases.report;

import io.tamada.rest.api.ProblemException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks for a database to be disabled and dropped.
///
/// @param delay how long the database stays disabled before it is dropped, such as `0` or `7d`; by
///     default 24 hours.
/// @param backup whether a backup must succeed first if the cluster has backups; by default true.
/// @param confirm the name of the cluster, which is required if the drop destroys that cluster.
public record DropRequest(
        @Nullable String delay, @Nullable Boolean backup, @Nullable String confirm) {

    /// The code of the problem that reports a missing or wrong confirmation.
    public static final String CONFIRMATION_REQUIRED = "confirmation_required";

    /// Refuses a confirmation that was meant for another database or cluster.
    ///
    /// @param clusters the cluster of the database, and the one that received the request.
    public static void checkConfirmation(
            @Nullable String confirm, String database, List<String> clusters) {
        if (confirm != null && !confirm.equals(database) && !clusters.contains(confirm)) {
            throw ProblemException.invalidRequest(
                    "confirmation: found '%.80s', expected the name of the database, %s, or of its cluster, %s. Nothing was changed."
                            .formatted(confirm, database, clusters.getFirst()));
        }
    }
}
