package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Restores clusters whose settings, objects and backups differ from the ordinary.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test starts its cluster first.
class RecoveryEngineTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String NOTES = "SELECT string_agg(word, ' ' ORDER BY n) FROM note";

    private BackedUpCluster backups;
    private Path rescue;

    private void start(String initdbOption) throws SQLException {
        backups =
                BackedUpCluster.start(
                        CLUSTERS, BackedUpCluster.plan(1).withInitdbOption(initdbOption));
        rescue = backups.cluster().directory().resolve("rescue");
        Path data = rescue.resolve("data");
        backups.cluster().atEnd(() -> Processes.killInstance(data));
        sql("CREATE TABLE note (n serial, word text)");
        sql("CREATE DATABASE shop");
    }

    @Test
    void everyFormReturnsUsableDataDespiteLargeSegmentsADroppedDatabaseAndADamagedBackup()
            throws Exception {
        start("wal-segsize: '64'");
        sql(
                """
                CREATE TABLE schema_change (what text);
                CREATE FUNCTION log_change() RETURNS event_trigger LANGUAGE plpgsql
                    AS 'BEGIN INSERT INTO schema_change VALUES (tg_tag); END';
                CREATE EVENT TRIGGER log_change ON ddl_command_end EXECUTE FUNCTION log_change();
                ALTER EVENT TRIGGER log_change ENABLE ALWAYS;
                ALTER DATABASE shop SET statement_timeout = 1;
                ALTER DATABASE shop SET session_preload_libraries = missing
                """);
        // The running server does not read these, so this machine stands for a larger one too.
        sql("ALTER SYSTEM SET shared_buffers = '7TB'");
        sql("ALTER SYSTEM SET shared_preload_libraries = missing, pg_stat_statements");
        backups.withDirectory();
        String older = awaitNewestBackup();
        String first = note("first");
        backups.succeed("backup", "create", "--full");
        String newest = awaitNewestBackup();
        String beforeDrop = note("second");
        sql("DROP DATABASE shop");
        String beforeTruncate = note("third");
        sql("TRUNCATE note");
        note("fourth");
        assertThat(backups.succeed("backup", "verify"))
                .contains("no corruption", "reduced to 'pg_stat_statements'");

        assertThat(backups.succeed("backup", "changes"))
                .containsPattern(
                        "(?s)DROP DATABASE *\\| shop.*TRUNCATE *\\| postgres *\\| public.note");

        Path bundle =
                backups.files()
                        .resolve(
                                "backup/%s/%s/bundle/1"
                                        .formatted(backups.cluster().scope(), newest));
        damage(bundle);
        assertThat(restore("--read-only", "--at", beforeDrop))
                .contains(
                        "backup %s cannot be restored".formatted(newest),
                        "The earlier backup " + older,
                        "beginning of DROP DATABASE shop",
                        "is read-only");
        assertThat(rescued("shop", "SELECT current_database()")).isEqualTo("shop");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first second");
        assertThat(restore("--at", first)).contains("restored again");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first");
        assertThat(restore("--at", beforeTruncate))
                .contains("Moving the temporary server forward")
                .doesNotContain("Restoring", "exclusive locks");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first second third");
        assertThat(backups.run("restore", "--to-dir", rescue.toString(), "--at", "1d ago").code())
                .isEqualTo(2);
        assertThat(rescued("postgres", NOTES))
                .as("a refusal leaves the server running")
                .isEqualTo("first second third");
        backups.succeed("restore", "--to-dir", rescue.toString(), "--remove");

        backups.primary().killHard();
        try (SetupNodes nodes = new SetupNodes()) {
            String setup =
                    "tamada setup --restore-from %s --base-backup %s --set work_mem=7MB --backup-to none --port %d --api-port %d --etcd-port %d"
                            .formatted(
                                    backups.files(),
                                    older,
                                    nodes.postgres,
                                    nodes.api,
                                    FreePorts.pair());
            assertThat(nodes.run(setup + nodes.own(1)).output())
                    .contains("shared_buffers is dropped")
                    .doesNotContain(newest);
            String query =
                    "SELECT (%s), current_setting('work_mem'), current_setting('shared_preload_libraries')"
                            .formatted(NOTES);
            assertThat(nodes.run(nodes.psql(1, query)).lastLine())
                    .isEqualTo("fourth|7MB|pg_stat_statements");
        }
    }

    @Test
    @Thorough
    void restoresInPlaceToJustBeforeADropAndRefusesATargetWithinIt() throws Exception {
        start("wal-segsize: '64'");
        backups.withDirectory();
        awaitNewestBackup();
        String before = note("first");
        String during = dropDatabaseSlowly();

        assertThat(backups.run("restore", "--to-dir", rescue.toString(), "--at", during))
                .satisfies(it -> assertThat(it.code()).isEqualTo(1))
                .satisfies(it ->
                        assertThat(it.output()).contains("DROP DATABASE shop was in progress"));
        assertThat(
                        backups.succeed(
                                "restore",
                                "--in-place",
                                "--at",
                                before,
                                "--confirm",
                                backups.cluster().scope()))
                .contains("beginning of DROP DATABASE shop");
        assertThat(value("SELECT datconnlimit FROM pg_database WHERE datname = 'shop'"))
                .isEqualTo("-1");

        // An interrupted DROP DATABASE leaves this mark, which must not prevent later restores.
        sql("UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'shop'");
        String later = note("second");
        assertThat(restore("--at", later)).contains("as it was in the original");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first second");
    }

    @Test
    @Thorough
    void aTemporaryServerFollowsRaisedLimitsAndKeepsTheUsersChanges() throws Exception {
        start("no-sync");
        backups.withDirectory();
        awaitNewestBackup();
        String first = note("first");
        backups.succeed(
                "edit-config",
                "--force",
                "-p",
                "max_connections=150",
                "-p",
                "max_prepared_transactions=5");
        restartUntil("max_connections", "150");
        sql("BEGIN; INSERT INTO note (word) VALUES ('prepared'); PREPARE TRANSACTION 'open'");
        String second = note("second");

        restore("--at", second);
        assertThat(rescued("postgres", "SELECT gid FROM pg_prepared_xacts")).isEqualTo("open");
        assertThat(restore("--read-only", "--at", first)).contains("without --read-only");
        assertThat(restore("--at", "latest"))
                .contains("Moving the temporary server forward", "is read-only");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first second");

        rescued("postgres", "SELECT pg_promote()");
        rescued("postgres", "CREATE TABLE repaired AS TABLE note");
        assertThat(backups.run("restore", "--to-dir", rescue.toString(), "--at", first))
                .satisfies(it -> assertThat(it.code()).isEqualTo(2))
                .satisfies(it -> assertThat(it.output()).contains("may have your changes"));
        assertThat(rescued("postgres", "SELECT count(*) FROM repaired")).isEqualTo("2");
    }

    @Test
    @Thorough
    void restoresDespiteTablespacesIncludedFilesAndAPreparedTransaction() throws Exception {
        start("no-sync");
        backups.withoutSchedules().withDirectory();
        awaitNewestBackup();
        backups.succeed("edit-config", "--force", "-p", "max_prepared_transactions=5");
        restartUntil("max_prepared_transactions", "5");
        Path place = backups.cluster().directory();
        run(List.of("mkdir", place + "/early", place + "/late"));
        sql("CREATE TABLESPACE early LOCATION '%s/early'".formatted(place));
        // The running server does not use these, so this machine stands for another one too.
        String includes =
                """
                cd '%s' && mkdir conf.d && echo 'shared_buffers = 7TB' >conf.d/large.conf
                echo "include_dir 'conf.d'" >>postgresql.base.conf
                echo "include '%s/outside.conf'" >>postgresql.base.conf && touch '%<s/outside.conf'
                echo "data_directory = '$PWD'" >>postgresql.base.conf
                """
                        .formatted(value("SHOW data_directory"), place);
        run(List.of("sh", "-c", includes));
        sql("ALTER SYSTEM SET logging_collector = on");
        sql("ALTER SYSTEM SET log_directory = '/usr/missing'");
        backups.succeed("backup", "create", "--full");
        awaitNewestBackup();

        sql("BEGIN; TRUNCATE note; PREPARE TRANSACTION 'it''s open'");
        assertThat(backups.succeed("backup", "verify")).contains("no corruption");
        sql("ROLLBACK PREPARED 'it''s open'");

        sql("ALTER DATABASE shop ALLOW_CONNECTIONS false");
        String beforeDatabase = note("first");
        sql("DROP DATABASE shop");
        String beforeTablespace = note("second");
        sql("DROP TABLESPACE early");
        String beforeCreation = note("third");
        sql("CREATE TABLESPACE late LOCATION '%s/late'".formatted(place));
        sql("ALTER TABLE note SET TABLESPACE late");

        assertThat(restore("--at", beforeDatabase)).contains("beginning of DROP DATABASE shop");
        assertThat(rescued("postgres", "SELECT min(datconnlimit) FROM pg_database"))
                .isEqualTo("-1");
        assertThat(restore("--at", beforeCreation)).contains("is running");
        assertThat(rescued("postgres", NOTES)).isEqualTo("first second third");
        assertThat(restore("--at", beforeTablespace)).contains("DROP TABLESPACE early");
        assertThat(rescued("postgres", "CREATE TABLE copy TABLESPACE early AS TABLE note"))
                .isEqualTo("SELECT 2");

        backups.primary().killHard();
        run(List.of("rm", place + "/outside.conf"));
        try (SetupNodes nodes = new SetupNodes()) {
            String setup =
                    "tamada setup --restore-from %s --backup-to none --port %d --api-port %d --etcd-port %d%s"
                            .formatted(
                                    backups.files(),
                                    nodes.postgres,
                                    nodes.api,
                                    FreePorts.pair(),
                                    nodes.own(1));
            assertThat(nodes.run("! " + setup).output()).contains("would overwrite those files");
            run(List.of("sh", "-c", "rm -r '%s'/late/*".formatted(place)));
            assertThat(nodes.run(setup).output())
                    .contains("no longer includes", "log_directory is dropped");
            String query = "SELECT (%s), count(*) FROM pg_ls_dir('pg_tblspc')".formatted(NOTES);
            assertThat(nodes.run(nodes.psql(1, query)).lastLine())
                    .isEqualTo("first second third|1");
        }
    }

    private void restartUntil(String parameter, String expected) {
        Await.until(
                "the new value of " + parameter,
                BackedUpCluster.TIMEOUT,
                () ->
                        backups.run("restart", backups.cluster().scope(), "--force").code() == 0
                                && Sql.peek(backups.primary().postgresPort(), "SHOW " + parameter)
                                        .equals(expected),
                () -> "");
    }

    /// Returns a time after a commit that has happened while `DROP DATABASE` was in progress. The
    /// statement waits for a checkpoint, so the checkpointer is suspended in the meantime.
    private String dropDatabaseSlowly() throws Exception {
        int port = backups.primary().postgresPort();
        String checkpointer =
                value("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        run(List.of("sh", "-c", "kill -STOP " + checkpointer));
        var drop =
                new FutureTask<>(() -> {
                    try (Connection session = Sql.connectWithoutTimeout(port);
                            Statement statement = session.createStatement()) {
                        return statement.execute("DROP DATABASE shop");
                    }
                });
        Thread.ofPlatform().start(drop);
        String isInvalid = "SELECT datconnlimit FROM pg_database WHERE datname = 'shop'";
        Await.until(
                "the invalid database",
                BackedUpCluster.TIMEOUT,
                () -> Sql.peek(port, isInvalid).equals("-2"),
                () -> "");
        String during = note("concurrent");
        run(List.of("sh", "-c", "kill -CONT " + checkpointer));
        assertThat(drop.get()).isFalse();
        return during;
    }

    /// Returns the label of the newest backup, when a restore to the present would start from it.
    private String awaitNewestBackup() {
        JsonNode all = backups.awaitOverview("a listing", _ -> true).path("backups");
        JsonNode newest = all.path(all.size() - 1);
        String isLater =
                "SELECT clock_timestamp() > '%s'::timestamptz + '1 s'"
                        .formatted(newest.path("finished_at").asString(""));
        Await.until(
                "the end of the backup",
                BackedUpCluster.TIMEOUT,
                () -> Sql.peek(backups.primary().postgresPort(), isLater).equals("t"),
                () -> isLater);
        return newest.path("label").asString("");
    }

    /// Commits a word, and returns a time after that commit.
    private String note(String word) throws SQLException {
        sql("INSERT INTO note (word) VALUES ('%s')".formatted(word));
        return value("SELECT clock_timestamp()");
    }

    private String restore(String... options) {
        List<String> line = new ArrayList<>(List.of("restore", "--to-dir", rescue.toString()));
        line.addAll(List.of(options));
        return backups.succeed(line.toArray(String[]::new));
    }

    private String rescued(String database, String sql) {
        return run(
                List.of(
                        "env",
                        "PGOPTIONS=-c statement_timeout=0 -c session_preload_libraries=",
                        TestBinaries.POSTGRES.resolve("psql").toString(),
                        "-XAtc",
                        sql,
                        "--host=" + rescue.resolve("data"),
                        "--port=5432",
                        database));
    }

    private String run(List<String> line) {
        return Launched.run(
                        Launched.As.POSTGRES,
                        backups.cluster().directory(),
                        BackedUpCluster.TIMEOUT,
                        line)
                .strip();
    }

    private void sql(String command) throws SQLException {
        Sql.execute(backups.primary().postgresPort(), command);
    }

    private String value(String query) throws SQLException {
        return Sql.column(backups.primary().postgresPort(), query).getFirst();
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, bytes.length / 2, bytes.length / 2 + 4096, (byte) 0);
        Files.write(file, bytes);
    }
}
