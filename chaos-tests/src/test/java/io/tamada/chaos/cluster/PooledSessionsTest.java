package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ShellWord;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Uses the printed URLs of a new cluster with pooling, as applications and their tools do.
@Tag("slow")
class PooledSessionsTest {

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    /// Runs each statement in a transaction of its own, in one session.
    private SetupNodes.Result psql(String variable, String... statements) {
        return nodes.attempt(
                ". ./shop.env; psql -XAtq -v ON_ERROR_STOP=1 \"$%s\"%s"
                        .formatted(
                                variable,
                                Stream.of(statements)
                                        .map(it -> " -c " + ShellWord.of(it))
                                        .collect(Collectors.joining())));
    }

    private String pooled(String... statements) {
        SetupNodes.Result result = psql("DATABASE_URL", statements);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output().strip();
    }

    @Test
    void noStateReachesAnotherClientAndNoDumpIsIncomplete() {
        nodes.first("--pooling");
        nodes.tamada(1, "db create shop >shop.env");
        nodes.await(
                ". ./shop.env; psql \"$DATABASE_URL\" -c 'CREATE TABLE sale AS SELECT generate_series(1, 9) AS n'");

        sessionsAreReset();
        dumpsFailUnlessTheyAreDirect();
        theOwnerDropsADatabaseThatOnlyThePoolerUses();
    }

    private void sessionsAreReset() {
        String state =
                "SELECT current_setting('search_path'), current_user, current_setting('statement_timeout'), to_regclass('pg_temp.scratch'), (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'), (SELECT count(*) FROM pg_prepared_statements WHERE from_sql), (SELECT count(*) FROM pg_listening_channels())";
        String fresh = pooled(state);
        String changes =
                "CREATE TEMP TABLE scratch (); SET search_path = ''; SET ROLE NONE; SELECT pg_advisory_lock(7); PREPARE one AS SELECT 1; LISTEN news; SET statement_timeout = '1h'";

        pooled(changes);

        assertThat(pooled(state)).isEqualTo(fresh).contains("|shop_owner|");
        assertThat(psql("DATABASE_DIRECT_URL", changes, state).output().strip())
                .as("a migration keeps its lock and its settings on the direct URL")
                .endsWith("|1h|scratch|1|1|1");
    }

    private void dumpsFailUnlessTheyAreDirect() {
        nodes.await(
                ". ./shop.env; psql \"$DATABASE_URL\" -c \"SELECT 'tamada_pooler_stop_dump'::regproc\"");
        // The pool of the reader has only the connection that is being reset.
        for (String line :
                List.of(
                        "pg_dump \"$DATABASE_URL\"",
                        "PGAPPNAME=backup pg_dump \"$DATABASE_READ_ONLY_URL\"")) {
            SetupNodes.Result dump = nodes.attempt(". ./shop.env; " + line);
            assertThat(dump.output())
                    .as(line)
                    .containsAnyOf(
                            "terminating connection due to administrator command",
                            // PgBouncer 1.26 cannot pass the empty search path of a dump on.
                            "invalid server parameter");
            assertThat(dump.code()).isNotZero();
        }
        for (int round = 0; round < 5; round++) {
            assertThat(
                            nodes.run(
                                            ". ./shop.env; for n in 1 2 3; do (pg_dump \"$DATABASE_URL\" -t sale >/dev/null 2>&1 && echo dumped || echo failed) & done; wait")
                                    .output()
                                    .lines())
                    .containsExactly("failed", "failed", "failed");
        }
        assertThat(nodes.run(". ./shop.env; pg_dump \"$DATABASE_DIRECT_URL\"").output())
                .contains("\n9\n");
        assertThat(pooled("SELECT count(*) FROM sale")).isEqualTo("9");
    }

    private void theOwnerDropsADatabaseThatOnlyThePoolerUses() {
        nodes.run(nodes.psql(1, "ALTER ROLE shop_owner CREATEDB"));
        pooled("CREATE DATABASE trial");
        nodes.await(
                ". ./shop.env; psql \"${DATABASE_URL/\\/shop[?]//trial?}\" -c \"SELECT 1 / (current_database() = 'trial')::int\"");

        pooled("DROP DATABASE trial");

        assertThat(pooled("SELECT count(*) FROM pg_database WHERE datname = 'trial'"))
                .isEqualTo("0");
    }
}
