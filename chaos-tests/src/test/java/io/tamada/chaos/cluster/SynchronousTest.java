package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.dcs.DeadLeaderRelease;
import io.tamada.platform.json.Json;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `synchronous_mode` on real servers: whatever was acknowledged is there afterwards.
///
/// The class runs alone, because the guard must start a JVM before the lease expires.
@Isolated
@Tag("slow")
class SynchronousTest {

    private static final Duration BACK = Duration.ofSeconds(30);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    /// The cluster of all tests, with this mode, settled.
    private static TestCluster cluster(String mode, boolean strict) {
        TestCluster cluster =
                CLUSTERS.healthy(ClusterPlan.threeNodes().withDcs("synchronous_mode", "'on'"));
        String key = cluster.key("config");
        ObjectNode config = (ObjectNode) Json.MAPPER.readTree(cluster.etcd().value(key));
        config.put("synchronous_mode", mode).put("synchronous_mode_strict", strict);
        cluster.etcd().put(key, Json.MAPPER.writeValueAsString(config));
        return cluster;
    }

    /// Who may take over, by the store.
    private static List<String> listed(TestCluster cluster) {
        List<String> names = new ArrayList<>();
        String standbys = sync(cluster).path("sync_standby").asString("");
        for (String name : standbys.split(",", -1)) {
            if (!name.isEmpty()) {
                names.add(name);
            }
        }
        return names;
    }

    private static JsonNode sync(TestCluster cluster) {
        String value = cluster.etcd().value(cluster.key("sync"));
        return Json.MAPPER.readTree(value.isEmpty() ? "{}" : value);
    }

    private static void awaitListed(TestCluster cluster, TestNode leader, int count) {
        Await.until(
                count + " listed standbys of " + leader,
                BACK,
                () ->
                        sync(cluster).path("leader").asString("").equals(leader.name())
                                && listed(cluster).size() == count,
                () -> sync(cluster).toString());
    }

    private static void awaitNames(TestNode primary, String names) {
        Await.until(
                "synchronous_standby_names " + names,
                BACK,
                () -> show(primary).equals(names),
                () -> show(primary));
    }

    private static String show(TestNode node) {
        return Sql.peek(node.postgresPort(), "SHOW synchronous_standby_names");
    }

    @Test
    void theStandbyThatCommitsWaitForIsRecordedAndShown() {
        TestCluster cluster = cluster("on", false);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, primary, 1);
        TestNode standby = cluster.node(listed(cluster).getFirst());
        awaitNames(primary, "\"" + standby.name() + "\"");
        TestNode other =
                cluster.others(primary).stream()
                        .filter(n -> n != standby)
                        .findFirst()
                        .orElseThrow();
        Await.until(
                "/sync of " + standby,
                BACK,
                () -> standby.rest("/sync").status() == 200,
                () -> standby.rest("/sync").toString());
        assertThat(other.rest("/sync").status()).isEqualTo(503);
        assertThat(other.rest("/async").status()).isEqualTo(200);
        awaitShown(primary, "sync_standby");
        assertThat(cluster.patronictl("list")).contains("Sync Standby");
    }

    @Test
    @Thorough
    void whenThePrimarysNodeDiesUnderLoadNoAcknowledgedRowIsLost() {
        TestCluster cluster = cluster("on", false);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, old, 1);
        TestNode standby = cluster.node(listed(cluster).getFirst());
        TestNode next = killUnderLoad(cluster, old);
        assertThat(next).isSameAs(standby);
    }

    @Test
    void whenThePrimarysNodeDiesUnderAQuorumNoAcknowledgedRowIsLost() {
        TestCluster cluster = cluster("quorum", false);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, old, 2);
        awaitNames(
                old,
                "ANY 1 (\"%s\",\"%s\")"
                        .formatted(
                                cluster.others(old).getFirst().name(),
                                cluster.others(old).getLast().name()));
        assertThat(sync(cluster).path("quorum").asInt(0)).isEqualTo(1);
        awaitShown(old, "quorum_standby");
        killUnderLoad(cluster, old);
    }

    /// The rows are too large for the buffers of the frozen WAL receiver's connection. The
    /// candidate's replay is paused, which keeps PostgreSQL from starting another WAL receiver.
    @Test
    void aCandidateFetchesTheCommitsThatOnlyANofailoverStandbyHas() throws SQLException {
        TestCluster cluster = cluster("quorum", false);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        TestNode candidate = cluster.others(old).getFirst();
        TestNode tagged = cluster.others(old).getLast();
        String tag = "tags: {nofailover: true}\n";
        tagged.editConfig(text -> text + tag);
        TestSignal.HUP.to(tagged.agent().pid());
        Await.until(
                "the tag",
                BACK,
                () -> tagged.rest("/patroni").json().at("/tags/nofailover").asBoolean(false),
                () -> tagged.agentTail(5));
        awaitListed(cluster, old, 2);

        long receiver =
                Long.parseLong(
                        Sql.column(candidate.postgresPort(), "SELECT pid FROM pg_stat_wal_receiver")
                                .getFirst());
        Sql.execute(candidate.postgresPort(), "SELECT pg_wal_replay_pause()");
        TestSignal.STOP.to(receiver);
        try {
            Sql.execute(
                    old.postgresPort(),
                    "CREATE TABLE fetched AS SELECT repeat('x', 1000) FROM generate_series(1, 20000)");
            old.killHard();
        } finally {
            TestSignal.CONT.to(receiver);
        }

        assertThat(cluster.awaitPrimaryOtherThan(old, BACK)).isSameAs(candidate);
        assertThat(candidate.agentTail(200)).contains("[E735]");
        assertThat(Sql.column(candidate.postgresPort(), "SELECT count(*) FROM fetched"))
                .containsExactly("20000");
        tagged.editConfig(text -> text.replace(tag, ""));
        TestSignal.HUP.to(tagged.agent().pid());
        old.start();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(candidate);
    }

    @Test
    void afterARestartOfAllNodesTheFirstClientFindsAStandbyListed() throws SQLException {
        TestCluster cluster = cluster("quorum", false);
        TestNode first = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, first, 2);
        Sql.execute(first.postgresPort(), "CREATE ROLE returning_client LOGIN PASSWORD 'x'");
        first.signalAll(TestSignal.STOP);
        cluster.others(first).forEach(it -> it.signalAll(TestSignal.STOP));
        cluster.nodes().forEach(TestNode::killHard);

        first.start();
        Await.until(
                "the wait for a standby",
                BACK,
                () -> first.agentTail(5).contains("[C1075]"),
                () -> first.agentTail(10));
        assertThat(listed(cluster)).hasSize(2);
        cluster.others(first).forEach(TestNode::start);

        Await.until(
                "a client on a primary",
                BACK,
                () -> admitsWriter(first),
                () -> first.agentTail(10));
        assertThat(listed(cluster)).isNotEmpty();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(first);
    }

    private static boolean admitsWriter(TestNode node) {
        String url =
                "jdbc:postgresql://127.0.0.1:%d/postgres?targetServerType=primary"
                        .formatted(node.postgresPort());
        try (Connection _ = DriverManager.getConnection(url, "returning_client", "x")) {
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    @Test
    void whenAgentAndServerDieTheGuardReleasesTheKey() {
        TestCluster cluster = cluster("on", false);
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, old, 1);
        awaitEarlyRelease(old, true);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);

        old.killAgent();
        old.killPostmaster();

        TestNode next = cluster.awaitPrimaryOtherThan(old, BACK);
        assertThat(ledger.end().missingOn(next)).isEmpty();
        assertThat(old.agent().output()).contains(DeadLeaderRelease.GUARD_RELEASED);
        assertThat(cluster.tamada("why")).contains(DeadLeaderRelease.GUARD_RELEASED);
        old.start();
    }

    @Test
    void aServerWhoseCommitsNeedNotWaitStartsInPlace() throws SQLException {
        TestCluster cluster = cluster("on", false);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        int port = primary.postgresPort();
        for (String alter : List.of("ALTER SYSTEM", "ALTER DATABASE template1")) {
            awaitEarlyRelease(primary, true);
            Sql.execute(port, alter + " SET synchronous_commit TO 'Local'");
            Sql.execute(port, "SELECT pg_reload_conf()");
            awaitEarlyRelease(primary, false);

            long postmaster = Processes.postmaster(primary.dataDirectory());
            primary.killPostmaster();
            primary.awaitPostmasterOtherThan(postmaster, BACK);

            assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).as(alter).isSameAs(primary);
            Sql.execute(port, alter + " RESET synchronous_commit");
            Sql.execute(port, "SELECT pg_reload_conf()");
        }
    }

    private static void awaitEarlyRelease(TestNode leader, boolean prepared) {
        Await.until(
                "a shell for the release: " + prepared,
                BACK,
                () -> hasReleaseShell(leader) == prepared,
                () -> leader.agentTail(5));
    }

    private static boolean hasReleaseShell(TestNode node) {
        return Processes.withArgument(node.dataDirectory() + ".tamada/guard").stream()
                .anyMatch(pid -> Processes.title(pid).contains("tamada-release"));
    }

    /// The role that `/cluster` tells. A patronictl of before Patroni 4 knows no quorum.
    private static void awaitShown(TestNode primary, String role) {
        Await.until(
                role + " in /cluster",
                BACK,
                () -> primary.rest("/cluster").json().path("members").toString().contains(role),
                () -> primary.rest("/cluster").toString());
    }

    private static TestNode killUnderLoad(TestCluster cluster, TestNode old) {
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, old));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);
        Await.pause(Duration.ofSeconds(1));
        long killed = System.nanoTime();
        old.killHard();
        TestNode next = cluster.awaitPrimaryOtherThan(old, BACK);
        long back = ledger.awaitWriteAfter(next.name(), killed, old.name(), BACK);
        System.out.printf("node SIGKILL to writable: %.2f s%n", (back - killed) / 1e9);
        old.start();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(next);
        LedgerReport report = ledger.end();
        System.out.println(report);
        assertThat(report.servers()).containsExactly(old.name(), next.name());
        assertThat(report.missingOn(next)).isEmpty();
        return next;
    }

    /// The script runs in its agent's directory, and by that the members are told apart.
    @Test
    @Thorough
    void whenAScriptHoldsTheOnlyListedStandbyBackAnotherWithEveryCommitLeads() throws Exception {
        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withDcs("synchronous_mode", "'on'")
                                .withLocal("pre_promote", "test ! -e veto"));
        cluster.start();
        TestNode old = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        awaitListed(cluster, old, 1);
        TestNode held = cluster.node(listed(cluster).getFirst());
        Files.createFile(held.directory().resolve("veto"));
        old.killHard();
        TestNode next = cluster.awaitPrimaryOtherThan(old, BACK);
        assertThat(next).isNotSameAs(held);
        awaitListed(cluster, next, 1);
    }

    @Test
    @Thorough
    void aSynchronousStandbyThatIsLostIsReplaced() {
        TestCluster cluster = cluster("on", false);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, primary, 1);
        TestNode lost = cluster.node(listed(cluster).getFirst());
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, primary));
        ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);
        long killed = System.nanoTime();
        lost.killHard();
        Await.until(
                "another synchronous standby",
                BACK,
                () -> listed(cluster).size() == 1 && !listed(cluster).contains(lost.name()),
                () -> sync(cluster).toString());
        awaitNames(primary, "\"" + listed(cluster).getFirst() + "\"");
        long back = ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);
        System.out.printf(
                "synchronous standby SIGKILL to a write under another: %.2f s%n",
                (back - killed) / 1e9);
        LedgerReport report = ledger.end();
        lost.start();
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
        assertThat(report.missingOn(primary)).isEmpty();
    }

    /// A frozen machine closes no connection, so commits would wait until its lease expires.
    @Test
    @Thorough
    void commitsStopWaitingForStandbysThatFallSilent() throws SQLException {
        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withTimes(40, 10, 10)
                                .withDcs("synchronous_mode", "'on'"));
        cluster.start();
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        awaitListed(cluster, primary, 1);
        WriteLedger ledger = CLUSTERS.closing(WriteLedger.begin(cluster, primary));
        try {
            for (String which : List.of("one of two standbys", "the last standby")) {
                awaitListed(cluster, primary, 1);
                ledger.awaitAnyWriteAfter(System.nanoTime(), BACK);
                TestNode standby = cluster.node(listed(cluster).getFirst());
                standby.signalAll(TestSignal.STOP);
                long frozen = System.nanoTime();
                Sql.execute(primary.postgresPort(), "CREATE TABLE t (); DROP TABLE t");
                Duration held = Duration.ofNanos(System.nanoTime() - frozen);
                System.out.printf("%s frozen to a commit: %d ms%n", which, held.toMillis());
                assertThat(cluster.etcd().value(cluster.key("members/" + standby.name())))
                        .as("the member key of " + which)
                        .isNotEmpty();
            }
        } finally {
            cluster.others(primary).forEach(it -> it.signalAll(TestSignal.CONT));
        }
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
        assertThat(ledger.end().missingOn(primary)).isEmpty();
    }

    @Test
    void commitsThatWereWaitingWhenTheServerCrashedAreShownToClientsOnlyWhenTheyAreSafe()
            throws Exception {
        TestCluster cluster = cluster("on", true);
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BACK);
        awaitListed(cluster, primary, 1);
        Sql.execute(
                primary.postgresPort(),
                "DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'web') THEN"
                        + " CREATE ROLE web LOGIN PASSWORD 'web'; END IF; END $$;"
                        + " CREATE TABLE IF NOT EXISTS waiting (a int);"
                        + " GRANT ALL ON waiting TO web");
        List<TestNode> standbys = cluster.others(primary);
        for (TestNode standby : standbys) {
            standby.agent().signal(TestSignal.STOP);
            Processes.ofInstance(standby.dataDirectory()).forEach(TestSignal.STOP::to);
        }
        try (Connection session = web(primary);
                Statement insert = session.createStatement()) {
            session.setNetworkTimeout(Runnable::run, 1000);
            insert.execute("INSERT INTO waiting VALUES (1)");
            throw new AssertionError("acknowledged without a standby");
        } catch (SQLException waits) {
            assertThat(String.valueOf(waits.getMessage())).contains("I/O error");
        }
        assertThat(count(primary)).as("it waits, so nobody sees it").isEqualTo("0");

        long postmaster = Processes.postmaster(primary.dataDirectory());
        primary.killPostmaster();
        primary.awaitPostmasterOtherThan(postmaster, BACK);
        Await.until(
                "the recovered server answers its agent, with the row",
                BACK,
                () -> count(primary).equals("1"),
                () -> count(primary));
        Await.pause(Duration.ofSeconds(2));
        assertThat(webError(primary)).contains("pg_hba.conf");
        assertThat(primary.rest("/primary").status()).isEqualTo(503);
        assertThat(primary.rest("/cluster").body()).contains("C1070");

        for (TestNode standby : standbys) {
            Processes.ofInstance(standby.dataDirectory()).forEach(TestSignal.CONT::to);
            standby.agent().signal(TestSignal.CONT);
        }
        Await.until(
                "clients are let in",
                BACK,
                () -> webError(primary).isEmpty(),
                () -> webError(primary));
        TestNode listed = cluster.node(listed(cluster).getFirst());
        Await.until(
                "the row on the listed standby",
                BACK,
                () -> count(listed).equals("1"),
                () -> count(listed));
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, BACK)).isSameAs(primary);
    }

    private static String count(TestNode node) {
        return Sql.peek(node.postgresPort(), "SELECT count(*) FROM waiting");
    }

    private static Connection web(TestNode node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?connectTimeout=2&sslmode=disable"
                        .formatted(node.postgresPort()),
                "web",
                "web");
    }

    private static String webError(TestNode node) {
        try (Connection session = web(node)) {
            return session.isClosed() ? "closed" : "";
        } catch (SQLException refused) {
            return String.valueOf(refused.getMessage());
        }
    }
}
