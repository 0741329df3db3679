package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// The WAL archive across changes of leader, and while the repository is down or hangs.
@Tag("slow")
class WalArchiveTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SLOT =
            "(SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = 'tamada_wal_archive')";

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @SuppressWarnings("NullAway.Init")
    private TestCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private Path repository;

    @Test
    void theArchiveSurvivesAFailoverAndIsGivenUpOnlyAboveTheLimit() throws Exception {
        TestNode first = start(2);
        TestNode second = cluster.others(first).getFirst();

        // The leader dies with more unarchived WAL than its standby would otherwise keep.
        Path unmounted = Files.move(repository, repository.resolveSibling("unmounted"));
        List<String> unarchived = writeSegments(first, 5);
        checkpointEverywhere(first);
        first.killHard();
        cluster.awaitPrimaryOtherThan(first, TIMEOUT);
        Sql.execute(second.postgresPort(), "CHECKPOINT");
        awaitEvents(second, "archive_failing", 1);
        awaitProblem(second, "archive.info");
        Files.move(unmounted, repository);
        // Without a new segment, PostgreSQL would retry only after a minute.
        writeSegments(second, 1);
        awaitEvents(second, "archive_recovered", 1);
        assertComplete(second, unarchived);

        // The repository hangs, while commits and a switchover continue.
        first.start();
        cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT);
        cluster.tamada("edit-config", "--force", "-s", "tamada.backup.max_unarchived_wal=144MB");
        String discarded;
        try (AutoCloseable _ = freezeRepository()) {
            discarded = writeSegments(second, 3).getLast();
            awaitEvents(second, "archive_failing", 2);
            awaitProblem(second, "has not archived a file");
            assertThat(cluster.switchOver(second).status()).isEqualTo(200);
            assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(first);
            assertThat(events(first, "archive_gap")).isZero();

            writeSegments(first, 10);
            awaitEvents(first, "archive_gap", 1);
            writeSegments(first, 10);
            for (TestNode node : cluster.nodes()) {
                Await.until(
                        node + " to remove the discarded WAL",
                        TIMEOUT,
                        () -> {
                            cluster.nodes()
                                    .forEach(it -> Sql.peek(it.postgresPort(), "CHECKPOINT"));
                            return !Files.exists(
                                    node.dataDirectory().resolve("pg_wal/" + discarded));
                        },
                        () -> Sql.peek(node.postgresPort(), "SELECT " + SLOT));
            }
            assertThat(archiver(first).has("discarded_at")).isTrue();
        }
        awaitEvents(first, "archive_recovered", 2);
        awaitEvents(first, "backup_completed", 2);
        JsonNode overview = overview(first);
        assertThat(overview.path("recoverable").asBoolean(false)).as("%s", overview).isTrue();
        assertThat(overview.path("gaps")).isNotEmpty();
        assertThat(archived()).contains("00000003.history").doesNotContain(discarded);
        assertThat(events(first, "archive_gap")).isOne();
        assertThat(events(first, "archive_failing"))
                .as(() -> first.rest("/events?after=0").body())
                .isEqualTo(2);

        // The repository has other contents under the name of the next segment.
        Path stored = archivedFile(awaitArchived(first, writeSegments(first, 1).getLast()));
        String next =
                Sql.peek(
                        first.postgresPort(),
                        "SELECT pg_walfile_name(pg_logical_emit_message(true, 'a', 'b'))");
        Files.createLink(
                stored.resolveSibling(
                        String.valueOf(stored.getFileName()).replaceFirst("^\\w+", next)),
                stored);
        writeSegments(first, 1);
        awaitProblem(first, "move that segment's file out of the repository");
        writeSegments(first, 10);
        awaitEvents(first, "archive_gap", 2);
        awaitArchived(first, writeSegments(first, 1).getLast());

        // A command that reports success without archiving is a failure too.
        Sql.execute(first.postgresPort(), "ALTER SYSTEM SET archive_command = 'true'");
        Sql.execute(first.postgresPort(), "SELECT pg_reload_conf()");
        awaitProblem(first, "archive_command is not the command that Tamada manages");
        cluster.tamada("edit-config", "--force", "-p", "archive_command=true");
        awaitOnAll("SELECT " + SLOT + " IS NULL");
    }

    @Test
    @Thorough
    void theArchiveIsRepairedAfterTwoFailoversAndAfterARestartOfTheAgent() throws Exception {
        TestNode first = start(3);
        Path unmounted = Files.move(repository, repository.resolveSibling("unmounted"));
        List<String> unarchived = new ArrayList<>(writeSegments(first, 5));
        checkpointEverywhere(first);
        first.killHard();
        TestNode second = cluster.awaitPrimaryOtherThan(first, TIMEOUT);
        unarchived.addAll(writeSegments(second, 5));
        checkpointEverywhere(second, first);
        second.killHard();
        TestNode third = cluster.awaitPrimaryOtherThan(second, TIMEOUT);
        awaitEvents(third, "archive_failing", 1);
        Files.move(unmounted, repository);
        writeSegments(third, 1);
        awaitEvents(third, "archive_recovered", 1);
        unarchived.add("00000003.history");
        assertComplete(third, unarchived);

        // An agent that starts fills the gap that it can fill, and reports the other one once.
        Sql.execute(third.postgresPort(), "CHECKPOINT");
        String present = writeSegments(third, 2).getFirst();
        awaitTrue(
                third, "SELECT last_archived_wal > '%s' FROM pg_stat_archiver".formatted(present));
        assertThat(third.dataDirectory().resolve("pg_wal/" + unarchived.get(1))).doesNotExist();
        Files.delete(archivedFile(unarchived.get(1)));
        Files.delete(archivedFile(present));
        Files.delete(archivedFile("00000002.history"));
        restartAgent(third);
        awaitEvents(third, "archive_gap", 1);
        assertThat(archived()).contains(present, "00000002.history");
        awaitEvents(third, "backup_completed", 2);
        restartAgent(third);
        Await.until(
                "the repair after the restart",
                TIMEOUT,
                () -> archiver(third).has("archived_lsn"),
                () -> archiver(third).toString());
        cluster.tamada("backup", "create");
        assertThat(overview(third).path("gaps")).hasSize(1);
        assertThat(events(third, "archive_gap")).isOne();
    }

    @Test
    @Thorough
    void aFailingS3StoreIsReportedWithoutSecrets() throws Exception {
        BackedUpCluster backedUp = BackedUpCluster.start(CLUSTERS, plan(1)).withS3();
        repository = backedUp.files();
        TestNode node = backedUp.primary();
        Path state = Path.of(node.dataDirectory() + ".tamada");
        Path config = state.resolve("backup/pgbackrest.conf");
        String valid = Files.readString(config);
        Files.writeString(config, valid.replace(TestS3.SECRET, "revoked"));
        List<String> segments = new ArrayList<>(writeSegments(node, 1));
        awaitProblem(node, "403");
        awaitEvents(node, "archive_failing", 1);
        assertThat(archiver(node) + backedUp.events() + node.agent().output())
                .doesNotContain(TestS3.KEY, BackedUpCluster.PASSPHRASE);
        assertThat(Files.readString(state.resolve("postgres.log")))
                .contains("403")
                .doesNotContain(TestS3.KEY, "***");
        Files.writeString(config, valid);
        segments.addAll(writeSegments(node, 1));
        awaitEvents(node, "archive_recovered", 1);

        backedUp.s3().process().signal(TestSignal.STOP);
        try {
            segments.addAll(writeSegments(node, 2));
            awaitProblem(node, "has not archived a file");
            awaitEvents(node, "archive_failing", 2);
            assertThat(archiver(node).path("pending_segments").asInt(0)).isGreaterThanOrEqualTo(2);
        } finally {
            backedUp.s3().process().signal(TestSignal.CONT);
        }
        awaitEvents(node, "archive_recovered", 2);
        assertThat(archived()).containsAll(segments);
        assertThat(events(node, "archive_gap")).isZero();
    }

    private static String awaitArchived(TestNode primary, String segment) {
        awaitTrue(
                primary,
                "SELECT last_archived_wal >= '%s' FROM pg_stat_archiver".formatted(segment));
        return segment;
    }

    private static void restartAgent(TestNode node) {
        node.killAgent();
        node.start();
    }

    /// The members keep as little WAL as possible.
    private static ClusterPlan plan(int nodes) {
        return BackedUpCluster.plan(nodes)
                .withParameter("wal_keep_size", "16MB")
                .withDcs("member_slots_ttl", "0")
                .withDcs("tamada", "{backup: {proof_interval: 0, archive_alert_delay: 3s}}");
    }

    /// Returns the leader of a cluster that has one backup.
    private TestNode start(int nodes) {
        BackedUpCluster backedUp = BackedUpCluster.start(CLUSTERS, plan(nodes)).withDirectory();
        cluster = backedUp.cluster();
        repository = backedUp.files();
        awaitOnAll("SELECT " + SLOT + " IS NOT NULL");
        return backedUp.primary();
    }

    private void assertComplete(TestNode leader, List<String> files) throws IOException {
        assertThat(archived()).containsAll(files).contains("00000002.history");
        JsonNode overview = overview(leader);
        assertThat(overview.path("recoverable").asBoolean(false)).as("%s", overview).isTrue();
        assertThat(overview.path("gaps")).isEmpty();
        assertThat(overview.path("backups")).hasSize(1);
        assertThat(events(leader, "archive_gap")).isZero();
        Await.until(
                "the leader to release the archived WAL",
                TIMEOUT,
                () -> archiver(leader).path("archived_lsn").asString("").equals(slot(leader)),
                () -> archiver(leader) + ", with the slot at " + slot(leader));
    }

    private static String slot(TestNode node) {
        return Sql.peek(node.postgresPort(), "SELECT " + SLOT);
    }

    /// Commits once in each of this many segments, and returns their names.
    private static List<String> writeSegments(TestNode primary, int count) throws SQLException {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Sql.execute(primary.postgresPort(), "SELECT pg_logical_emit_message(true, 'a', 'b')");
            names.addAll(
                    Sql.column(primary.postgresPort(), "SELECT pg_walfile_name(pg_switch_wal())"));
        }
        return names;
    }

    /// Makes the standbys perform a restartpoint, which removes all WAL that nothing retains.
    private void checkpointEverywhere(TestNode primary, TestNode... dead) throws SQLException {
        Sql.execute(primary.postgresPort(), "CHECKPOINT");
        String end = Sql.peek(primary.postgresPort(), "SELECT pg_current_wal_flush_lsn()");
        for (TestNode standby : cluster.others(primary)) {
            if (!List.of(dead).contains(standby)) {
                awaitTrue(standby, "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(end));
                Sql.execute(standby.postgresPort(), "CHECKPOINT");
            }
        }
        Await.until(
                "the leader to report its backlog",
                TIMEOUT,
                () -> archiver(primary).path("pending_segments").asInt(0) >= 5,
                () -> archiver(primary).toString());
    }

    /// Replaces the file that pgBackRest reads first with a named pipe, so that it blocks.
    private AutoCloseable freezeRepository() throws IOException {
        Path info = archivedFile("archive.info");
        Path saved = Files.move(info, repository.resolveSibling("archive.info"));
        Path pipe = repository.resolve("pipe");
        Launched.run(
                Launched.As.POSTGRES,
                cluster.directory(),
                TIMEOUT,
                List.of("mkfifo", "-m", "666", pipe.toString()));
        Files.createLink(info, pipe);
        return () -> {
            Files.move(saved, info, StandardCopyOption.ATOMIC_MOVE);
            // Processes that wait for the pipe read an empty file, and then use its copy.
            new RandomAccessFile(pipe.toFile(), "rw").close();
        };
    }

    private Path archivedFile(String name) throws IOException {
        try (Stream<Path> files = Files.walk(repository.resolve("archive"))) {
            return files.filter(it -> withoutChecksum(it).equals(name)).findFirst().orElseThrow();
        }
    }

    private static String withoutChecksum(Path file) {
        return String.valueOf(file.getFileName()).replaceFirst("-.*", "");
    }

    /// Returns the names of the archived files, without their checksums.
    private List<String> archived() throws IOException {
        try (Stream<Path> files = Files.walk(repository.resolve("archive"))) {
            return files.map(WalArchiveTest::withoutChecksum).toList();
        }
    }

    private void awaitOnAll(String condition) {
        cluster.nodes().forEach(node -> awaitTrue(node, condition));
    }

    private static void awaitTrue(TestNode node, String query) {
        Await.until(
                query + " on " + node,
                TIMEOUT,
                () -> Sql.peek(node.postgresPort(), query).equals("t"),
                () -> Sql.peek(node.postgresPort(), query));
    }

    private static void awaitProblem(TestNode leader, String text) {
        Await.until(
                "the problem " + text,
                TIMEOUT,
                () -> archiver(leader).path("problem").asString("").contains(text),
                () -> archiver(leader).toString());
    }

    private static void awaitEvents(TestNode node, String kind, int count) {
        Await.until(
                count + " events " + kind,
                TIMEOUT,
                () -> events(node, kind) >= count,
                () -> archiver(node) + " " + node.rest("/events?after=0").body());
    }

    private static long events(TestNode node, String kind) {
        return node.rest("/events?after=0").json().findValuesAsString("kind").stream()
                .filter(kind::equalsIgnoreCase)
                .count();
    }

    private static JsonNode archiver(TestNode node) {
        return node.rest("/v1/backups/archiver").json();
    }

    /// The catalog is not read again, so this shows that the leader has refreshed it.
    private static JsonNode overview(TestNode leader) {
        return leader.rest("/v1/backups?max_age=3600").json();
    }
}
