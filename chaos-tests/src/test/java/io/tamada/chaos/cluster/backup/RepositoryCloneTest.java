package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Creates and re-clones standbys from the repository.
@Tag("slow")
@SuppressWarnings("NullAway.Init") // Each test calls start() first.
class RepositoryCloneTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final int TABLES = 20;
    private static final String SUM = "SELECT sum(n) FROM t1";
    private static final String DELTA = "in the repository with a delta restore";
    private static final String RESTORED = "Created the standby from the backup";
    private static final String BASE_BACKUP = "is cloned with pg_basebackup, because ";

    private BackedUpCluster backups;
    private TestCluster cluster;
    private TestNode primary;
    private TestNode standby;

    /// The length of the standby's log before the present step.
    private int logOffset;

    private void start(int nodes) throws SQLException {
        backups =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(nodes)
                                .withParameter("autovacuum", "'off'")
                                .withParameter("wal_keep_size", "16MB")
                                .withDcs("member_slots_ttl", "0")
                                .withDcs(
                                        "tamada",
                                        "{rejoin_patience: 40, backup: {proof_interval: 0, clone_method: repository}}"));
        cluster = backups.cluster();
        primary = backups.primary();
        standby =
                cluster.nodes().getFirst() == primary
                        ? cluster.nodes().getLast()
                        : cluster.nodes().getFirst();
        for (int table = 1; table <= TABLES; table++) {
            sql("CREATE TABLE t%d AS SELECT generate_series(1, 5000) AS n".formatted(table));
        }
        sql("CREATE UNLOGGED TABLE volatile AS SELECT 1 AS n");
        sql("VACUUM FREEZE");
    }

    private void sql(String command) throws SQLException {
        Sql.execute(primary.postgresPort(), command);
    }

    private String shell(String script) {
        return Launched.run(
                Launched.As.POSTGRES, cluster.directory(), TIMEOUT, List.of("sh", "-ec", script));
    }

    /// Changes one table, and makes the primary remove the WAL of that change once it is archived.
    private void changeOneTable() throws SQLException {
        sql("UPDATE t1 SET n = n + 1");
        String segment =
                Sql.peek(primary.postgresPort(), "SELECT pg_walfile_name(pg_current_wal_lsn())");
        Await.until(
                "the removal of " + segment,
                TIMEOUT,
                () -> {
                    var _ = Sql.peek(primary.postgresPort(), "SELECT pg_switch_wal()");
                    var _ = Sql.peek(primary.postgresPort(), "CHECKPOINT");
                    Await.pause(Duration.ofMillis(500));
                    return Files.notExists(primary.dataDirectory().resolve("pg_wal/" + segment));
                },
                () -> primary.agent().tail(5));
    }

    private String newLog() {
        return standby.agent().output().substring(logOffset);
    }

    private void awaitLog(String text) {
        Await.until(text, TIMEOUT, () -> newLog().contains(text), () -> standby.agent().tail(10));
    }

    private void reinit(String... options) {
        logOffset = standby.agent().output().length();
        var arguments =
                new ArrayList<>(List.of("node", "reinit", "--yes", "--member", standby.name()));
        arguments.addAll(List.of(options));
        backups.succeed(arguments.toArray(String[]::new));
    }

    private void awaitClone() {
        awaitLog("clone has succeeded");
        awaitStreaming();
    }

    private void awaitStreaming() {
        Await.until(
                "the streaming standby",
                TIMEOUT,
                () ->
                        Sql.peek(standby.postgresPort(), "SELECT status FROM pg_stat_wal_receiver")
                                        .equals("streaming")
                                && Files.notExists(state("restore-attempt"))
                                && Sql.peek(standby.postgresPort(), SUM)
                                        .equals(Sql.peek(primary.postgresPort(), SUM)),
                () -> standby.agent().tail(10));
        assertThat(Sql.peek(standby.postgresPort(), "SHOW restore_command")).isEmpty();
    }

    private Path state(String name) {
        return Path.of(standby.dataDirectory() + ".tamada", name);
    }

    /// Returns a file of the first backup that every restore reads.
    private Path bundle() {
        return Path.of(
                shell("ls -d %s/backup/*/*F/bundle/* | head -1".formatted(backups.files()))
                        .strip());
    }

    private void addStandby(String name, String basebackupOptions) {
        standby = cluster.addNode(name);
        backups.addSecretFile(standby);
        standby.editConfig(text ->
                text.replace(
                        "  data_dir:",
                        "  basebackup: [%s]\n  data_dir:".formatted(basebackupOptions)));
        logOffset = 0;
        standby.start();
    }

    @Test
    void aReCloneReadsNoTableFromThePrimaryAndFallsBackIfTheBackupIsDamaged()
            throws SQLException, IOException {
        start(2);
        Path obsolete = primary.dataDirectory().resolve("obsolete.conf");
        shell("touch %s".formatted(obsolete));
        backups.withDirectory();
        reinit("--from-leader");
        awaitClone();
        assertThat(newLog()).doesNotContain(RESTORED);

        Files.delete(obsolete);
        sql("ALTER SYSTEM SET work_mem = '7MB'");
        changeOneTable();
        String tables =
                Sql.peek(
                        primary.postgresPort(),
                        "SELECT string_agg(pg_relation_filepath(oid), ' ') FROM pg_class WHERE relname ~ '^t[0-9]+$'");
        String unchanged = Sql.peek(primary.postgresPort(), "SELECT pg_relation_filepath('t2')");
        // The second link keeps the number of the inode from being used again.
        Path link = Files.createLink(state("t2"), standby.dataDirectory().resolve(unchanged));
        shell("cd %s; chmod 000 %s".formatted(primary.dataDirectory(), tables));
        reinit();
        awaitLog("clone has succeeded");
        shell("cd %s; chmod 600 %s".formatted(primary.dataDirectory(), tables));
        awaitStreaming();

        assertThat(newLog()).contains(DELTA, RESTORED).doesNotContain(BASE_BACKUP);
        assertThat(Files.isSameFile(link, standby.dataDirectory().resolve(unchanged))).isTrue();
        assertThat(Sql.peek(standby.postgresPort(), "SHOW work_mem")).isEqualTo("7MB");
        assertThat(standby.dataDirectory().resolve("obsolete.conf")).doesNotExist();
        awaitLog("Removed the old data directory");
        Await.until("the event", TIMEOUT, () -> backups.events().contains(DELTA), backups::events);

        shell("rm %s/backup/*/*F/bundle/*".formatted(backups.files()));
        reinit();
        awaitClone();
        assertThat(newLog()).contains(BASE_BACKUP + "the restore of the backup");
    }

    @Test
    @Thorough
    void anInterruptedRestoreIsResumedAndOneThatHangsIsGivenUp() throws SQLException, IOException {
        start(2);
        backups.withDirectory();
        changeOneTable();
        Path bundle = bundle();
        // A process that opens a named pipe waits for a writer.
        shell("mv %1$s %1$s.kept; mkfifo %1$s".formatted(bundle));
        reinit();
        Path manifest = standby.dataDirectory().resolve("backup.manifest");
        Await.until("the restore", TIMEOUT, () -> Files.exists(manifest), this::newLog);
        var _ = standby.killHard();
        assertThat(standby.dataDirectory().resolve("global/pg_control")).doesNotExist();
        assertThat(state("clone.unfinished")).exists();

        shell("mv %1$s.kept %1$s".formatted(bundle));
        standby.start();
        logOffset = 0;
        awaitLog(RESTORED);
        awaitStreaming();
        assertThat(newLog()).contains(DELTA).doesNotContain(BASE_BACKUP);

        shell("rm %1$s; mkfifo %1$s".formatted(bundle));
        reinit();
        awaitClone();
        assertThat(newLog()).contains(BASE_BACKUP, "no progress for 20 s");
    }

    @Test
    @Thorough
    void aNewMemberFollowsTheNewTimelineWithItsOwnDirectories() throws SQLException {
        start(1);
        Path space = cluster.directory().resolve("space");
        Path own = cluster.directory().resolve("own");
        shell("mkdir %s %s".formatted(space, own));
        sql("CREATE TABLESPACE space LOCATION '%s'".formatted(space));
        sql("ALTER TABLE t1 SET TABLESPACE space");
        backups.withoutSchedules().withDirectory();
        String mapping = "{tablespace-mapping: %s=%s/%s}";
        addStandby("second", mapping.formatted(space, own, "second"));
        awaitClone();
        assertThat(newLog()).contains(RESTORED).doesNotContain(DELTA);

        TestNode former = primary;
        assertThat(former.stop(TIMEOUT)).isZero();
        primary = cluster.awaitPrimaryOtherThan(former, TIMEOUT);
        assertThat(Sql.peek(primary.postgresPort(), "SELECT count(*) FROM volatile"))
                .isEqualTo("0");
        changeOneTable();

        addStandby(
                "third",
                mapping.formatted(own.resolve("second"), own, "third")
                        + ", {waldir: %s/wal}".formatted(own));
        awaitClone();
        assertThat(newLog()).contains(RESTORED);
        reinit();
        awaitClone();
        assertThat(newLog()).contains(DELTA, RESTORED);
        assertThat(
                        shell(
                                        "cd %s; readlink pg_wal pg_tblspc/*"
                                                .formatted(standby.dataDirectory()))
                                .lines())
                .containsExactly(own + "/wal", own + "/third");

        // Without a mapping, a restore would overwrite the primary's tablespace.
        addStandby("fourth", "{checkpoint: fast}");
        awaitLog("has files that do not belong to this member");
        assertThat(Sql.peek(primary.postgresPort(), "SELECT count(*) FROM t1")).isEqualTo("5000");
    }

    @Test
    @Thorough
    void aCloneThatCannotReplayItsWalIsReplacedWithABaseBackup() throws SQLException {
        start(1);
        backups.withoutSchedules().withDirectory();
        Path space = cluster.directory().resolve("space");
        shell("mkdir %s".formatted(space));
        sql("CREATE TABLESPACE space LOCATION '%s'".formatted(space));
        sql("DROP TABLESPACE space");
        shell("rmdir %s".formatted(space));
        changeOneTable();
        addStandby("second", "{checkpoint: fast}");
        awaitLog(RESTORED);
        awaitLog(BASE_BACKUP + "the last clone from the backup repository");
        awaitStreaming();
    }

    @Test
    @Thorough
    void aBackupFromBeforeChecksumsWereEnabledIsNotUsed() throws SQLException {
        start(1);
        changeChecksums("--disable");
        backups.withS3();
        changeChecksums("--enable");

        addStandby("second", "{checkpoint: fast}");
        awaitClone();

        assertThat(Sql.peek(standby.postgresPort(), "SHOW data_checksums")).isEqualTo("on");
        assertThat(newLog()).contains(BASE_BACKUP + "data checksums were enabled");

        backups.succeed("backup", "create", "--full");
        reinit();
        awaitClone();
        assertThat(newLog()).contains(RESTORED);
    }

    private void changeChecksums(String option) {
        assertThat(primary.stop(TIMEOUT)).isZero();
        shell(
                "%s/pg_checksums --no-sync %s %s"
                        .formatted(TestBinaries.POSTGRES, option, primary.dataDirectory()));
        primary.start();
        primary = backups.primary();
    }

    @Test
    @Thorough
    void theDataOfADivergedPrimaryIsKeptUntilItsCloneStreams() throws SQLException {
        start(2);
        backups.withDirectory();
        backups.succeed(
                "config",
                "edit",
                "--force",
                "-s",
                "postgresql.use_pg_rewind=false",
                "-s",
                "postgresql.remove_data_directory_on_diverged_timelines=true",
                "-s",
                "maximum_lag_on_failover=1000000000");
        assertThat(standby.stop(TIMEOUT)).isZero();
        sql("UPDATE t1 SET n = 0");
        var _ = primary.killHard();
        TestNode former = primary;
        standby.start();
        primary = cluster.awaitPrimaryOtherThan(former, TIMEOUT);
        standby = former;
        changeOneTable();
        standby.start();
        awaitClone();

        assertThat(newLog())
                .contains(DELTA, RESTORED, "Moved %s to".formatted(standby.dataDirectory()));
        awaitLog("Removed the old data directory");
        var lost = new LostTransactions(backups, standby);
        String report = lost.awaitReport("public.t1");
        assertThat(report).contains("had 1 committed transaction ", "5000 updated");
        assertThat(lost.restoreAndQuery(report, SUM)).isEqualTo("0");
    }
}
