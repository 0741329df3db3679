package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LeaderSessions;
import io.tamada.features.topology.plan.PlanEstimates;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Queries the primary for the size of the data and for the progress of a new standby.
public final class PrimaryQueries {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Measuring the databases reads every directory, and needs no credentials from the client.
    private static final Duration SIZE_LIFETIME = Duration.ofSeconds(30);

    private static final String SIZES =
            """
            SELECT (SELECT sum(pg_catalog.pg_database_size(oid))::bigint FROM pg_catalog.pg_database),
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('max_wal_size')),
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('shared_buffers'))
            """;

    private static final String PROGRESS =
            """
            SELECT (SELECT coalesce(max(backup_streamed), 0) FROM pg_catalog.pg_stat_progress_basebackup),
                   (SELECT coalesce(max(backup_total), 0) FROM pg_catalog.pg_stat_progress_basebackup)
            """;

    /// How far the running base backup has come. Both numbers are zero if none is running.
    record CloneProgress(long copiedBytes, long totalBytes) {}

    private record MeasuredSizes(PlanEstimates sizes, Monotonic at) {}

    private final FeatureContext context;
    private @Nullable MeasuredSizes measured;

    PrimaryQueries(FeatureContext context) {
        this.context = context;
    }

    /// @throws ProblemException if the primary cannot be queried.
    public synchronized PlanEstimates sizes(ClusterView view) {
        Monotonic now = context.clock().now();
        if (measured == null || now.isAtOrAfter(measured.at().plus(SIZE_LIFETIME))) {
            try (SqlSession session = LeaderSessions.open(context, view, TIMEOUT)) {
                SqlRow row = session.row(SIZES);
                measured =
                        new MeasuredSizes(
                                new PlanEstimates(row.number(1), row.number(2), row.number(3)),
                                now);
            } catch (SqlFailure failure) {
                throw ProblemException.unavailable(
                        "The size of the databases cannot be measured: " + failure.getMessage());
            }
        }
        return measured.sizes();
    }

    CloneProgress cloneProgress(ClusterView view) {
        try (SqlSession session = LeaderSessions.open(context, view, TIMEOUT)) {
            SqlRow row = session.row(PROGRESS);
            return new CloneProgress(row.number(1), row.number(2));
        } catch (SqlFailure | ProblemException _) {
            // The step must time out even if the primary cannot be queried.
            return new CloneProgress(0, 0);
        }
    }
}
