package io.tamada.features.upgrade;

import io.tamada.core.postgres.Upstream;
import io.tamada.features.api.DumpFailure;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Restores the schemas into the empty cluster of the new version, in the mode that `pg_upgrade`
/// uses. `pg_upgrade --check` omits this, so it overlooks a view of a removed catalog column, for
/// example. The cluster must be initialized again afterward.
record SchemaTrial(UpgradeSite site, PgUpgradeRun programs) {

    /// The subject of the finding.
    static final String SUBJECT = "schemas";

    /// Returns the first object that the new version rejects, with the error, or null.
    ///
    /// @throws IOException if the trial itself has failed.
    @Nullable String run(String owner) throws IOException, InterruptedException {
        Path cluster = site.directory().fresh();
        Path dump = cluster.resolve("tamada-schemas.sql");
        Path sockets = Files.createTempDirectory(PgUpgradeRun.TEMPORARY_PREFIX);
        try {
            Upstream source = site.context().server().sessions().localPlace();
            // libpq would split the path of a socket directory at a comma.
            String host =
                    source.host().startsWith("/")
                            ? Files.createSymbolicLink(
                                            sockets.resolve("source"), Path.of(source.host()))
                                    .toString()
                            : source.host();
            programs.require(
                    "pg_dumpall",
                    List.of(
                            "--binary-upgrade",
                            "--schema-only",
                            "--no-role-passwords",
                            "--no-sync",
                            "--no-password",
                            "--host=" + host,
                            "--port=" + source.port(),
                            "--username=" + owner,
                            "--file=" + dump),
                    programs.password());
            programs.require(
                    "pg_ctl",
                    List.of(
                            "start",
                            "--pgdata=" + cluster,
                            "--log=" + cluster.resolve("tamada-server.log"),
                            "--options=-b -c listen_addresses= -c fsync=off -c lc_messages=C -p %d -k %s"
                                    .formatted(source.port(), sockets)),
                    Map.of());
            Tool.ToolResult restore =
                    programs.run(
                            "psql",
                            List.of(
                                    "--no-psqlrc",
                                    "--quiet",
                                    "--output=/dev/null",
                                    "--set=ON_ERROR_STOP=1",
                                    "--set=VERBOSITY=terse",
                                    "--host=" + sockets,
                                    "--port=" + source.port(),
                                    "--username=" + owner,
                                    "--dbname=postgres",
                                    "--file=" + dump),
                            Map.of());
            if (restore.succeeded()) {
                return null;
            }
            String rejected = DumpFailure.describe(dump, Tool.lines(programs.log("psql"), 0));
            if (rejected == null) {
                throw new IOException("psql has failed: " + restore.lastLines());
            }
            return rejected;
        } finally {
            PgUpgradeRun.killLeftovers(site.directory());
            Files.deleteIfExists(sockets.resolve("source"));
            DurableFiles.deleteTree(sockets);
        }
    }
}
