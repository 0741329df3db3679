package io.tamada.chaos.cluster;

import static io.tamada.chaos.cluster.TestMachines.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.TestMachines.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The procedures of docs/how-to/nodes.md, under a writer, with synchronous
/// replication.
@Tag("slow")
@Order(1)
class NodeReplacementTest {

    private static final String STANDBYS =
            "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'";
    private static final String SYNCHRONOUS =
            "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'";
    private static final String SLOTS =
            "SELECT string_agg(slot_name, ',' ORDER BY slot_name) FROM pg_replication_slots";
    private static final String TIMELINE = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";
    private static final String WARNING = "Acknowledged commits may be lost";
    private static final String IN_RECOVERY = "SELECT pg_is_in_recovery()";

    private final TestMachines nodes = new TestMachines();
    private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
    private final Thread writer = Thread.ofPlatform().daemon().unstarted(this::write);
    private volatile boolean ended;

    @AfterEach
    void cleanUp() throws IOException {
        ended = true;
        nodes.close();
    }

    @Test
    void writesContinueWhenAMachineIsReplacedAndThenAnotherOneFails() throws IOException {
        begin(3);
        nodes.awaitMembership(1, "db1 voter", "db2 voter", "db3 voter");
        assertRefused(nodes.tamada(3, "leave", "db1"), "db1 is the leader");
        assertRefused(nodes.tamada(3, "leave", "db2"), "db2 still answers");
        Result needless = nodes.tamada(3, "recover-etcd", "--yes");
        assertRefused(needless, "no recovery is needed");
        assertThat(needless.output()).doesNotContain(WARNING);
        Result dryRun = nodes.tamada(3, "recover-etcd", "--dry-run");
        assertRefused(dryRun, "no recovery is needed");
        assertThat(dryRun.output()).contains(WARNING);

        nodes.succeed(1, "edit-config", "--force", "-p", "wrok_mem=8MB");
        nodes.powerOff(2);
        nodes.add(4, "--join=" + TestMachines.host(1));
        nodes.await(4, IN_RECOVERY, "t");
        assertThat(nodes.tamada(1, "doctor").output())
                .contains("tamada node remove db2")
                .containsPattern("WARN +db1, parameters: .*wrok_mem");
        assertThat(nodes.succeed(4, "leave", "db2")).contains("etcd has 3 voting members");
        nodes.await(1, SLOTS, "db3,db4");
        assertThat(nodes.succeed(3, "list")).doesNotContain("db2");

        assertThat(nodes.start(2).exitWithin(TIMEOUT)).isZero();
        assertThat(nodes.log(2))
                .anyMatch(line -> line.contains("db2 was removed from the cluster"));
        assertThat(nodes.start(2).exitWithin(TIMEOUT)).isEqualTo(2);
        assertThat(nodes.agent(2).output()).contains("This node has left its cluster");
        assertThat(nodes.tamada(2, "doctor").output()).contains("this node has left its cluster");
        String join = "--join=" + TestMachines.host(1);
        assertThat(nodes.setup(2, join).output()).contains("To rejoin as a standby");
        assertThat(nodes.setup(2, join, "--overwrite").output()).contains("To rejoin as a standby");
        nodes.awaitMembership(1, "db1 voter", "db3 voter", "db4 voter");
        assertThat(nodes.tamada(1, "doctor").output()).doesNotContain("db2", TestMachines.host(2));
        assertThat(nodes.succeed(1, "events", "--cluster")).contains("db2 has left the cluster");

        nodes.await(1, SYNCHRONOUS, "1");
        nodes.powerOff(1);
        awaitWrites();
        assertNoWriteIsLost(nodes.query(3, IN_RECOVERY).equals("f") ? 3 : 4);
    }

    @Test
    @Thorough
    void twoNodesTolerateTheLossOfTheStandbyAndRecoverFromTheLossOfThePrimary() throws IOException {
        begin(3);
        nodes.awaitMembership(1, "db1 voter", "db2 voter", "db3 voter");
        nodes.succeed(3, "leave");
        nodes.awaitMembership(1, "db1 voter", "db2 learner");
        nodes.await(1, SLOTS, "db2");
        assertThat(nodes.succeed(1, "events", "--cluster")).doesNotContain("db3 is unhealthy");

        nodes.await(1, SYNCHRONOUS, "1");
        nodes.succeed(1, "switchover", "--force", "--candidate=db2");
        nodes.awaitMembership(2, "db1 learner", "db2 voter");
        nodes.powerOff(1);
        awaitWritesAfterALease();

        // Stopping the primary's service hands over both the leader lock and the vote.
        nodes.start(1);
        nodes.await(2, SYNCHRONOUS, "1");
        nodes.awaitMembership(2, "db1 learner", "db2 voter");
        nodes.agent(2).signal(TestSignal.TERM);
        assertThat(nodes.agent(2).exitWithin(TIMEOUT)).isZero();
        awaitWritesAfterALease();

        nodes.start(2);
        nodes.await(1, SYNCHRONOUS, "1");
        nodes.awaitMembership(1, "db1 voter", "db2 learner");
        nodes.powerOff(1);
        assertThat(nodes.tamada(2, "list").output())
                .contains("the leader was db1, and its synchronous standby was db2");
        assertThat(nodes.succeed(2, "recover-etcd", "--dry-run")).contains(WARNING, "dry run");
        assertThat(nodes.query(2, IN_RECOVERY)).isEqualTo("t");
        assertThat(nodes.succeed(2, "recover-etcd", "--force")).contains(WARNING);
        awaitWrites();
        assertThat(Integer.parseInt(nodes.query(2, TIMELINE), 16)).isGreaterThan(25);
        assertThat(nodes.succeed(2, "events", "--cluster"))
                .contains("etcd was recovered with db2", WARNING);

        // The former primary was the only voter. It must not start a second cluster.
        nodes.start(1);
        nodes.await(2, STANDBYS, "1");
        nodes.awaitMembership(2, "db1 learner", "db2 voter");

        // The primary boots alone. Its standby may have been promoted in the meantime.
        nodes.await(2, SYNCHRONOUS, "1");
        awaitWritesAfterALease();
        nodes.powerOff(2);
        nodes.powerOff(1);
        nodes.start(2);
        Await.until(
                "doctor to print the override",
                TIMEOUT,
                () ->
                        nodes.tamada(2, "doctor")
                                .output()
                                .contains("run on db2: tamada node recover-etcd"),
                nodes::tails);
        assertThat(nodes.query(2, IN_RECOVERY)).isNotEqualTo("f");
        assertThat(nodes.succeed(2, "recover-etcd", "--yes"))
                .contains("another node may have been promoted");
        awaitWrites();
        nodes.start(1);
        nodes.await(2, STANDBYS, "1");
        nodes.awaitMembership(2, "db1 learner", "db2 voter");

        // A node that has left rejoins when its file is deleted.
        Files.delete(nodes.home(3).resolve("data.tamada/node/leave"));
        nodes.start(3);
        nodes.awaitMembership(2, "db1 voter", "db2 voter", "db3 voter");
        assertNoWriteIsLost(2);
    }

    private void begin(int count) throws IOException {
        nodes.add(1, "--synchronous=on");
        nodes.await(1, "CREATE TABLE IF NOT EXISTS t (n bigint)", "done");
        for (int node = 2; node <= count; node++) {
            nodes.add(node, "--join=" + TestMachines.host(1));
        }
        nodes.await(1, STANDBYS, Integer.toString(count - 1));
        writer.start();
    }

    private void write() {
        int node = 1;
        for (long number = 0; !ended; number++) {
            if (nodes.query(node, "INSERT INTO t VALUES (" + number + ")").equals("done")) {
                acknowledged.add(number);
            } else {
                node = node % 4 + 1;
            }
            Await.pause(Duration.ofMillis(200));
        }
    }

    private void awaitWrites() {
        // One write may have been acknowledged before the failure and recorded after it.
        int wanted = acknowledged.size() + 3;
        Await.until("new writes", TIMEOUT, () -> acknowledged.size() >= wanted, nodes::tails);
    }

    /// A primary without etcd accepts writes until its lease of 5 s has expired.
    private void awaitWritesAfterALease() {
        Await.pause(Duration.ofSeconds(6));
        awaitWrites();
    }

    private void assertNoWriteIsLost(int primary) {
        List<String> expected = acknowledged.stream().map(String::valueOf).toList();
        String stored = nodes.query(primary, "SELECT string_agg(n::text, ',') FROM t");
        assertThat(List.of(stored.split(",", -1))).containsAll(expected);
    }

    private static void assertRefused(Result result, String reason) {
        assertThat(result.output()).contains(reason);
        assertThat(result.code()).isEqualTo(1);
    }
}
