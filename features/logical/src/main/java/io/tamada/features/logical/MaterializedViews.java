package io.tamada.features.logical;

import io.tamada.features.logical.RelationReader.RowChecksum;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Refreshes the materialized views of the copy, which logical replication does not fill. A view is
/// refreshed again if its rows in the source have changed since, so it is never older than there.

public record MaterializedViews(DatabasePair pair) {

    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);
    private static final String NOT_POPULATED = "55000";

    /// Lists the populated views and those that they read, with each view after those that it
    /// reads.
    private static final String VIEWS =
            """
            WITH RECURSIVE used AS (
                SELECT oid, 0 AS depth FROM pg_class WHERE relkind = 'm' AND relispopulated
                UNION SELECT refobjid, depth + 1 FROM used JOIN pg_rewrite AS r ON ev_class = used.oid AND rulename = '_RETURN'
                    JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid AND refclassid = 'pg_class'::regclass
                WHERE refobjid <> used.oid AND depth < 100)
            SELECT c.oid::regclass::text, pg_get_userbyid(relowner), relispopulated FROM used JOIN pg_class AS c ON c.oid = used.oid
            WHERE relkind = 'm' GROUP BY c.oid, relowner, relispopulated ORDER BY max(depth) DESC, 1
            """;

    private String nameOf(String view) {
        return pair.nameOf("rows of materialized view " + view);
    }

    /// Names the present rows of a view in the source.
    private String stepOf(SqlRow view) throws IOException, SqlFailure, InterruptedException {
        RowChecksum rows =
                view.isTrue(3)
                        ? new RelationReader(pair, view.text(1)).checksum(pair.source())
                        : RowChecksum.EMPTY;
        return "refreshed %s at %d %s".formatted(view.text(1), rows.rows(), rows.sum());
    }

    private boolean isInTarget(String view, String condition) throws IOException, SqlFailure {
        return !pair.target()
                .rows("SELECT FROM pg_class WHERE oid = to_regclass(?) AND " + condition, view)
                .isEmpty();
    }

    public boolean exist() throws IOException, SqlFailure {
        return !pair.source().rows("SELECT FROM pg_class WHERE relkind = 'm' LIMIT 1").isEmpty();
    }

    /// Refreshes the views that are outdated in the copy.
    ///
    /// @return the views that could not be refreshed.
    public List<CopyDifference> refresh() throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> failures = new ArrayList<>();
        // A function may read a view that comes later, so a round is repeated while it helps.
        int postponed = Integer.MAX_VALUE;
        while (true) {
            int earlier = postponed;
            postponed = 0;
            failures.clear();
            try (var cursor = new SqlCursor(pair.source(), VIEWS)) {
                for (var views = cursor.fetch(); !views.isEmpty(); views = cursor.fetch()) {
                    for (SqlRow view : views) {
                        postponed += refreshOrPostpone(view, failures) ? 0 : 1;
                    }
                }
            }
            if (postponed == 0 || postponed >= earlier) {
                return failures;
            }
        }
    }

    /// @return false if the view reads one that is not populated yet.
    private boolean refreshOrPostpone(SqlRow view, List<CopyDifference> failures)
            throws IOException, SqlFailure, InterruptedException {
        if (!isInTarget(view.text(1), "true")) {
            return true;
        }
        String step = stepOf(view);
        if (pair.progress().has(pair.target(), step)) {
            return true;
        }
        CopyProgress.drain(pair, DRAIN_TIMEOUT);
        try {
            refresh(view.text(1), view.text(2), step);
            return true;
        } catch (SqlFailure failure) {
            if (failure.state().matches("|08...|57...")) {
                throw failure;
            } else if (view.isTrue(3)
                    && !pair.accepted().has(nameOf(view.text(1)))
                    && failures.size() < DefinitionComparison.MAX_DIFFERENCES) {
                failures.add(
                        new CopyDifference(
                                nameOf(view.text(1)),
                                "the refresh fails in the copy: "
                                        + String.valueOf(failure.getMessage())
                                                .lines()
                                                .findFirst()
                                                .orElse("")));
            }
            return !failure.state().equals(NOT_POPULATED);
        }
    }

    /// All statements are sent at once, so the driver never sees the owner's `DateStyle`.
    private void refresh(String view, String owner, String step)
            throws IOException, SqlFailure, InterruptedException {
        var relaxation = new CopyRelaxation(pair);
        List<String> statements = new ArrayList<>();
        statements.add("BEGIN");
        statements.add(relaxation.forcedRowSecurity(true));
        boolean isForeign = pair.scope().isForeign();
        if (!isForeign) {
            statements.add("SET LOCAL ROLE " + SqlSession.identifier(owner));
        }
        (isForeign
                        ? Map.of(
                                "search_path",
                                pair.scope().searchPath(),
                                "TimeZone",
                                pair.scope().timeZone())
                        : OwnerSettings.of(pair.source(), owner))
                .forEach((name, value) ->
                        statements.add(
                                "SELECT pg_catalog.set_config(%s, %s, true)"
                                        .formatted(
                                                SqlSession.literal(name),
                                                SqlSession.literal(value))));
        Collections.addAll(
                statements,
                "REFRESH MATERIALIZED VIEW " + view,
                "ANALYZE " + view,
                "SET LOCAL search_path = pg_catalog; SET LOCAL ROLE NONE",
                relaxation.forcedRowSecurity(false),
                // The view may later have the same rows again as at an earlier refresh.
                pair.progress().removal("refreshed %s at ".formatted(view)),
                pair.progress().insertion(step),
                "COMMIT");
        try (SqlSession session = pair.openTarget()) {
            var _ = session.runInterruptibly(String.join(";", statements));
        }
    }

    /// Finds the views that have rows only in the source. Newer rows are no difference.
    public List<CopyDifference> compare() throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> differences = new ArrayList<>();
        try (var cursor = new SqlCursor(pair.source(), VIEWS)) {
            for (var views = cursor.fetch();
                    !views.isEmpty() && differences.size() < DefinitionComparison.MAX_DIFFERENCES;
                    views = cursor.fetch()) {
                compare(views, differences);
            }
        }
        return differences;
    }

    private void compare(List<SqlRow> views, List<CopyDifference> differences)
            throws IOException, SqlFailure, InterruptedException {
        for (SqlRow row : views) {
            String view = row.text(1);

            if (!row.isTrue(3) || pair.accepted().has(nameOf(view)) || !isInTarget(view, "true")) {
                continue;
            }
            var contents = new RelationReader(pair, view);
            if (!isInTarget(view, "relispopulated")) {
                differences.add(new CopyDifference(nameOf(view), "the copy is not populated"));
            } else if (contents.hasRows(pair.source()) && !contents.hasRows(pair.target())) {
                differences.add(
                        new CopyDifference(
                                nameOf(view),
                                "they would be lost, because a refresh finds no rows"));
            }
        }
    }
}
