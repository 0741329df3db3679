package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.backup.TestS3;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rebuilds a cluster with `tamada setup --restore-from` after everything but its repository is
/// lost.
@Tag("slow")
class RebuildTest {

    private final SetupNodes nodes = new SetupNodes();
    private final int etcd = FreePorts.pair();

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    private String setup(String options) {
        return "tamada setup --port %d --api-port %d --etcd-port %d %s"
                        .formatted(nodes.postgres, nodes.api, etcd, options)
                + nodes.own(1);
    }

    private String sql(String... statements) {
        return nodes.run(nodes.psql(1, statements)).lastLine();
    }

    /// Archives the WAL that has been written so far, and returns the name of its last segment.
    private String archive() {
        String segment =
                sql(
                        "SELECT pg_create_restore_point('test')",
                        "SELECT pg_walfile_name(pg_switch_wal())");
        nodes.await(
                nodes.psql(
                                1,
                                "SELECT last_archived_wal >= '%s' FROM pg_stat_archiver"
                                        .formatted(segment))
                        + " | grep -x t");
        return segment;
    }

    /// Returns a time that the archive reaches, and after which it has no commit. Autovacuum and
    /// the agent commit too, so an attempt is repeated if one of them has interfered.
    private String archiveTimeAfterLastCommit() {
        String transactions = "SELECT pg_current_snapshot()";
        for (int attempt = 0; attempt < 5; attempt++) {
            String before = sql(transactions);
            // The recovery window has a resolution of one second.
            String time = sql("SELECT now() + '1 s'");
            nodes.await(
                    nodes.psql(1, "SELECT now() - '1 s'::interval > '%s'".formatted(time))
                            + " | grep -x t");
            archive();
            if (sql(transactions).equals(before)) {
                return time;
            }
        }
        throw new AssertionError("the idle server has committed during each attempt");
    }

    @Test
    @Thorough
    void aClusterIsRebuiltToTheTimeBeforeADropAndContinuesItsArchive() throws Exception {
        Path repository = nodes.place.resolve("repository");
        nodes.run("mkdir -m 777 repository");
        SetupNodes.Result first = nodes.run(setup("--ttl 20 --backup-to " + repository));
        assertThat(first.output()).contains("The cluster is backed up to " + repository);
        nodes.run(
                "tamada config edit -c db1.yml --force -p work_mem=7MB -s slots.db9.type=physical");
        nodes.await(nodes.psql(1, "SHOW work_mem") + " | grep 7MB");
        nodes.run("tamada backup create -c db1.yml");
        nodes.run("tamada config edit -c db1.yml --force -p max_connections=150");
        nodes.await("tamada list -c db1.yml | grep max_connections");
        nodes.run("tamada restart -c db1.yml --force");
        String beforeDrop =
                sql("CREATE TABLE orders AS SELECT generate_series(1, 1000)", "SELECT now()");
        sql("DROP TABLE orders", "SELECT 1");
        String last = archive();
        nodes.destroy(1);

        String restore = "--restore-from %s --backup-to same ".formatted(repository);
        SetupNodes.Result tooEarly = nodes.attempt(setup(restore + "--at '2 days ago'"));
        assertThat(tooEarly.code()).as(tooEarly.output()).isEqualTo(2);
        assertThat(tooEarly.output())
                .contains("outside the recovery window", "can be restored from");
        assertThat(nodes.data(1)).doesNotExist();

        String segment = "$(find repository -name '%s-*')".formatted(last);
        nodes.run("cp %s intact && truncate -s 100 %1$s".formatted(segment));
        SetupNodes.Result damaged = nodes.attempt(setup(restore));
        assertThat(damaged.code()).as(damaged.output()).isEqualTo(1);
        assertThat(damaged.output()).contains("has ended before its target", last);
        assertThat(nodes.file(1)).doesNotExist();
        nodes.run("cat intact > " + segment);

        SetupNodes.Result rebuilt = nodes.run(setup(restore + "--at '%s'".formatted(beforeDrop)));
        assertThat(rebuilt.output())
                .contains(
                        "The last recovered commit is from",
                        "on timeline 2",
                        "not restored: slots");
        assertThat(rebuilt.lastLine()).contains("--ttl 20").isNotEqualTo(first.lastLine());
        assertThat(sql("SELECT count(*) FROM orders")).isEqualTo("1000");
        assertThat(sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(sql("SHOW max_connections"))
                .as("a change after the last backup")
                .isEqualTo("150");
        assertThat(archive()).startsWith("00000002");
        assertThat(
                        repository.resolve(
                                "archive/main/"
                                        + sql("SHOW server_version_num").substring(0, 2)
                                        + "-1/00000002.history"))
                .content()
                .contains("before");
        assertThat(nodes.run("tamada backup status -c db1.yml").output())
                .doesNotContainIgnoringCase("missing");

        assertThat(nodes.run(rebuilt.lastLine() + nodes.own(2)).output())
                .doesNotContain("no backups", "could not archive");
        assertThat(nodes.run(nodes.psql(2, "SELECT count(*) FROM orders")).lastLine())
                .isEqualTo("1000");
    }

    @Test
    @Thorough
    void anEncryptedBucketIsUnchangedByARehearsalAndSurvivesTwoRebuilds() throws Exception {
        try (TestS3 s3 = new TestS3(nodes.place)) {
            String keys =
                    "export TAMADA_BACKUP_S3_KEY=%s TAMADA_BACKUP_S3_SECRET=%s; "
                            .formatted(TestS3.KEY, TestS3.SECRET);
            String secrets = keys + "TAMADA_BACKUP_PASSPHRASE='open sesame' ";
            String bucket = TestS3.LOCATION + " " + String.join(" ", s3.options());
            nodes.run(
                    secrets
                            + setup(
                                    "--cluster shop --ttl 20 --synchronous on --backup-to "
                                            + bucket));
            sql("CREATE TABLE orders AS SELECT 1 AS id", "SELECT 1");
            String idle = archiveTimeAfterLastCommit();
            nodes.destroy(1);

            String restore = "--restore-from " + bucket;
            SetupNodes.Result locked = nodes.attempt(keys + setup(restore + " --backup-to none"));
            assertThat(locked.code()).as(locked.output()).isEqualTo(2);
            assertThat(locked.output()).contains("TAMADA_BACKUP_PASSPHRASE");

            String listing = "find %s -type f -printf '%%p %%T@\\n' | sort".formatted(s3.files());
            String before = nodes.run(listing).output();
            SetupNodes.Result rehearsal =
                    nodes.run(
                            secrets
                                    + setup(
                                            restore
                                                    + " --backup-to none --at '%s'"
                                                            .formatted(idle)));
            assertThat(rehearsal.output())
                    .contains(
                            "cluster shop",
                            "no commit after the target",
                            "has no backups",
                            "is synchronous");
            sql("INSERT INTO orders VALUES (100)", "SELECT 1");
            archive();
            nodes.destroy(1);
            assertThat(nodes.run(listing).output()).isEqualTo(before);

            nodes.run(secrets + setup(restore + " --backup-to same"));
            assertThat(nodes.file(1)).content().doesNotContain("sesame", TestS3.SECRET);
            sql("INSERT INTO orders VALUES (2)", "SELECT 1");
            archive();
            nodes.destroy(1);

            // The first backup is on timeline 1, and the archive already has a timeline 2.
            String other = " --backup-to " + nodes.place.resolve("other");
            nodes.run("mkdir -m 777 other");
            assertThat(
                            nodes.run(
                                            secrets
                                                    + setup(
                                                            restore
                                                                    + other
                                                                    + " --at '%s'".formatted(idle)))
                                    .output())
                    .contains("on timeline 3");
            sql("INSERT INTO orders VALUES (4)", "SELECT 1");
            archive();
            nodes.destroy(1);

            nodes.run(
                    secrets
                            + setup(
                                    "--backup-to none --restore-from "
                                            + nodes.place.resolve("other")));
            assertThat(sql("SELECT sum(id) FROM orders")).isEqualTo("5");
        }
    }
}
