package io.tamada.features.databases.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.databases.catalog.DatabaseCatalog;
import io.tamada.features.databases.catalog.PasswordCipher;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// One request on the primary, with its connection to the catalog.
///
/// @param actor who has made the request; empty for the agent itself.
public record ChangeSession(
        PrimarySite site, DatabaseCatalog catalog, PasswordCipher cipher, String actor) {

    /// The work of a request.
    public interface SessionWork<T> {
        T run(ChangeSession session) throws SqlFailure, SecretStoreException;
    }

    public static <T> T run(PrimarySite site, String actor, SessionWork<T> work)
            throws SqlFailure, SecretStoreException {
        try (SqlRunner sql = site.connect(DatabaseCatalog.DATABASE)) {
            var catalog = new DatabaseCatalog(sql);
            return work.run(
                    new ChangeSession(
                            site, catalog, new PasswordCipher(catalog, site.vault()), actor));
        }
    }

    /// Runs work that changes something, and ends the sessions that block it.
    public <T> T change(SessionWork<T> work) throws SqlFailure, SecretStoreException {
        try (var _ = new BlockingSessions(site, sql(), BlockingSessions.INTERVAL)) {
            return work.run(this);
        }
    }

    /// The work in an application's database.
    interface InsideWork {
        void run(SqlRunner inside) throws SqlFailure;
    }

    void changeInside(String database, InsideWork work) throws SqlFailure {
        changeInside(access().connect(database), work);
    }

    /// Closes the session afterward.
    void changeInside(SqlRunner inside, InsideWork work) throws SqlFailure {
        try (inside;
                var _ = new BlockingSessions(site, inside, BlockingSessions.INTERVAL_INSIDE)) {
            work.run(inside);
        }
    }

    DatabaseAccess access() {
        return new DatabaseAccess(site, sql());
    }

    public SqlRunner sql() {
        return catalog.sql();
    }

    void event(EventKind kind, String text) {
        site.event(kind, text, actor);
    }

    /// Ends the client sessions that match a condition on `pg_stat_activity`, on all members.
    void terminateSessions(String condition) throws SqlFailure {
        String query =
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid() AND "
                        + condition;
        var _ = sql().rows(query);
        var _ = site.queryStandbys(query);
    }

    /// Returns the condition for the sessions of these roles. A session of a dropped role has no
    /// user name, so the condition names their present OIDs.
    String sessionsOf(List<String> roles) throws SqlFailure {
        List<String> oids =
                sql().column("SELECT oid::text FROM pg_roles WHERE rolname IN " + list(roles));
        return oids.isEmpty() ? "false" : "usesysid::text IN " + list(oids);
    }

    /// Returns an SQL list of text values.
    public static String list(Collection<String> values) {
        return values.stream().map(SqlSession::literal).collect(Collectors.joining(", ", "(", ")"));
    }
}
