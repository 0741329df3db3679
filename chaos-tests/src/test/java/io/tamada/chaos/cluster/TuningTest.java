package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Sizes real servers to their nodes.
@Tag("slow")
@Isolated("it keeps all processors busy")
class TuningTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /// The agent and one maintenance command use the rest of the 100 connections.
    private static final int CLIENTS = 96;

    /// Each client holds a sort and a hash table of about 8 MB each, until all clients do.
    private static final String SORT_AND_HASH =
            """
            SET enable_mergejoin = off;
            SET enable_nestloop = off;
            BEGIN;
            DECLARE sorted CURSOR FOR SELECT * FROM small ORDER BY pad DESC;
            DECLARE hashed CURSOR FOR SELECT * FROM small AS a JOIN small AS b USING (id);
            FETCH sorted;
            FETCH hashed;
            SELECT nextval('arrived');
            SELECT await_others();
            COMMIT;
            """;

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void eachNodeGetsItsOwnValuesAndTheUsersValuesWin() throws IOException {
        String join = nodes.first("TAMADA_TUNING_MEMORY=2GB", "").lastLine();
        nodes.run("TAMADA_TUNING_MEMORY=1GB " + join + nodes.own(2));
        assertThat(show(1, "shared_buffers", "max_wal_size")).isEqualTo("432MB 2GB");
        assertThat(show(2, "shared_buffers", "max_wal_size")).isEqualTo("160MB 1GB");
        assertThat(nodes.tamada(1, "config tune"))
                .contains("db1: 2.0 GB of memory", "db2: 1.0 GB", "The members are tuned");

        Files.writeString(
                nodes.data(1).resolve("postgresql.base.conf"),
                "effective_cache_size = 77MB\n",
                StandardOpenOption.APPEND);
        nodes.run(nodes.psql(1, "ALTER SYSTEM SET work_mem = '7MB'", "SELECT pg_reload_conf()"));
        nodes.await(nodes.psql(1, "SHOW effective_cache_size") + " | grep 77MB");
        nodes.tamada(1, "config edit --yes --pg checkpoint_timeout=7min");

        assertThat(tune("--off --yes")).contains("Tuning is off on db1, db2");
        for (int node = 1; node <= 2; node++) {
            assertThat(show(node, "shared_buffers", "maintenance_work_mem", "jit"))
                    .isEqualTo("128MB 64MB on");
        }
        assertThat(tune("--dry-run"))
                .containsPattern("shared_buffers +\\| +128MB \\| +432MB \\| a quarter")
                .contains("work_mem is not tuned until you remove your value from ALTER SYSTEM");
        assertThat(ApiJson.parse(tune("--dry-run -f json")).at("/1/memory_mb").asInt(0))
                .isEqualTo(1024);
        assertThat(nodes.attempt("echo n | tamada -c db1.yml config tune").code()).isEqualTo(1);
        assertThat(nodes.tamada(1, "config show")).contains("enabled: false");

        assertThat(tune("--yes")).contains("Switch over from", "are in effect on db1, db2");
        assertThat(
                        show(
                                1,
                                "shared_buffers",
                                "effective_cache_size",
                                "work_mem",
                                "checkpoint_timeout"))
                .isEqualTo("432MB 77MB 7MB 7min");
        assertThat(show(2, "shared_buffers", "work_mem", "checkpoint_timeout"))
                .isEqualTo("160MB 1MB 7min");
    }

    @Test
    void noProcessIsKilledWithAllConnectionsBusyInOneGigabyte() throws IOException {
        try (var limit = new MemoryLimit(1L << 30)) {
            prepare(limit);
            String started =
                    nodes.run(nodes.psql(1, "SELECT pg_postmaster_start_time()")).lastLine();

            Launched load = startLoad();

            assertThat(load.exitWithin(TIMEOUT)).as(load.output()).isZero();
            assertThat(load.output()).contains("actually processed: %d/%1$d".formatted(CLIENTS));
            assertThat(limit.kills()).isZero();
            assertThat(nodes.run(nodes.psql(1, "SELECT pg_postmaster_start_time()")).lastLine())
                    .isEqualTo(started);
        }
    }

    /// The large table fills the shared buffers.
    private void prepare(MemoryLimit limit) throws IOException {
        nodes.first(limit.enter() + " && unset TAMADA_TUNING_MEMORY &&", "");
        assertThat(tune("--dry-run")).contains("1.0 GB of memory (the limit of the cgroup)");
        nodes.run(
                nodes.psql(
                        1,
                        "CREATE UNLOGGED TABLE large (id int, pad text) WITH (fillfactor = 20)",
                        "INSERT INTO large SELECT id, repeat('x', 60) FROM generate_series(1, 500000) AS id",
                        "CREATE TABLE small AS SELECT id, repeat(md5(id::text), 12) COLLATE \\\"C\\\" AS pad FROM generate_series(1, 20000) AS id",
                        "ANALYZE small",
                        "CREATE SEQUENCE arrived",
                        "CREATE FUNCTION await_others() RETURNS void LANGUAGE plpgsql AS 'BEGIN WHILE (SELECT last_value FROM arrived) <= %d LOOP PERFORM pg_sleep(0.5); END LOOP; END'"
                                .formatted(CLIENTS)));
        Files.writeString(nodes.place.resolve("load.sql"), SORT_AND_HASH);
    }

    /// An index is built while all clients hold their memory, and they are released after that.
    private Launched startLoad() {
        String maintenance =
                nodes.psql(
                        1,
                        "DO 'BEGIN WHILE (SELECT last_value FROM arrived) < %d LOOP PERFORM pg_sleep(0.2); END LOOP; END'"
                                .formatted(CLIENTS),
                        "CREATE INDEX ON large (pad, id)",
                        "SELECT nextval('arrived')");
        return nodes.start(
                "%s & other=$!; %s -n -c %d -t 1 -f load.sql && wait $other || { kill $other; false; }"
                        .formatted(maintenance, nodes.client(1, "pgbench"), CLIENTS));
    }

    private String tune(String options) {
        return nodes.operate(1, "config tune " + options, TIMEOUT);
    }

    private String show(int node, String... parameters) {
        return nodes.run(
                        nodes.psql(
                                node,
                                "SELECT concat_ws(' ', current_setting('%s'))"
                                        .formatted(
                                                String.join("'), current_setting('", parameters))))
                .lastLine();
    }
}
