package io.tamada.features.backup.proof;

import io.tamada.features.backup.recovery.RecoveryServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Checks the restored data with `pg_amcheck` and the user's queries. The result of a proof is
/// public, so no message quotes the output of a check.
final class ProofChecks {

    /// The first version of PostgreSQL with `pg_amcheck` and the role `pg_read_all_data`.
    private static final int FIRST_WITH_AMCHECK = 14;

    private static final int FIRST_WITH_TRANSACTION_TIMEOUT = 17;
    private static final int CORRUPTION_FOUND = 2;
    private static final Duration GRANT_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration LOGIN_MARGIN = Duration.ofSeconds(30);
    private static final Pattern SQLSTATE = Pattern.compile("ERROR: +([0-9A-Z]{5})$");
    private static final String QUERY_CANCELED = "57014";

    /// One of the user's queries.
    ///
    /// @param database null for the agent's database.
    record UserQuery(@Nullable String database, String sql) {

        private static final Pattern PREFIXED =
                Pattern.compile("(?:\"([^\"]+)\"|([^\\s:\"]+)):\\s+(.*)", Pattern.DOTALL);

        static UserQuery parse(String entry) {
            String text = entry.strip().replaceFirst("[;\\s]+$", "");
            Matcher prefixed = PREFIXED.matcher(text);
            return prefixed.matches()
                    ? new UserQuery(
                            prefixed.group(prefixed.group(1) == null ? 2 : 1), prefixed.group(3))
                    : new UserQuery(null, text);
        }

        /// Returns a statement that computes all rows, and counts those that fail the proof.
        String countingFailures() {
            return """
            WITH tamada_proof(result) AS MATERIALIZED (
            %s
            ) SELECT pg_catalog.count(*) FROM tamada_proof
            WHERE pg_catalog.pg_typeof(result)::pg_catalog.oid OPERATOR(pg_catalog.=) 'pg_catalog.bool'::pg_catalog.regtype::pg_catalog.oid
                    AND (result::pg_catalog.text OPERATOR(pg_catalog.=) 'true') IS NOT TRUE
            """
                    .formatted(sql);
        }
    }

    private final ProofClient client;
    private final RecoveryServer server;
    private final ProofSettings settings;

    /// The restored cluster cannot have a role of this name.
    private final String role = "tamada_proof_" + UUID.randomUUID().toString().substring(0, 8);

    ProofChecks(ProofClient client, ProofSettings settings) {
        this.client = client;
        this.server = client.server();
        this.settings = settings;
    }

    /// Returns what was checked.
    String run() throws BackupException, InterruptedException {
        disarmUsersObjects();
        String structure = checkStructure();
        List<String> queries = settings.queries();
        if (queries.isEmpty()) {
            return structure;
        }
        String creation =
                "CREATE ROLE %s LOGIN BYPASSRLS %s"
                        .formatted(
                                role,
                                server.major() < FIRST_WITH_AMCHECK
                                        ? ""
                                        : "IN ROLE pg_read_all_data");
        if (!client.psql(client.superuser(server.database()), creation, GRANT_TIMEOUT)
                .succeeded()) {
            throw new BackupException("The role for the queries cannot be created.");
        }
        for (int i = 0; i < queries.size(); i++) {
            String problem = problem(UserQuery.parse(queries.get(i)));
            if (problem != null) {
                throw new BackupException(
                        "Query %d of %s %s."
                                .formatted(i + 1, ProofSettings.QUERIES.key(), problem));
            }
        }
        return structure
                + (queries.size() == 1
                        ? " The query has passed."
                        : " All %d queries have passed.".formatted(queries.size()));
    }

    /// The checks install an extension, grant privileges and log in, which the user's event
    /// triggers, connection limits and an outdated `amcheck` could prevent. The copy is discarded,
    /// so its catalogs are changed directly.
    private void disarmUsersObjects() throws BackupException {
        try (SqlSession session = server.connect()) {
            // Nothing would end a prepared transaction in the copy, or release its locks.
            for (SqlRow prepared : session.rows("SELECT database, gid FROM pg_prepared_xacts")) {
                try (SqlSession database = server.connect(prepared.text(1))) {
                    database.execute("ROLLBACK PREPARED " + SqlSession.literal(prepared.text(2)));
                } catch (SqlFailure failure) {
                    LoggerFactory.getLogger(ProofChecks.class)
                            .debug(
                                    "A prepared transaction is not rolled back: {}",
                                    failure.state());
                }
            }
            session.execute("UPDATE pg_database SET datconnlimit = -1 WHERE datconnlimit >= 0");
            for (String name :
                    session.column(
                            "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit = -1")) {
                try (SqlSession database = server.connect(name)) {
                    database.execute("UPDATE pg_event_trigger SET evtenabled = 'D'");
                    if (database.value("SELECT 1 FROM pg_extension WHERE extname = 'amcheck'")
                            != null) {
                        // In another schema, pg_amcheck could call a user's function of the same
                        // name.
                        database.execute(
                                "ALTER EXTENSION amcheck SET SCHEMA pg_catalog; ALTER EXTENSION amcheck UPDATE");
                    }
                } catch (SqlFailure failure) {
                    // If this matters, the checks fail, and their log has the cause.
                    LoggerFactory.getLogger(ProofChecks.class)
                            .debug(
                                    "A database of the test restore is not prepared: {}",
                                    failure.state());
                }
            }
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The restored server cannot be prepared for the checks (SQLSTATE %s)."
                            .formatted(failure.state()));
        }
    }

    private String checkStructure() throws BackupException, InterruptedException {
        if (server.major() < FIRST_WITH_AMCHECK) {
            return "pg_amcheck was not run, because it requires PostgreSQL 14 or later.";
        }
        String program = server.site().binary("pg_amcheck");
        if (!Files.isExecutable(Path.of(program))) {
            throw new BackupException(
                    program + " is not installed. Install the contrib package of PostgreSQL.");
        }
        int code =
                client.run(
                                List.of(program, "--all", "--install-missing", "--no-password"),
                                client.superuser(server.database()),
                                PgBackRest.LONG_TIMEOUT)
                        .exitCode();
        if (code != 0) {
            throw new BackupException(
                    code == CORRUPTION_FOUND
                            ? "pg_amcheck has found corruption in the restored data."
                            : "pg_amcheck has failed with exit code %d.".formatted(code));
        }
        return "pg_amcheck has found no corruption.";
    }

    /// Returns null if the query has passed.
    private @Nullable String problem(UserQuery query) throws BackupException, InterruptedException {
        String database = Objects.requireNonNullElse(query.database(), server.database());
        if (!client.psql(client.superuser(database), grants(), GRANT_TIMEOUT).succeeded()) {
            return "cannot be run, because its database does not exist or refuses connections";
        }
        Duration timeout = settings.queryTimeout();
        String options =
                "-c default_transaction_read_only=on -c client_min_messages=error -c statement_timeout="
                        + Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE)
                        + (server.major() < FIRST_WITH_TRANSACTION_TIMEOUT
                                ? ""
                                : " -c transaction_timeout=0");
        Tool.ToolResult result =
                client.psql(
                        client.login(role, database, options),
                        query.countingFailures(),
                        timeout.plus(LOGIN_MARGIN));
        Matcher state = SQLSTATE.matcher(result.lastLines());
        if (result.succeeded()) {
            return result.lastLines().equals("0") ? null : "has returned false or null";
        } else if (!state.find()) {
            return "has failed";
        }
        return state.group(1).equals(QUERY_CANCELED)
                ? "has not finished within %d s".formatted(timeout.toSeconds())
                : "has raised an error with the SQLSTATE " + state.group(1);
    }

    private String grants() {
        return """
        DO $$ DECLARE item name; BEGIN
            EXECUTE format('GRANT CONNECT ON DATABASE %%I TO %1$s', current_database());
            FOR item IN SELECT nspname FROM pg_namespace WHERE %2$b AND nspname !~ '^pg_' LOOP
                EXECUTE format('GRANT USAGE ON SCHEMA %%I TO %1$s', item);
                EXECUTE format('GRANT SELECT ON ALL TABLES IN SCHEMA %%I TO %1$s', item);
                EXECUTE format('GRANT SELECT ON ALL SEQUENCES IN SCHEMA %%I TO %1$s', item);
            END LOOP;
        END $$
        """
                .formatted(role, server.major() < FIRST_WITH_AMCHECK);
    }
}
