package io.tamada.features.imports.run;

import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.run.ImportActivity.ImportProblem;
import io.tamada.features.imports.server.ImportSlot;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.MaterializedViews;
import io.tamada.features.logical.RowComparison;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compares a copy with its source, and watches its replication.
record CopyVerification(ImportResources resources) {

    /// The new database has this step when it has been compared and analyzed.
    static final String VERIFIED = "verified";

    private static final String ANALYZED = "analyzed";

    /// A worker that fails is started again after five seconds.
    private static final int MAX_ERRORS = 4;

    /// The target applies this much WAL within about a second.
    private static final long MAX_LAG_BYTES = 16 << 20;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(10);

    void run() throws IOException, SqlFailure, InterruptedException {
        ImportPlan plan = resources.plan();
        resources.activity().enter(ImportState.COMPARING);
        try (SqlSession owner = resources.target().owner()) {
            // The refresh of the materialized views needs the statistics.
            if (!plan.scope().progress().has(owner, ANALYZED)) {
                var _ = owner.runInterruptibly("ANALYZE");
                plan.scope().progress().record(owner, ANALYZED);
            }
            if (plan.method() == ImportMethod.FILE || compare()) {
                plan.scope().progress().record(owner, VERIFIED);
            }
        }
    }

    /// Returns false if a table has to be compared later.
    private boolean compare() throws IOException, SqlFailure, InterruptedException {
        ImportPlan plan = resources.plan();
        try (DatabasePair pair = resources.pair(DatabasePair.LONG_TIMEOUT, List.of())) {
            var rows = new RowComparison(pair, new ComparisonProgress(pair));
            var views = new MaterializedViews(pair);
            if (plan.replicates()) {
                RowComparison.RowsResult result = rows.ofPublished();
                ImportFailure.requireNone("", result.differences());
                resources
                        .activity()
                        .note(
                                ImportProblem.BUSY_TABLE,
                                result.busy().isEmpty()
                                        ? null
                                        : "The comparison waits until no long transaction or VACUUM changes %s in the source."
                                                .formatted(result.busy().getFirst()));
                if (!result.busy().isEmpty()) {
                    Thread.sleep(RETRY_INTERVAL);
                    return false;
                }
                // The views are refreshed again at the end, where a difference can still be
                // accepted.
                var _ = views.refresh();
            } else {
                String cause =
                        plan.locksSource()
                                ? ""
                                : "The source may have been written to during the import. Stop the applications, and start it again. ";
                ImportFailure.requireNone(
                        cause, DefinitionComparison.ofImport(pair).ofDatabase(pair, ""));
                ImportFailure.requireNone("", resources.applicationDifferences(pair));
                ImportFailure.requireNone(cause, rows.of(rows.unpublished()));
                ImportFailure.requireNone(cause, largeObjects(pair));
                ImportFailure.requireNone("", views.refresh());
                ImportFailure.requireNone("", views.compare());
            }
            return true;
        }
    }

    /// Compares the large objects in pieces, because one can exceed the size of a value.
    private static List<CopyDifference> largeObjects(DatabasePair pair)
            throws IOException, SqlFailure, InterruptedException {
        String name = pair.nameOf("large objects");
        String query =
                """
                WITH RECURSIVE piece AS (
                  SELECT oid, 0::bigint AS next, '' COLLATE "C" AS data, true AS has_more FROM pg_largeobject_metadata
                  UNION ALL SELECT oid, next + 1048576, hashtextextended(encode(bytes, 'hex'), 0)::text, length(bytes) = 1048576
                  FROM piece, lo_get(oid, next, 1048576) AS bytes WHERE has_more)
                SELECT count(*) || ' ' || coalesce(sum(hashtextextended(oid || ' ' || next || ' ' || data, 0)), 0) FROM piece
                """;
        return pair.accepted().has(name)
                        || Objects.equals(
                                pair.source().runInterruptibly(query),
                                pair.target().runInterruptibly(query))
                ? List.of()
                : List.of(new CopyDifference(name, "the copy has other contents"));
    }

    /// Returns what the target still lacks, or null if it and its standbys have caught up.
    @Nullable String lag() throws IOException, SqlFailure {
        ImportActivity activity = resources.activity();
        resources.requireHealth();
        try (DatabasePair pair = resources.pair(QUERY_TIMEOUT, List.of());
                SqlSession local = resources.local()) {
            ImportSlot.SlotUsage slot = new ImportSlot(resources.plan(), pair.source()).require();
            long errors =
                    local.row(
                                    "SELECT coalesce(sum(apply_error_count), 0) FROM pg_stat_subscription_stats WHERE subname = ?",
                                    resources.plan().name())
                            .number(1);
            if (activity.errorsWithoutProgress(slot.confirmed(), errors) >= MAX_ERRORS) {
                String cause =
                        "The replication keeps failing; PostgreSQL's log on %s has the error."
                                .formatted(resources.context().cluster().name());
                List<CopyDifference> changes =
                        DefinitionComparison.ofImport(pair).ofDatabase(pair, "");
                throw new ImportFailure(
                        changes.isEmpty()
                                ? cause
                                : "%s %s Start the import again, and run no migrations until it has finished."
                                        .formatted(cause, describe(changes)));
            }
            watchDefinitions(pair);
            String lag = null;
            if (slot.lagBytes() > MAX_LAG_BYTES
                    || local.rows(
                                    "SELECT FROM pg_stat_subscription WHERE subname = ? AND pid IS NOT NULL",
                                    resources.plan().name())
                            .isEmpty()) {
                lag = "The copy has not applied the recent changes of the source yet.";
            } else if (local.value(
                            "SELECT pid FROM pg_stat_replication WHERE state = 'streaming' AND pg_current_wal_lsn() - flush_lsn > "
                                    + MAX_LAG_BYTES)
                    != null) {
                lag = "The standbys of this cluster have not received the copy yet.";
            }
            activity.enter(
                    lag != null
                            ? ImportState.CATCHING_UP
                            : pair.progress().has(pair.target(), VERIFIED)
                                    ? ImportState.IN_STEP
                                    : ImportState.COMPARING);
            return lag;
        }
    }

    private void watchDefinitions(DatabasePair pair) throws IOException, SqlFailure {
        ImportActivity activity = resources.activity();
        if (!activity.isComparisonDue()) {
            return;
        }
        long beganNanos = System.nanoTime();
        var definitions = DefinitionComparison.ofImport(pair);
        String fingerprint = definitions.fingerprint(pair);
        if (!activity.hasCompared(fingerprint)) {
            List<CopyDifference> changes = definitions.ofDatabase(pair, "");
            activity.note(
                    ImportProblem.DEFINITIONS,
                    changes.isEmpty()
                            ? null
                            : describe(changes)
                                    + " Reverse the change, or cancel the import and start it again, or name the objects in tamada db import finish --accept.");
        }
        activity.compared(fingerprint, beganNanos);
    }

    private static String describe(List<CopyDifference> changes) {
        return "The schema of the source has changed: %s%s."
                .formatted(
                        changes.stream()
                                .limit(3)
                                .map(it -> "\"%s\" %s".formatted(it.name(), it.text()))
                                .collect(Collectors.joining("; ")),
                        changes.size() > 3
                                ? "; and %d other objects differ".formatted(changes.size() - 3)
                                : "");
    }

    /// Counts the tables whose comparison has begun, and the bytes of those before them.
    private final class ComparisonProgress implements Consumer<String> {
        private final DatabasePair pair;
        private int tables;
        private long bytes;

        ComparisonProgress(DatabasePair pair) {
            this.pair = pair;
        }

        @Override
        public void accept(String table) {
            resources
                    .activity()
                    .report(
                            ++tables,
                            resources.plan().tables(),
                            bytes,
                            resources.plan().tableBytes());
            try {
                bytes +=
                        pair.target()
                                .row("SELECT coalesce(pg_table_size(to_regclass(?)), 0)", table)
                                .number(1);
            } catch (IOException | SqlFailure _) {
                // The comparison of the table reports the failure.
            }
        }
    }
}
