package io.tamada.features.clusters.changeover;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyObstacle;
import io.tamada.features.logical.CopyRelaxation;
import io.tamada.features.logical.CopyTools;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.RoleCopy;
import io.tamada.features.logical.RowComparison;
import io.tamada.features.logical.SchemaCopy;
import io.tamada.features.logical.ScratchTarget;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// Copies the roles and the schemas of a cluster to a temporary server of the new version, and
/// compares them as a changeover does. The cluster is only read.

record ChangeoverRehearsal(
        ChangeoverCluster old, AcceptedDifferences accepted, Diagnosis diagnosis) {

    private static final String SUBJECT = "schemas";

    /// All rehearsals of an agent use one directory.
    private static final ReentrantLock TURN = new ReentrantLock();

    void run(HostMachine host, int major) throws InterruptedException {
        Path binaries =
                PostgresBinDirectory.installed(
                                host.context().server().settings().binaries().directory())
                        .get(major);
        if (binaries == null) {
            diagnosis.warn(
                    SUBJECT,
                    "they cannot be tried on %s, which lacks PostgreSQL %d"
                            .formatted(host.name(), major),
                    "the changeover compares them before it moves the applications");
            return;
        }
        Path directory = host.context().stateDirectory().resolve("changeover-rehearsal");
        TURN.lockInterruptibly();
        try (SqlSession source = old.connect();
                var server = ScratchTarget.start(binaries, directory, source);
                CopyTools tools = server.tools(old)) {
            rehearse(server, tools, ChangeoverCluster.databases(source));
        } catch (IOException | SqlFailure failure) {
            diagnosis.fail(
                    SUBJECT, "the rehearsal of the copy has failed: " + failure.getMessage(), "");
        } finally {
            TURN.unlock();
        }
    }

    private DatabasePair pair(ScratchTarget server, String database) {
        return new DatabasePair(old, server, database, accepted, DatabasePair.LONG_TIMEOUT);
    }

    private void rehearse(ScratchTarget server, CopyTools tools, List<String> databases)
            throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> differences = new ArrayList<>();
        try (DatabasePair main = pair(server, ChangeoverCluster.MAIN_DATABASE)) {
            var definitions = new DefinitionComparison(main, old.ownRoles());
            RoleCopy.run(main, tools, "SELECT");
            for (String database :
                    Stream.concat(databases.stream(), Stream.of(ChangeoverCluster.TEMPLATE))
                            .toList()) {
                try (DatabasePair pair = pair(server, database)) {
                    differences.addAll(rehearse(pair, tools, definitions));
                }
            }
            differences.addAll(definitions.ofCluster(main.source(), main.target(), accepted));
        }
        differences.forEach(difference -> diagnosis.add(difference.finding()));
        if (differences.isEmpty()) {
            diagnosis.ok(
                    SUBJECT, "a rehearsal has copied all definitions, and has found no difference");
        }
    }

    private List<CopyDifference> rehearse(
            DatabasePair pair, CopyTools tools, DefinitionComparison definitions)
            throws IOException, SqlFailure, InterruptedException {
        for (String rejection : SchemaCopy.run(pair, tools)) {
            diagnosis.warn("database " + pair.name(), "the new version rejects " + rejection, "");
        }
        var relaxation = new CopyRelaxation(pair);
        List<String> functions = relaxation.losingSearchPath();
        if (!functions.isEmpty()) {
            diagnosis.warn(
                    "database " + pair.name(),
                    "since PostgreSQL 17, ANALYZE, REINDEX and REFRESH MATERIALIZED VIEW call these functions with only pg_catalog in the search path: "
                            + CopyObstacle.abbreviated(functions),
                    "if they need another one, run ALTER FUNCTION ... SET search_path");
        }
        List<CopyDifference> differences =
                new ArrayList<>(definitions.ofDatabase(pair, relaxation.restoration()));
        var rows = new RowComparison(pair);
        differences.addAll(rows.of(rows.unpublished()));
        return differences;
    }
}
