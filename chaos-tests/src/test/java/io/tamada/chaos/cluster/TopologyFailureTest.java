package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/// Breaks changes of the topology in the middle. Each one is resumed or rolled back, and says
/// which.
@Tag("slow")
@Isolated("HAProxy has fixed ports")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class TopologyFailureTest {

    @SuppressWarnings("NullAway.Init")
    private ProvisionedNodes cluster;

    @SuppressWarnings("NullAway.Init")
    private SetupNodes nodes;

    private void start(boolean provisions) throws IOException {
        cluster = new ProvisionedNodes(provisions);
        nodes = cluster.nodes;
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    private void shortenTimeout(int seconds) {
        cluster.tamada("edit-config --force -s tamada.topology.progress_timeout=" + seconds);
    }

    /// Runs a change that must fail under a writer, and returns its output.
    private String assertRolledBack(String command, String... reasons) {
        int stage = cluster.topology().path("stage").asInt(0);
        JsonNode before = cluster.topology().at("/ha");
        AddressWriter writer = cluster.writer("w" + System.nanoTime(), nodes.postgres);
        Launched change = nodes.start("tamada -c db1.yml %s --yes".formatted(command));
        assertThat(change.exitWithin(ProvisionedNodes.TIMEOUT)).as(change.output()).isEqualTo(1);
        System.out.println(change.output());
        assertThat(change.output()).contains(reasons);
        assertThat(change.output().lines().toList().getLast())
                .endsWith("has been rolled back. No data was deleted.");
        cluster.finish(writer);
        assertThat(cluster.topology().path("stage").asInt(-1)).isEqualTo(stage);
        nodes.await("tamada -c db1.yml events --cluster | grep 'was rolled back'");
        Await.until(
                "the previous nodes",
                SetupNodes.TIMEOUT,
                () -> cluster.topology().at("/ha").equals(before),
                () -> cluster.topology().toString());
        return change.output();
    }

    @Test
    @Thorough
    void aProvisionerThatFailsOrANodeThatNeverAnswersIsRolledBack() throws IOException {
        start(true);
        cluster.beforeAdd("echo 'quota exceeded, key hunter2'; exit 7");
        assertThat(
                        assertRolledBack(
                                "expand replicas 1",
                                "exited with code 7",
                                "provisioner-add-db2.log"))
                .doesNotContain("hunter2");
        assertThat(cluster.provisionerCalls())
                .containsExactly("add db2", "add db2", "add db2", "stop db2");

        shortenTimeout(5);
        cluster.beforeAdd("exit 0");
        assertRolledBack("expand replicas 1", "no progress for 5 s", "Waiting for db3 to join");

        cluster.beforeAdd("exec sleep 4711");
        assertRolledBack("expand ha", "no progress for 5 s");
        assertThat(Processes.withArgument("sleep 4711")).isEmpty();
    }

    @Test
    @Thorough
    void aFullDiskOfTheSecondNewNodeRollsBackBothAndDeletesNothing() throws IOException {
        start(true);
        cluster.sql(
                "CREATE TABLE filler AS SELECT repeat('x', 1000) FROM generate_series(1, 50000)");
        Path small = Files.createDirectory(nodes.data(3));
        Assumptions.assumeTrue(
                nodes.attempt(
                                        "mount -t tmpfs -o size=40m,mode=700,uid=$(id -u postgres) tmpfs '%s'"
                                                .formatted(small))
                                .code()
                        == 0,
                "This user cannot mount a file system.");
        try {
            shortenTimeout(40);
            assertRolledBack("expand ha", "Add the node db3) failed");
            assertThat(cluster.provisionerCalls())
                    .endsWith("stop db3", "stop db2")
                    .noneMatch(it -> it.startsWith("remove"));
            assertThat(nodes.data(2).resolve("PG_VERSION")).exists();
        } finally {
            nodes.run("umount --lazy '%s'".formatted(small));
        }
    }

    @Test
    void aLayerThatDoesNotBecomeHealthyIsRolledBack() throws IOException {
        start(true);
        shortenTimeout(5);
        try (var _ = new ServerSocket(nodes.pooler, 1, InetAddress.getLoopbackAddress())) {
            assertRolledBack("expand pooling", "The pooler of db1 is not serving");
        }
        assertThat(cluster.tamada("pooling")).isEqualTo("Pooling is off.");

        shortenTimeout(30);
        try (var _ = new ServerSocket(5001, 1, InetAddress.getLoopbackAddress())) {
            assertRolledBack("expand replicas 1", "HAProxy is not running on db1", "5001");
        }
        assertThat(cluster.topology().at("/routing/enabled").asBoolean(true)).isFalse();
    }

    @Test
    @Thorough
    void aNodeJoinsWithASingleUseTokenAndTheExpansionCanBeReversed() throws IOException {
        start(false);
        // The expansion then has to change the replication mode, which the rollback must restore.
        cluster.tamada("edit-config --force -s synchronous_mode=null");
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        cluster.tamada("backup setup --to " + repository);
        nodes.assertRefused(1, "expand join-command", 1, "No expansion is waiting");
        Launched expansion =
                nodes.start("tamada -c db1.yml expand replicas 1 --replication sync --yes");
        Await.until(
                "the join command",
                ProvisionedNodes.TIMEOUT,
                () -> expansion.output().contains("TAMADA_JOIN_TOKEN"),
                expansion::output);
        String join = cluster.tamada("expand join-command");
        String secret = cluster.tamada("join-command").split("[= ]", -1)[1];
        assertThat(expansion.output()).contains(join).doesNotContain(secret);
        assertThat(cluster.request("/v1/operations", null).toString())
                .doesNotContain(join.split("[= ]", -1)[1]);

        assertTokenRefused(join + nodes.own(3));
        assertTokenRefused(join.replaceFirst("=\\w+", "=" + "0".repeat(64)) + nodes.own(2));
        assertTokenRefused(join.replace("--cluster main", "--cluster mian") + nodes.own(2));
        // A later mistake on the new machine uses the token up.
        assertThat(nodes.attempt(join + nodes.own(2) + " --data-dir /etc").code()).isEqualTo(2);
        assertTokenRefused(join + nodes.own(2));
        assertThat(nodes.run(cluster.tamada("expand join-command") + nodes.own(2)).output())
                .contains("tamada expand")
                .doesNotContain(secret);
        assertThat(expansion.exitWithin(ProvisionedNodes.TIMEOUT)).as(expansion.output()).isZero();
        System.out.println(expansion.output());

        JsonNode checkpoint = cluster.topology().path("checkpoint");
        assertThat(cluster.tamada("backup list"))
                .contains(checkpoint.path("snapshot_id").asString("absent"));
        AddressWriter writer = cluster.writer("direct", nodes.postgres);
        assertThat(cluster.tamada("expand rollback --yes --no-backup"))
                .contains("The cluster is at stage 0 (a single server).");
        cluster.finish(writer);
        assertThat(nodes.data(2).resolve("PG_VERSION")).exists();
        assertThat(cluster.tamada("show-config"))
                .doesNotContain("synchronous_mode", "automatic_failover");
        nodes.assertRefused(1, "expand rollback --yes", 1, "No expansion has succeeded");
    }

    private void assertTokenRefused(String line) {
        SetupNodes.Result result = nodes.attempt(line);
        assertThat(result.output())
                .contains("a token that has been used, has expired, or is not for the node");
        assertThat(result.code()).isEqualTo(2);
    }

    /// Kills everything of a node, as a power failure does.
    private void powerOff(int node) {
        Processes.withArgument("agent " + nodes.file(node)).forEach(TestSignal.KILL::to);
        Processes.killInstance(nodes.data(node));
        Processes.withArgument(nodes.data(node) + ".tamada").forEach(TestSignal.KILL::to);
    }

    private void powerOn(int node) {
        var _ = nodes.start("tamada agent " + nodes.file(node));
    }

    /// Runs a change, and restarts the machine of the first node when the output has this text.
    private void assertResumed(String command, String moment, int stage) {
        Launched change = nodes.start("tamada -c db1.yml %s --yes".formatted(command));
        Await.until(
                moment,
                ProvisionedNodes.TIMEOUT,
                () -> change.output().contains(moment),
                change::output);
        assertThat(change.output()).doesNotContain("has succeeded");
        powerOff(1);
        powerOn(1);
        assertThat(change.exitWithin(ProvisionedNodes.TIMEOUT)).as(change.output()).isZero();
        System.out.println(change.output());
        assertThat(change.output())
                .contains("has succeeded. The cluster is at stage %d (".formatted(stage));
    }

    @Test
    @Thorough
    void everyChangeIsResumedAfterTheLeadersMachineWasKilled() throws IOException {
        start(true);
        cluster.sql("INSERT INTO writes VALUES ('before', 1)");
        assertResumed("expand pooling", "Check the health of the cluster: running", 1);
        assertResumed("expand replicas 1", "db2 is in the state", 2);
        assertResumed("expand ha", "Waiting for db3 to join", 3);
        assertResumed("shrink --keep db1", "to leave.", 2);
        assertResumed("shrink --to 0 --grace 0 --keep db1", "to leave.", 0);
        assertThat(cluster.sql("TABLE writes")).isEqualTo("before|1");
    }

    @Test
    @Thorough
    void readReplicasTakeOverOnlyOnRequest() throws IOException {
        start(true);
        cluster.tamada("expand replicas 2 --yes");
        cluster.tamada("edit-config --force -s ttl=10 -s loop_wait=2 -s retry_timeout=4");
        assertThat(nodes.attempt("tamada -c db1.yml doctor").output())
                .contains("no standby takes over");

        powerOff(1);
        nodes.await("tamada -c db2.yml why | grep 'automatic failover is off'");
        powerOn(1);
        nodes.await("tamada -c db2.yml list | grep 'db1.*Leader.*running'");
        nodes.await("[ $(tamada -c db2.yml list | grep -c streaming) = 2 ]");
        nodes.assertRefused(1, "leave", 1, "automatic failover is off");

        powerOff(1);
        nodes.await("tamada -c db2.yml list 2>&1 | grep 'Missing member: db1'");
        nodes.tamada(2, "failover --candidate db3 --force");
        nodes.await("tamada -c db2.yml list | grep 'db3.*Leader.*running'");

        // The lost node leaves first, and the provisioner of a remaining node deletes it.
        assertThat(nodes.operate(2, "shrink --to 0 --yes", ProvisionedNodes.TIMEOUT))
                .contains("The cluster is at stage 0 (a single server).");
        assertThat(cluster.provisionerCalls()).endsWith("remove db1", "remove db2");
    }
}
