package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Restores into a temporary server on real clusters, for `restore --to-dir` and for a proof.
@Tag("slow")
class ScratchRestoreTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String PRIVATE_VALUE = "card-4711";
    private static final String COUNT = "SELECT count(*) FROM orders";

    @Test
    void restoresADroppedTableAndProvesOrDisprovesTheBackup() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(1).withParameter("max_replication_slots", "30"));
        TestNode node = backups.primary();
        Path tablespace = createTablespace(backups, "early");
        createOrigins(node, "before_backup");
        sql(node, "CREATE TABLE orders TABLESPACE early AS SELECT '" + PRIVATE_VALUE + "' AS card");
        sql(node, "ALTER SYSTEM SET external_pid_file = '" + node.directory() + "/external.pid'");
        backups.withoutSchedules().withDirectory();
        String label = overview(backups).path("backups").path(0).path("label").asString("");
        createOrigins(node, "after_backup");
        sql(node, "INSERT INTO orders VALUES ('second')");
        String lsn = value(node, "SELECT pg_current_wal_insert_lsn()");
        String segment = value(node, "SELECT pg_walfile_name(pg_switch_wal())");
        String from = overview(backups).path("window").path(0).path("from").asString("");
        String isLater = "SELECT clock_timestamp() > '%s'::timestamptz".formatted(from);
        Await.until(
                "the start of the window",
                BackedUpCluster.TIMEOUT,
                () -> Sql.peek(node.postgresPort(), isLater).equals("t"),
                () -> from);
        sql(node, "INSERT INTO orders VALUES ('third')");
        String time = value(node, "SELECT clock_timestamp()");
        sql(node, "ALTER TABLE orders RENAME TO dropped; CREATE TABLE cards AS TABLE dropped");
        sql(node, "DROP TABLE dropped; CHECKPOINT");
        Map<Path, String> tablespaceFiles = files(tablespace);

        Path directory = directory(backups, "it's a rescue");
        String output = restore(backups, directory, time);
        assertThat(output).contains("Last replayed commit: 20", "pg_dump -h", "--remove");
        assertThat(query(backups, output, COUNT)).isEqualTo("3");
        assertThat(backups.run("restore", "--to-dir", directory.toString()))
                .satisfies(it -> assertThat(it.code()).isEqualTo(2))
                .satisfies(it -> assertThat(it.output()).contains("Use --remove first"));
        remove(backups, directory);

        output = restore(backups, directory, lsn);
        assertThat(query(backups, output, COUNT)).isEqualTo("2");
        remove(backups, directory);

        // A restore to a backup writes no marker, so the primary archives nothing in the meantime.
        Map<Path, String> repository = files(backups.files());
        output = restore(backups, directory, label);
        assertThat(query(backups, output, COUNT)).isEqualTo("1");
        String pgCtl = TestBinaries.POSTGRES.resolve("pg_ctl").toString();
        String data = directory.resolve("data").toString();
        run(
                backups,
                pgCtl,
                "restart",
                "-D",
                data,
                "-l",
                directory.resolve("server.log").toString());
        assertThat(
                        query(
                                backups,
                                output,
                                "SELECT pg_switch_wal() IS NULL, current_setting('archive_mode')"))
                .isEqualTo("f|off");
        remove(backups, directory);
        assertThat(files(backups.files())).isEqualTo(repository);
        assertThat(files(tablespace)).isEqualTo(tablespaceFiles);
        assertThat(node.directory().resolve("external.pid")).doesNotExist();

        assertThat(backups.run("restore", "--to-dir", directory.toString(), "--at", "1d ago"))
                .satisfies(it -> assertThat(it.code()).isEqualTo(2))
                .satisfies(it -> assertThat(it.output()).contains("can be restored from 20"));

        // A proof that calls one of these functions fails.
        sql(
                node,
                "CREATE EXTENSION amcheck; CREATE FUNCTION bt_index_check(index oid, heapallindexed bool) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE raise_exception; END'");
        sql(
                node,
                "CREATE FUNCTION same(regtype, regtype) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE raise_exception; END'; CREATE OPERATOR = (LEFTARG = regtype, RIGHTARG = regtype, FUNCTION = same)");
        setQueries(
                backups,
                "SELECT count(*) = 3 FROM cards;",
                "template1: SELECT NOT rolsuper AND session_user = current_user AND current_database() = 'template1' AND current_setting('transaction_read_only')::bool FROM pg_roles WHERE rolname = current_user");
        assertThat(backups.succeed("backup", "verify"))
                .contains(label, "pg_amcheck", "All 2 queries have passed");
        JsonNode proof = overview(backups).path("proof");
        assertThat(proof.path("succeeded").asBoolean(false)).isTrue();
        assertThat(proof.path("bytes").asLong(0)).isGreaterThan(10_000_000);
        backups.awaitEvent("proof_succeeded");

        setQueries(backups, "SELECT card::int FROM cards");
        assertProofFails(backups, "Query 1 of tamada.backup.proof_queries", "22P02");
        assertThat(overview(backups).path("proof").path("last_success_at"))
                .isEqualTo(proof.path("finished_at"));
        assertThat(backups.cluster().etcd().prefix("/")).doesNotContain(PRIVATE_VALUE);
        backups.awaitEvent("proof_failed");

        Path bundle = find(backups.files(), label + "/bundle/1");
        byte[] intact = damage(bundle);
        assertProofFails(backups, "The files of the backup " + label + " cannot be restored");
        Files.write(bundle, intact);

        Path archived = find(backups.files(), segment + "-");
        damage(archived);
        assertProofFails(backups, segment, "damaged");
        assertThat(backups.run("restore", "--to-dir", directory.toString()))
                .satisfies(it -> assertThat(it.code()).isEqualTo(1))
                .satisfies(it -> assertThat(it.output()).contains(segment, "damaged"));
        assertNothingIsLeft(directory);

        Files.delete(archived);
        assertProofFails(backups, segment + " is missing from the archive");
    }

    @Test
    @Thorough
    void provesOnAStandbyAndSurvivesTheDeathOfItsAgent() throws Exception {
        BackedUpCluster backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2)).withS3();
        TestNode primary = backups.primary();
        TestNode standby = backups.cluster().others(primary).getFirst();
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.proof_interval=7d");
        JsonNode first = backups.awaitOverview("a proof", it -> it.has("proof")).path("proof");
        assertThat(first.path("succeeded").asBoolean(false)).as(first.toString()).isTrue();
        assertThat(first.path("member").asString("")).isEqualTo(standby.name());
        backups.awaitEvent("proof_succeeded");

        setQueries(backups, "SELECT pg_sleep(5)", "SELECT 1 = 2");
        Launched command = backups.launch(Map.of(), List.of("backup", "verify"));
        Path scratch = proofDirectory(standby);
        awaitServer(scratch, command);
        standby.killHard();
        assertThat(command.exitWithin(BackedUpCluster.TIMEOUT)).as(command.output()).isEqualTo(1);
        assertThat(command.output())
                .contains(primary.name() + " is restoring", "Query 2", "has returned false");
        assertThat(Processes.ofInstance(scratch.resolve("data"))).isEmpty();
        assertThat(scratch).exists();
        standby.start();
        Await.until(
                "the cleanup", BackedUpCluster.TIMEOUT, () -> Files.notExists(scratch), () -> "");

        setQueries(backups, "SELECT pg_sleep(600)");
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.proof_timeout=20s");
        assertProofFails(backups, "did not complete within 20 s");
    }

    @Test
    @Thorough
    void provesAgainAfterAFailover() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2)).withDirectory();
        TestNode first = backups.primary();
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.proof_interval=7d");
        JsonNode before = backups.awaitOverview("a proof", it -> it.has("proof")).path("proof");
        backups.awaitEvent("proof_succeeded");

        // The table is in WAL that the first primary has streamed, but has not archived.
        setQueries(backups, "SELECT count(*) = 1 FROM orders");
        TestNode second = backups.cluster().others(first).getFirst();
        sql(first, "CREATE TABLE orders AS SELECT 1");
        Await.until(
                "the table on the standby",
                BackedUpCluster.TIMEOUT,
                () -> Sql.peek(second.postgresPort(), COUNT).equals("1"),
                () -> Sql.peek(second.postgresPort(), COUNT));
        first.killHard();

        JsonNode after =
                backups.awaitOverview("a second proof", it -> !it.path("proof").equals(before))
                        .path("proof");
        assertThat(after.path("succeeded").asBoolean(false)).as(after.toString()).isTrue();
        assertThat(after.path("member").asString("")).isEqualTo(second.name());
    }

    @Test
    @Thorough
    void protectsTheMemberAndWorksWithoutTheCluster() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1))
                        .withoutSchedules()
                        .withDirectory();
        TestNode node = backups.primary();
        Path directory = directory(backups, "a-long-name-".repeat(9));
        Path tablespace = createTablespace(backups, "late");
        sql(node, "CREATE TABLE orders TABLESPACE late AS SELECT 1; CHECKPOINT");
        Map<Path, String> before = files(tablespace);
        assertThat(backups.run("restore", "--to-dir", directory.toString(), "--at", "now").output())
                .contains("A tablespace was created after the backup");
        assertThat(files(tablespace)).isEqualTo(before);
        assertNothingIsLeft(directory);

        backups.succeed("edit-config", "--force", "-s", "tamada.backup.schedule=0 0 29 2 *");
        var _ =
                backups.awaitOverview(
                        "a backup of the tablespace", it -> it.path("backups").size() == 2);
        assertThat(node.agent().output()).contains("because a tablespace was created or dropped");
        backups.succeed("backup", "verify");
        backups.succeed("edit-config", "--force", "-p", "max_connections=150");
        backups.succeed("restart", backups.cluster().scope(), "--force");
        assertThat(value(backups.primary(), "SHOW max_connections")).isEqualTo("150");
        sql(node, "INSERT INTO orders VALUES (2)");
        Launched command =
                backups.launch(Map.of(), List.of("restore", "--to-dir", directory.toString()));
        awaitServer(directory, command);
        command.signal(TestSignal.TERM);
        assertThat(command.exitWithin(BackedUpCluster.TIMEOUT)).isNotZero();
        assertNothingIsLeft(directory);

        assertThat(
                        backups.run("restore", "--to-dir", node.directory().toString(), "--remove")
                                .code())
                .isEqualTo(2);
        node.killHard();
        backups.cluster().etcd().killAll();
        String output = restore(backups, directory, "latest");
        assertThat(output).contains("without etcd", "No primary is reachable");
        assertThat(query(backups, output, COUNT)).isEqualTo("2");
        remove(backups, directory);
    }

    @Test
    @Thorough
    void usesTheConfiguredDirectoryAndRecordsTheFailuresOfTheRepository() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1)).withDirectory();
        Path scratch = backups.cluster().directory().resolve("scratch");
        backups.useProofDirectory(scratch);
        backups.succeed("backup", "verify");
        assertThat(scratch).isEmptyDirectory();

        Path segments =
                Objects.requireNonNull(find(backups.files(), "/0000000100000000/").getParent());
        Files.setPosixFilePermissions(segments, PosixFilePermissions.fromString("r-x------"));
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.proof_timeout=5s");
        assertProofFails(backups, "The primary has not archived the WAL segment");

        Files.move(backups.files(), backups.files().resolveSibling("unmounted"));
        assertProofFails(backups, "cannot be read from " + backups.files());
    }

    private static Path directory(BackedUpCluster backups, String name) {
        Path directory = backups.cluster().directory().resolve(name);
        backups.cluster().atEnd(() -> Processes.killInstance(directory.resolve("data")));
        return directory;
    }

    private static String restore(BackedUpCluster backups, Path directory, String target) {
        return backups.succeed("restore", "--to-dir", directory.toString(), "--at", target);
    }

    /// Records the progress of more subscriptions than PostgreSQL has room for by default.
    private static void createOrigins(TestNode node, String prefix) throws SQLException {
        for (int i = 0; i < 12; i++) {
            sql(
                    node,
                    "SELECT pg_replication_origin_create('%s%d'); SELECT pg_replication_origin_advance('%1$s%2$d', '0/1')"
                            .formatted(prefix, i));
        }
    }

    private static void remove(BackedUpCluster backups, Path directory) {
        backups.succeed("restore", "--to-dir", directory.toString(), "--remove");
        assertNothingIsLeft(directory);
    }

    private static void assertNothingIsLeft(Path directory) {
        assertThat(Processes.ofInstance(directory.resolve("data"))).isEmpty();
        assertThat(directory).doesNotExist();
    }

    private static void awaitServer(Path directory, Launched command) {
        Await.until(
                "a temporary server",
                BackedUpCluster.TIMEOUT,
                () -> Files.exists(directory.resolve("data/postmaster.pid")),
                command::output);
    }

    /// Connects with the URL that the command has printed.
    private static String query(BackedUpCluster backups, String output, String sql) {
        String url =
                output.lines().filter(line -> line.startsWith("URL: ")).findFirst().orElseThrow();
        String psql = TestBinaries.POSTGRES.resolve("psql").toString();
        return run(backups, psql, "-XAtc", sql, url.substring("URL: ".length())).strip();
    }

    private static String run(BackedUpCluster backups, String... line) {
        return Launched.run(
                Launched.As.POSTGRES,
                backups.cluster().directory(),
                BackedUpCluster.TIMEOUT,
                List.of(line));
    }

    private static void setQueries(BackedUpCluster backups, String... queries) {
        String list = ApiJson.text(List.of(queries));
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.proof_queries=" + list);
    }

    private static void assertProofFails(BackedUpCluster backups, String... cause) {
        BackedUpCluster.CommandOutcome outcome = backups.run("backup", "verify");
        assertThat(outcome.code()).as(outcome.output()).isEqualTo(1);
        assertThat(outcome.output()).contains(cause);
        JsonNode proof = backups.primary().rest("/v1/backups").json().path("proof");
        assertThat(proof.path("succeeded").asBoolean(true)).isFalse();
        assertThat(proof.path("message").asString("")).contains(cause);
        backups.cluster().nodes().forEach(node -> assertNothingIsLeft(proofDirectory(node)));
    }

    private static Path proofDirectory(TestNode node) {
        return Path.of(node.dataDirectory() + ".tamada", "backup", "proof");
    }

    private static JsonNode overview(BackedUpCluster backups) {
        return backups.awaitOverview("a listing", _ -> true);
    }

    private static Path createTablespace(BackedUpCluster backups, String name)
            throws IOException, SQLException {
        Path location = Files.createDirectory(backups.cluster().directory().resolve(name));
        Launched.giveToPostgres(location);
        sql(backups.primary(), "CREATE TABLESPACE %s LOCATION '%s'".formatted(name, location));
        return location;
    }

    private static void sql(TestNode node, String command) throws SQLException {
        Sql.execute(node.postgresPort(), command);
    }

    private static String value(TestNode node, String query) throws SQLException {
        return Sql.column(node.postgresPort(), query).getFirst();
    }

    /// Returns the size and the modification time of every file, except for the owner's record,
    /// which the leader keeps renewing.
    private static Map<Path, String> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().contains("/tamada-owner.json"))
                    .collect(
                            Collectors.toMap(
                                    file -> file,
                                    file ->
                                            file.toFile().length()
                                                    + " "
                                                    + file.toFile().lastModified()));
        }
    }

    private static Path find(Path root, String part) throws IOException {
        return files(root).keySet().stream()
                .filter(file -> file.toString().contains(part))
                .findFirst()
                .orElseThrow();
    }

    /// Overwrites the first half of a file, and returns its former content.
    private static byte[] damage(Path file) throws IOException {
        byte[] intact = Files.readAllBytes(file);
        byte[] damaged = intact.clone();
        Arrays.fill(damaged, 16, damaged.length / 2, (byte) 0x55);
        Files.write(file, damaged);
        return intact;
    }
}
