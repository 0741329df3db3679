package io.tamada.features.upgrade;

import io.tamada.core.postgres.Upstream;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyServer;
import io.tamada.features.logical.DatabasePair;
import io.tamada.features.logical.DefinitionComparison;
import io.tamada.features.logical.DumpFailure;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Restores the schemas into the empty cluster of the new version, in the mode that `pg_upgrade`
/// uses. `pg_upgrade --check` omits this, so it overlooks a view of a removed catalog column, for
/// example. The result is then compared with the present cluster, because a dump omits some
/// objects. The cluster must be initialized again afterward.
record SchemaTrial(UpgradeSite site, PgUpgradeRun programs) {

    /// The subject of the finding.
    static final String SUBJECT = "schemas";

    /// The dump begins by dropping all roles, which fails for the one that restores it.
    private static final String OWN_ROLE_ERROR = "current user cannot be dropped";

    /// @param rejected the first object that the new version rejects, with the error; null if none.
    /// @param differences what the new version would not have as the present one has it.
    record SchemaVerdict(@Nullable String rejected, List<CopyDifference> differences) {}

    /// @throws IOException if the trial itself has failed.
    SchemaVerdict run(String owner) throws IOException, InterruptedException {
        Path cluster = site.directory().fresh();
        Path dump = cluster.resolve("tamada-schemas.sql");
        Path links = Files.createTempDirectory(PgUpgradeRun.TEMPORARY_PREFIX);
        try (NewClusterServer server = programs.newServer()) {
            Upstream source = site.context().server().sessions().localPlace();
            String host = PgUpgradeRun.hostForTools(source, links.resolve("source"));
            Map<String, String> variables =
                    new HashMap<>(PgUpgradeRun.ownSettings(site.directory().data()));
            variables.putAll(programs.password());
            programs.require(
                    "pg_dumpall",
                    List.of(
                            "--binary-upgrade",
                            "--schema-only",
                            // pg_upgrade also recreates postgres and template1, with their locales
                            // and settings.
                            "--clean",
                            "--if-exists",
                            "--no-role-passwords",
                            "--no-sync",
                            "--no-password",
                            "--host=" + host,
                            "--port=" + source.port(),
                            "--username=" + owner,
                            "--file=" + dump),
                    variables);
            server.start(NewClusterServer.BINARY_UPGRADE + " -c fsync=off");
            server.installGuard();
            Tool.ToolResult restore =
                    programs.run(
                            "psql",
                            List.of(
                                    "--no-psqlrc",
                                    "--quiet",
                                    "--output=/dev/null",
                                    "--set=VERBOSITY=terse",
                                    "--host=" + server.sockets(),
                                    "--port=" + NewClusterServer.PORT,
                                    "--username=" + owner,
                                    "--dbname=postgres",
                                    "--file=" + dump),
                            variables);
            String rejected = firstRejection(dump);
            try {
                if (!restore.succeeded()) {
                    throw new IOException("psql has failed: " + restore.lastLines());
                }
                server.removeGuard();
                ExtensionOwners.restore(site.directory(), server);
                // The comparison creates temporary views, which the mode of pg_upgrade forbids.
                server.stop();
                server.start("-c fsync=off -c autovacuum=off -c max_worker_processes=0");
                return new SchemaVerdict(rejected, compare(server, owner));
            } catch (IOException | SqlFailure failure) {
                if (rejected == null) {
                    throw new IOException(failure.getMessage(), failure);
                }
                return new SchemaVerdict(rejected, List.of());
            }
        } catch (SqlFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        } finally {
            Files.deleteIfExists(links.resolve("source"));
            DurableFiles.deleteTree(links);
        }
    }

    private @Nullable String firstRejection(Path dump) throws IOException {
        try (var log =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(programs.log("psql")),
                                StandardCharsets.UTF_8))) {
            return DumpFailure.describe(
                    dump,
                    log.lines()
                            .filter(line ->
                                    line.contains(" ERROR: ") && !line.endsWith(OWN_ROLE_ERROR))
                            .limit(1)
                            .toList());
        }
    }

    private List<CopyDifference> compare(CopyServer trial, String owner)
            throws IOException, SqlFailure {
        CopyServer present = (database, _) -> site.connect(database);
        List<CopyDifference> differences = new ArrayList<>();
        for (String database : site.databases()) {
            try (var pair =
                    new DatabasePair(
                            present,
                            trial,
                            database,
                            AcceptedDifferences.NONE,
                            DatabasePair.LONG_TIMEOUT)) {
                differences.addAll(
                        new DefinitionComparison(pair, "(%s)".formatted(SqlSession.literal(owner)))
                                .ofDatabase(pair, ""));
            }
        }
        return differences;
    }
}
