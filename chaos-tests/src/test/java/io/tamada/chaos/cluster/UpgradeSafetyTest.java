package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades clusters in place whose settings, archives or subscriptions the other version cannot
/// simply take over, and one whose primary is lost.
@Tag("slow")
@Thorough
class UpgradeSafetyTest {

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(4);
    private static final String UPGRADE = "upgrade run --to 17";
    private static final String ROLLBACK = "upgrade rollback --confirm main";
    private static final String VERSION =
            "SELECT current_setting('server_version_num')::int / 10000";

    private final SetupNodes nodes = new SetupNodes(TestBinaries.ofVersion(15));

    @BeforeEach
    void requireNewVersion() {
        var _ = TestBinaries.ofVersion(17);
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private String sql(int node, String... statements) {
        return nodes.run(nodes.psql(node, statements)).output().strip();
    }

    private void awaitValue(int node, String query, String value) {
        nodes.await(
                "test \"$(%s)\" = '%s'".formatted(nodes.psql(node, query), value),
                OPERATION_TIMEOUT);
    }

    private void awaitStreaming(int node) {
        awaitValue(node, "SELECT status FROM pg_stat_wal_receiver", "streaming");
    }

    private void assertCheckFails(String... reasons) {
        assertThat(nodes.attempt("tamada -c db1.yml upgrade check --to 17").output())
                .contains("An upgrade in place is not possible")
                .contains(reasons);
    }

    @Test
    void eachVersionIsRehearsedBeforeAnythingStops() throws IOException {
        nodes.createCluster(2);
        sql(
                1,
                "CREATE TABLE sale AS SELECT generate_series(1, 1000) AS n",
                "CREATE ROLE clerk LOGIN");
        // pg_upgrade --check overlooks this, but no dump is possible.
        sql(1, "UPDATE pg_class SET relowner = 99999 WHERE relname = 'sale'");
        assertCheckFails("FAIL  schemas: the objects could not be tried");
        sql(1, "UPDATE pg_class SET relowner = 10 WHERE relname = 'sale'");
        // PostgreSQL 17 has neither this parameter nor this library.
        sql(1, "ALTER SYSTEM SET vacuum_defer_cleanup_age = 1");
        assertCheckFails(
                "PostgreSQL 17 does not start",
                "vacuum_defer_cleanup_age",
                nodes.data(1) + "/postgresql.auto.conf");
        sql(
                1,
                "ALTER SYSTEM RESET ALL",
                "ALTER ROLE clerk IN DATABASE postgres SET session_preload_libraries = adminpack");
        nodes.tamada(1, "edit-config --force -p old_snapshot_threshold=-1");
        assertCheckFails(
                "the role clerk in the database postgres",
                "adminpack",
                "rejects the parameter old_snapshot_threshold");
        sql(
                1,
                "ALTER ROLE clerk IN DATABASE postgres SET session_preload_libraries = auto_explain");
        nodes.tamada(1, "edit-config --force -p old_snapshot_threshold=");

        String own = Files.readString(nodes.file(2));
        nodes.edit(
                2,
                text ->
                        text.replaceFirst(
                                "(?m)^  parameters:\\n",
                                "$0    shared_preload_libraries: adminpack\n"));
        nodes.tamada(2, "reload main db2 --force");
        nodes.await("grep -q adminpack '%s/postgresql.conf'".formatted(nodes.data(2)));
        nodes.assertRefused(1, UPGRADE, 1, "configuration of db2: PostgreSQL 17 does not start");
        nodes.edit(2, _ -> own);
        nodes.tamada(2, "reload main db2 --force");
        nodes.await("! grep -q adminpack '%s/postgresql.conf'".formatted(nodes.data(2)));

        // The re-clone replaces this setting of the standby.
        sql(2, "ALTER SYSTEM SET vacuum_defer_cleanup_age = 1");
        nodes.operate(1, UPGRADE, OPERATION_TIMEOUT);
        nodes.tamada(1, "edit-config --force -p summarize_wal=on");
        sql(1, "ALTER ROLE clerk SET transaction_timeout = '1h'");
        String started = sql(1, "SELECT pg_postmaster_start_time()");
        sql(2, "ALTER SYSTEM SET transaction_timeout = '1h'");
        nodes.assertRefused(
                1, ROLLBACK, 1, "unrecognized configuration parameter \"transaction_timeout\"");
        sql(2, "ALTER SYSTEM RESET ALL");
        Path ident = nodes.data(2).resolve("pg_ident.conf");
        String maps = Files.readString(ident);
        Files.writeString(ident, "staff root +clerk\n");
        nodes.assertRefused(1, ROLLBACK, 1, "would misread these lines of " + ident + ": 1");
        Files.writeString(ident, maps);
        assertThat(sql(1, "SELECT pg_postmaster_start_time()")).isEqualTo(started);

        assertThat(nodes.operate(1, ROLLBACK, OPERATION_TIMEOUT))
                .contains("rejects the parameter summarize_wal");
        for (int node = 1; node <= 2; node++) {
            assertThat(sql(node, VERSION, "SELECT count(*) FROM sale").lines())
                    .containsExactly("15", "1000");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    void theCheckAgreesWithPgUpgrade(int segmentMegabytes) throws IOException {
        nodes.first("--no-start");
        nodes.edit(
                1,
                text ->
                        text.replace(
                                "  initdb:\n",
                                "  initdb:\n  - wal-segsize: '%d'\n".formatted(segmentMegabytes)));
        var _ = nodes.start("tamada agent " + nodes.file(1));
        awaitValue(1, "SHOW wal_segment_size", segmentMegabytes + "MB");
        sql(
                1,
                "CREATE EXTENSION hstore",
                "CREATE TYPE span AS RANGE (subtype = float8)",
                "CREATE TABLE sale (n int, tags hstore, price span) PARTITION BY RANGE (n)",
                "CREATE TABLE other_sale PARTITION OF sale DEFAULT",
                "CREATE VIEW first_sale AS SELECT n FROM sale WHERE n IN (1, 2)",
                "CREATE DATABASE history",
                "ALTER DATABASE history SET default_transaction_read_only = on",
                "ALTER DATABASE postgres SET force_parallel_mode = off",
                "ALTER ROLE ALL SET work_mem = '9MB'",
                "SELECT pg_replication_origin_create('importer')");
        assertCheckFails(
                "unrecognized configuration parameter \"force_parallel_mode\"",
                "the settings of ALTER ROLE ALL: work_mem",
                "these origins and their positions: importer");

        sql(1, "ALTER DATABASE postgres RESET ALL");
        String check = nodes.operate(1, "upgrade check --to 17", OPERATION_TIMEOUT);
        assertThat(check.substring(0, check.indexOf("By changeover:")))
                .doesNotContain("FAIL", " in postgres:", "could not be tried");
        nodes.operate(1, UPGRADE, OPERATION_TIMEOUT);
        assertThat(sql(1, VERSION)).isEqualTo("17");
    }

    /// Only in asynchronous mode does `maximum_lag_on_failover` apply to the kept data.
    @Test
    void aRollbackPromotesTheStandbyOfAnAsynchronousCluster() {
        nodes.run(nodes.first("--synchronous off").lastLine() + nodes.own(2));
        sql(1, "CREATE TABLE sale AS SELECT generate_series(1, 1000) AS n");
        nodes.operate(1, UPGRADE, OPERATION_TIMEOUT);

        nodes.operate(1, ROLLBACK, OPERATION_TIMEOUT);

        assertThat(sql(2, VERSION, "SELECT pg_is_in_recovery(), count(*) FROM sale").lines())
                .containsExactly("15", "f|1000");
    }

    @Test
    void aUsersArchiveStaysWholeAndTheStandbysStart() throws IOException {
        nodes.createCluster(2);
        Path archive = Files.createDirectory(nodes.place.resolve("archive"));
        Launched.giveToPostgres(archive);
        String store = "test ! -f %1$s/%%f && cp %%p %1$s/%%f".formatted(archive);
        nodes.tamada(
                1,
                "edit-config --force -p 'archive_command=%s' -s 'postgresql.recovery_conf.restore_command=cp %s/%%f %%p'"
                        .formatted(store, archive));
        sql(1, "CREATE TABLE sale (n int)");
        switchOver(1, 2);
        Path history = archive.resolve("00000002.history");
        nodes.await("test -s " + history);
        String formerHistory = Files.readString(history);

        archiveWith("exit 1");
        assertCheckFails("WAL archive: archiving fails for 00000002");
        // The archiver of a server that stops gets less time than this.
        archiveWith("sleep 4; " + store);
        nodes.operate(1, UPGRADE, OPERATION_TIMEOUT);
        awaitStreaming(1);
        assertThat(sql(1, VERSION)).isEqualTo("17");
        String end =
                nodes.agentLog(2)
                        .replaceFirst(
                                "(?s).*The primary has stopped at 0/(\\w+?)\\w{6}\\..*", "$1");
        assertThat(archive.resolve("00000002%016X".formatted(Long.parseLong(end, 16) - 1)))
                .as("the segment before the shutdown checkpoint")
                .exists();

        archiveWith(store);
        switchOver(2, 1);
        nodes.await("test -s %s/00000017.history".formatted(archive));
        assertThat(history).hasContent(formerHistory);

        nodes.operate(1, ROLLBACK, OPERATION_TIMEOUT);
        awaitStreaming(2);
        assertThat(sql(2, VERSION)).isEqualTo("15");
        String last =
                sql(1, "INSERT INTO sale VALUES (1)", "SELECT pg_walfile_name(pg_switch_wal())");
        assertThat(last).startsWith("00000003");
        nodes.await("test -s %s/%s".formatted(archive, last));
    }

    private void archiveWith(String command) {
        nodes.tamada(1, "edit-config --force -p 'archive_command=%s'".formatted(command));
        awaitValue(2, "SHOW archive_command", command);
    }

    private void switchOver(int from, int to) {
        nodes.await("tamada -c db1.yml list | grep -qi 'sync standby'");
        nodes.tamada(1, "switchover --force --leader db%d --candidate db%d".formatted(from, to));
        awaitStreaming(from);
    }

    private String begin(String command) {
        return nodes.tamada(1, command + " --no-wait")
                .replaceFirst("(?s).*Started operation (\\w+).*", "$1");
    }

    @Test
    void aSubscriptionLosesNoChange() throws IOException {
        var _ = TestBinaries.ofVersion(18);
        nodes.createCluster(1);
        try (var publisher = new SetupNodes(TestBinaries.ofVersion(15))) {
            publisher.createCluster(1);
            publisher.tamada(
                    1,
                    "edit-config --force -p wal_level=logical -s 'ignore_slots=[{name: prices}]'");
            publisher.await("tamada -c db1.yml list | grep -q wal_level");
            publisher.tamada(1, "restart main --force");
            // Without a key, a change that is applied twice gives a second row.
            publisher.run(
                    publisher.psql(
                            1,
                            "CREATE TABLE price (n int)",
                            "CREATE PUBLICATION prices FOR TABLE price"));
            IntConsumer publish =
                    first ->
                            publisher.run(
                                    publisher.psql(
                                            1,
                                            "INSERT INTO price SELECT generate_series(%d, %1$d + 9)"
                                                    .formatted(first)));
            String create =
                    "CREATE SUBSCRIPTION prices CONNECTION 'host=127.0.0.1 port=%d user=postgres dbname=postgres password=%s' PUBLICATION prices"
                            .formatted(
                                    publisher.postgres,
                                    publisher.tamada(1, "rotate show superuser"));
            sql(1, "CREATE TABLE price (n int)", create);
            awaitValue(1, "SELECT srsubstate FROM pg_subscription_rel", "r");
            publish.accept(1);
            awaitPrices(10);
            assertCheckFails("prices in the database postgres", "pg_replication_origin_advance");

            // This is the procedure of the manual.
            sql(1, "ALTER SUBSCRIPTION prices DISABLE");
            awaitValue(1, "SELECT count(pid) FROM pg_stat_subscription", "0");
            String position =
                    sql(
                            1,
                            "SELECT remote_lsn FROM pg_subscription s JOIN pg_replication_origin_status ON external_id = 'pg_' || s.oid");
            sql(1, "ALTER SUBSCRIPTION prices SET (slot_name = NONE)", "DROP SUBSCRIPTION prices");
            publish.accept(11);
            nodes.operate(1, UPGRADE, OPERATION_TIMEOUT);
            sql(
                    1,
                    create
                            + " WITH (slot_name = 'prices', create_slot = false, copy_data = false, enabled = false)",
                    "SELECT pg_replication_origin_advance('pg_' || oid, '%s') FROM pg_subscription"
                            .formatted(position),
                    "ALTER SUBSCRIPTION prices ENABLE");
            awaitPrices(20);

            nodes.tamada(1, "upgrade confirm --confirm main");
            nodes.operate(1, "upgrade run --to 18", OPERATION_TIMEOUT);
            publish.accept(21);
            awaitPrices(30);
            assertThat(nodes.operate(1, ROLLBACK, OPERATION_TIMEOUT))
                    .contains("do not send the changes since the upgrade again to prices");
        }
    }

    @Test
    void postgres18GetsRoomForTheSubscriptionsOf17() throws IOException {
        var _ = TestBinaries.ofVersion(18);
        try (var of17 = new SetupNodes(TestBinaries.ofVersion(17))) {
            of17.first("");
            of17.tamada(1, "edit-config --force -p max_replication_slots=30");
            of17.await(
                    "tamada -c db1.yml restart main --pending --force; test \"$(%s)\" = 30"
                            .formatted(of17.psql(1, "SHOW max_replication_slots")));
            for (int branch = 1; branch <= 12; branch++) {
                of17.run(
                        of17.psql(
                                1,
                                "CREATE SUBSCRIPTION branch%d CONNECTION 'host=/nonexistent' PUBLICATION sales WITH (connect = false)"
                                        .formatted(branch)));
            }
            of17.run(
                    of17.psql(
                            1,
                            "SELECT pg_replication_origin_advance('pg_' || oid, '0/1000000') FROM pg_subscription"));

            of17.operate(1, "upgrade run --to 18", OPERATION_TIMEOUT);

            String origins = "SELECT count(*) FROM pg_replication_origin_status";
            assertThat(of17.run(of17.psql(1, VERSION, origins)).output().lines())
                    .containsExactly("18", "12");
        }
    }

    private void awaitPrices(int count) {
        awaitValue(1, "SELECT count(*), max(n) FROM price", count + "|" + count);
    }

    @Test
    void oneFailingTableDoesNotLeaveTheOthersWithoutStatistics() {
        nodes.createCluster(1);
        // PostgreSQL 17 evaluates the expression of an index with a restricted search path.
        sql(
                1,
                "CREATE FUNCTION fold(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN lower(t); END'",
                "CREATE FUNCTION search_key(t text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN fold(t); END'",
                "CREATE TABLE customer AS SELECT 'Name ' || generate_series(1, 100) AS name",
                "CREATE INDEX ON customer (search_key(name))",
                "CREATE TABLE sale AS SELECT generate_series(1, 100) AS n",
                "CREATE DATABASE warehouse",
                "\\c warehouse",
                "CREATE TABLE stock AS SELECT generate_series(1, 100) AS n");

        assertThat(nodes.operate(1, UPGRADE, OPERATION_TIMEOUT))
                .contains("ANALYZE has failed for public.customer in the database postgres.");

        String analyzed = "SELECT tablename FROM pg_stats WHERE schemaname = 'public' ORDER BY 1";
        assertThat(sql(1, analyzed, "\\c warehouse", analyzed).lines())
                .containsExactly("customer", "sale", "stock");
    }

    @Test
    void theLossOfThePrimaryDuringTheRecloneLeadsToTheRollback() throws IOException {
        nodes.createCluster(3);
        sql(1, "CREATE TABLE sale AS SELECT generate_series(1, 1000) AS n");
        nodes.tamada(1, "edit-config --force -s 'postgresql.basebackup=[{max-rate: 300k}]'");
        String upgrade = begin(UPGRADE);
        awaitValue(
                1,
                "SELECT count(*) FROM pg_stat_progress_basebackup WHERE backup_streamed > 500000",
                "2");

        nodes.destroy(1);

        nodes.await(
                "tamada -c db2.yml operation show %s | grep -q 'db1 is down.*tamada upgrade rollback'"
                        .formatted(upgrade),
                OPERATION_TIMEOUT);
        assertThat(nodes.attempt("tamada -c db2.yml doctor").output())
                .contains(
                        "no member that is up has the data of PostgreSQL 17",
                        "tamada upgrade rollback")
                .doesNotContain("--candidate");
        nodes.tamada(2, "edit-config --force -s postgresql.basebackup=");
        nodes.tamada(2, "operation cancel %s --abandon --force".formatted(upgrade));
        nodes.operate(2, ROLLBACK, OPERATION_TIMEOUT);
        for (int node = 2; node <= 3; node++) {
            assertThat(sql(node, VERSION, "SELECT count(*) FROM sale").lines())
                    .containsExactly("15", "1000");
        }
    }
}
