package io.tamada.features.imports.server;

import io.tamada.core.postgres.Upstream;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.databases.shared.ImportTargets.ImportTarget;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.logical.CopyServer;
import io.tamada.features.logical.DatabasePair;
import io.tamada.postgres.server.ClientLogin;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The connections to the new database on this member's server. The owner's sessions belong to an
/// ordinary login, so the source's code cannot return to a superuser.
public record LocalTarget(LocalInstance server, ClientLogin login) implements CopyServer {

    private static final String REFUSED_BY_HBA = "28000";

    /// Finds an address of the server at which `pg_hba.conf` admits the login.
    public static LocalTarget of(LocalInstance server, ImportPlan plan, ImportTarget database)
            throws SqlFailure, ImportFailure {
        // Encryption only costs time on this machine.
        var role =
                new InstanceSettings.DatabaseRole(
                        database.login(),
                        database.password(),
                        new TreeMap<>(
                                Map.of(
                                        "sslmode",
                                        "allow",
                                        "options",
                                        "-c role=" + database.owner())));
        var published = server.settings().connectAddress();
        String refusal = "";
        for (Upstream address :
                List.of(
                        server.sessions().localAddress(),
                        new Upstream(published.host(), published.port()))) {
            var target =
                    new LocalTarget(
                            server, new ClientLogin(address, role, plan.database(), "tamada"));
            try (SqlSession _ = target.connect(plan.database(), ForeignServer.TIMEOUT)) {
                return target;
            } catch (SqlFailure failure) {
                if (!failure.state().equals(REFUSED_BY_HBA)) {
                    throw failure;
                }
                refusal = ForeignServer.reason(failure);
            }
        }
        throw new ImportFailure(
                "The leader's server refuses the login of the new database: %s. Add a line such as 'host all all 127.0.0.1/32 scram-sha-256' to postgresql.pg_hba."
                        .formatted(refusal));
    }

    @Override
    public SqlSession connect(String database, Duration timeout) throws SqlFailure {
        return SqlSession.of(login, timeout);
    }

    public SqlSession owner() throws SqlFailure {
        return SqlSession.of(login, DatabasePair.LONG_TIMEOUT);
    }

    public SqlSession superuser() throws SqlFailure {
        return server.connect(login.database(), Duration.ofMinutes(10));
    }

    public SqlSession superuserForExtensions() throws SqlFailure {
        return server.connectForExtensions(login.database(), Duration.ofMinutes(10));
    }

    /// Returns a connection string with which a program gets the settings of an application.
    public String applicationConnection(Path work) throws IOException {
        return login.forTool(work.resolve("target.pgpass"), "");
    }

    /// The commits of a restore need not wait, because a crash makes the import copy again.
    public String toolConnection(Path work) throws IOException {
        return login.forTool(
                work.resolve("target.pgpass"),
                SessionSettings.of(0)
                        + " -c lc_monetary=C -c synchronous_commit=off -c search_path=public");
    }

    /// Names the history of the server's WAL. After a promotion, rows may be missing that the slot
    /// will not send again.
    public static String history(SqlSession session) throws SqlFailure {
        return session.row(
                        "SELECT current_setting('server_version_num')::int / 10000 || '-' || left(pg_walfile_name(pg_current_wal_lsn()), 8)")
                .text(1);
    }
}
