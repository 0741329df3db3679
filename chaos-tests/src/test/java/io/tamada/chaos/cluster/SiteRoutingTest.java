package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Checks the dashboard, the readers and the changes of the topology in a synchronous cluster. It
/// has db1 and db3 in the site a, db2 in b, and the witness db4 in c.
@Tag("slow")
@Thorough
@Isolated("HAProxy has fixed ports")
class SiteRoutingTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final int READ_PORT = 5001;
    private static final int POOLED_READ_PORT = 5033;

    private final SetupNodes nodes = new SetupNodes();
    private final int ownProxy = FreePorts.pair();
    private final int ownPooledProxy = FreePorts.pair();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void readersStayInTheirSiteAndALocalStandbyCanBecomeThePrimary() throws IOException {
        String join = nodes.first("--synchronous on --site a").lastLine();
        nodes.run(join + " --site b" + nodes.own(2));
        nodes.run(join + " --site a" + nodes.own(3));
        nodes.run(join + " --site c --witness" + nodes.own(4));
        nodes.operate(1, "expand pooling --yes", TIMEOUT);
        nodes.operate(1, "expand ha --yes", TIMEOUT);
        nodes.run(nodes.psql(1, "CREATE ROLE app LOGIN PASSWORD 'secret'"));

        readersPreferTheirSite();
        theDashboardShowsTheSites();
        haproxyFollowsAChangeOfTheSite();
        aLocalStandbyBecomesThePrimary();
    }

    private void readersPreferTheirSite() {
        nodes.run("tamada -c db1.yml access ca-certificate >ca.pem");
        nodes.run(
                "tamada config haproxy --from https://127.0.0.1:%d --ca-file ca.pem --check-plain --site a --bind 127.0.0.1 --write-port %d --read-port %d --statistics-port %d --pooling %d --runtime-socket own.sock >own.cfg"
                        .formatted(
                                nodes.api,
                                ownProxy,
                                ownProxy + 1,
                                FreePorts.next(),
                                ownPooledProxy));
        var _ = nodes.start("exec /usr/sbin/haproxy -db -f " + nodes.place.resolve("own.cfg"));
        awaitReadersOfSiteA(3);
        awaitServer(2, READ_PORT, 2);
        awaitServer(2, POOLED_READ_PORT, 2);

        nodes.tamada(1, "cluster pause");
        nodes.run("kill -INT $(head -1 '%s/postmaster.pid')".formatted(nodes.data(3)));
        awaitReadersOfSiteA(2);
        nodes.tamada(1, "cluster resume");
        awaitReadersOfSiteA(3);
    }

    private void theDashboardShowsTheSites() {
        String script =
                "cd '%s' && ./build --verify --no-build && npm run --silent browse-sites -- https://127.0.0.1:%d https://127.0.0.4:%2$d"
                        .formatted(AgentProgram.launcher().resolveSibling("dashboard"), nodes.api);
        Launched browser =
                nodes.start("export API_PASSWORD=$(tamada -c db1.yml rotate show api); " + script);
        assertThat(browser.exitWithin(TIMEOUT.multipliedBy(2))).as(browser.output()).isZero();
    }

    /// The restart of HAProxy waits for the end of a session.
    private void haproxyFollowsAChangeOfTheSite() throws IOException {
        Launched session =
                nodes.start(
                        "{ echo 'SELECT 1;'; until [ -e end ] || [ ! -e db1.yml ]; do sleep 0.2; done; echo 'SELECT 2;'; } | "
                                + psql(2, 5000));
        var _ =
                Await.until(
                        "the session",
                        TIMEOUT,
                        () -> session.output().contains("1"),
                        session::output);
        moveNode2("b", "a");
        nodes.await("tamada -c db1.yml doctor | grep 'does not prefer the standbys'", TIMEOUT);
        nodes.run("touch end");
        assertThat(session.exitWithin(TIMEOUT)).isZero();
        assertThat(session.output()).isEqualToIgnoringWhitespace("1 2");
        awaitProxiesOfNode2("a");

        moveNode2("a", "b");
        awaitProxiesOfNode2("b");
        awaitServer(2, READ_PORT, 2);
    }

    private void moveNode2(String from, String to) throws IOException {
        nodes.edit(2, text -> text.replaceFirst("(?m)^site: .?" + from + ".?$", "site: " + to));
        nodes.tamada(2, "node restart-agent");
    }

    private void awaitProxiesOfNode2(String site) {
        for (String file : List.of("haproxy.cfg", "pooled/haproxy.cfg")) {
            nodes.await(
                    "grep '?site=%s' '%s.tamada/topology/%s'".formatted(site, nodes.data(2), file));
        }
    }

    private void aLocalStandbyBecomesThePrimary() {
        nodes.await("tamada -c db1.yml list | grep 'db2 .*Sync Standby'");
        nodes.tamada(
                1,
                "config edit --force -s tamada.failback.node=db3 -s tamada.failback.hold_down=5s");
        nodes.await("tamada -c db1.yml operation list | grep 'failback.*succeeded'", TIMEOUT);
        assertIsSynchronousPrimary(3);

        nodes.tamada(1, "config edit --force -s tamada.failback.node=null");
        nodes.await("tamada -c db1.yml list | grep 'db1 .*streaming'");
        nodes.operate(1, "shrink --keep db1 --replicas 1 --yes", TIMEOUT);
        assertIsSynchronousPrimary(1);
        assertThat(nodes.tamada(1, "list")).contains("Witness: db4").doesNotContain("db3");
    }

    private void assertIsSynchronousPrimary(int node) {
        nodes.await(
                nodes.psql(
                                node,
                                "SELECT application_name FROM pg_stat_replication WHERE sync_state = 'sync'")
                        + " | grep -x db2");
        assertThat(nodes.leader()).isEqualTo(node);
        assertThat(nodes.tamada(node, "config show")).contains("synchronous_mode: true");
    }

    /// db1 runs the primary, so its pooler has no standby of its own.
    private void awaitReadersOfSiteA(int server) {
        for (int port :
                List.of(
                        READ_PORT,
                        POOLED_READ_PORT,
                        nodes.pooler + 1,
                        ownProxy + 1,
                        ownPooledProxy + 1)) {
            awaitServer(1, port, server);
        }
    }

    private void awaitServer(int node, int port, int server) {
        nodes.await(
                "%s -c 'SELECT inet_server_addr()' | grep -x 127.0.0.%d"
                        .formatted(psql(node, port), server));
    }

    private static String psql(int node, int port) {
        return "PGPASSWORD=secret psql -XAt -v ON_ERROR_STOP=1 -h 127.0.0.%d -p %d -U app postgres"
                .formatted(node, port);
    }
}
