package io.tamada.features.imports.run;

import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.server.ForeignServer;
import io.tamada.features.imports.server.LocalTarget;
import io.tamada.features.imports.server.TargetSchema;
import io.tamada.features.imports.server.WriteBlock;
import io.tamada.features.logical.CopyCompletion;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyProgress;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.SequenceCopy;
import io.tamada.features.logical.SmallTableCopy;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Ends an import: it stops the writes in the source, completes the copy, and opens it.
record ImportCutover(ImportResources resources) {

    /// The new database has this step after its last row. Any server that has the step has all
    /// rows.
    static final String SEALED = "sealed";

    /// Writes are stopped only if the target applies a commit within this time.
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STANDBY_TIMEOUT = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /// Seals a copy from a dump.
    void sealDump() throws IOException, SqlFailure, InterruptedException {
        ImportPlan plan = resources.plan();
        try (SqlSession owner = resources.target().owner()) {
            if (plan.method() == ImportMethod.DUMP) {
                try (DatabasePair pair = resources.pair(ForeignServer.TIMEOUT, List.of())) {
                    requireBlockOfDump(pair);
                    new SequenceCopy(pair).copy();
                }
            }
            seal(owner);
        }
    }

    private void requireBlockOfDump(DatabasePair pair) throws IOException, SqlFailure {
        var block = new WriteBlock(resources.plan(), pair.source());
        if (resources.plan().locksSource()
                && !block.isInEffect(
                        Long.parseLong(
                                pair.progress()
                                        .startingWith(pair.target(), InitialCopy.BLOCK)
                                        .getFirst()))) {
            throw new ImportFailure(
                    "The source has accepted writes during the import, because a table was created or a trigger of the import was changed. Start the import again.");
        }
    }

    /// Seals a replicated copy. If that fails, the source accepts writes, and the import continues.
    void sealReplica(List<String> accepted) throws IOException, SqlFailure, InterruptedException {
        try (DatabasePair pair = resources.pair(ForeignServer.TIMEOUT, accepted);
                DatabasePair slow = resources.pair(DatabasePair.LONG_TIMEOUT, accepted)) {
            var block = new WriteBlock(resources.plan(), pair.source());
            var rows = new RowComparison(slow);
            var completion =
                    new CopyCompletion(
                            pair, DefinitionComparison.ofImport(slow), /* hasRows= */ true);
            requireNoSubscription(pair.source());
            CopyDifference.requireNone(DefinitionComparison.ofImport(slow).ofDatabase(slow, ""));
            resources.activity().note(ImportActivity.ImportProblem.DEFINITIONS, null);
            CopyDifference.requireNone(resources.applicationDifferences(slow));
            try (SqlSession superuser = resources.target().superuser()) {
                superuser.execute(SmallTableCopy.permission(resources.plan().scope()));
            }
            block.prepare();
            rows.forgetKeyless();
            String signature = rows.signature();
            RowComparison.RowsResult altered = rows.ofPublished();
            CopyDifference.requireNone(altered.differences());
            if (!altered.busy().isEmpty()) {
                throw new IOException(
                        "A long transaction or VACUUM in the source keeps %s from being compared again."
                                .formatted(altered.busy().getFirst()));
            } else if (!completion.prepare(slow)) {
                throw new IOException("Another program is comparing the source.");
            }
            CopyProgress.drain(pair, CATCH_UP_TIMEOUT);
            CopyProgress.drain(pair, MAX_DELAY);
            stopAndComplete(block, completion, new RowComparison(pair), signature);
            try {
                seal(pair.target());
            } catch (SqlFailure failure) {
                // This is no refusal, because the seal may have been committed. The next check
                // finds out.
                LoggerFactory.getLogger(ImportCutover.class)
                        .warn("The copy may not be sealed: {}", failure.getMessage());
            }
        }
    }

    private void stopAndComplete(
            WriteBlock block, CopyCompletion completion, RowComparison rows, String signature)
            throws IOException, SqlFailure, InterruptedException {
        long number = block.close();
        try {
            block.awaitWriters();
            completion.finish();
            if (!block.isInEffect(number) || !rows.signature().equals(signature)) {
                throw new IOException("The schema of the source has changed just now.");
            }
        } catch (IOException | SqlFailure failure) {
            // The first session may be broken, or in a transaction that has failed.
            try (SqlSession source = resources.source().connect()) {
                new WriteBlock(resources.plan(), source).open(number);
            }
            throw failure;
        }
    }

    /// A subscription writes without firing the triggers of the block.
    private static void requireNoSubscription(SqlSession source) throws IOException, SqlFailure {
        String name =
                source.value(
                        "SELECT subname FROM pg_subscription WHERE subenabled AND subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())");
        if (name != null) {
            throw new IOException(
                    "The subscription %s writes to the source. Run ALTER SUBSCRIPTION %s DISABLE there."
                            .formatted(name, SqlSession.identifier(name)));
        }
    }

    private void seal(SqlSession owner) throws SqlFailure, InterruptedException {
        resources.plan().scope().progress().record(owner, SEALED);
        awaitStandbys();
    }

    void open(String actor) throws IOException, SqlFailure, InterruptedException {
        ImportPlan plan = resources.plan();
        LocalTarget target = resources.target();
        try (SqlSession superuser = target.superuser();
                SqlSession owner = target.owner()) {
            new TargetSchema(plan).complete(superuser, owner);
        }
        resources.targets().open(plan.database(), plan.name(), actor);
        awaitStandbys();
        resources.activity().enter(ImportState.OPEN);
    }

    /// A commit waits only for synchronous standbys. The others get a short time, because the
    /// applications are waiting.
    private void awaitStandbys() throws SqlFailure, InterruptedException {
        try (SqlSession local = resources.local()) {
            String position = local.row("SELECT pg_current_wal_flush_lsn()").text(1);
            Deadline deadline = Deadline.after(STANDBY_TIMEOUT);
            while (!deadline.hasPassed()
                    && !local.rows(
                                    "SELECT FROM pg_stat_replication WHERE state = 'streaming' AND flush_lsn < ?::pg_lsn",
                                    position)
                            .isEmpty()) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }
}
