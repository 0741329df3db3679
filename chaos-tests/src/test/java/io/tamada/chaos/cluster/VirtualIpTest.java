package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Follows the virtual IP address of a cluster through planned changes and failures.
@Tag("slow")
@Thorough
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class VirtualIpTest {

    private static final String AGENT = "io.tamada.cli.Main";

    @SuppressWarnings("NullAway.Init")
    private MachineLab lab;

    private String url = "";

    @BeforeEach
    void start() throws IOException {
        lab = new MachineLab();
        lab.createCluster("--ttl 20 --virtual-ip %s/24".formatted(MachineLab.VIRTUAL_IP));
        lab.await("a standby to take the address", () -> lab.holders().equals(List.of(2)));
        lab.await(
                "both standbys to be listed",
                () -> lab.get(1, "cluster").split("quorum_standby", -1).length == 3);
        url = lab.tamada(1, "db url shop");
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    private String psql(String statement) {
        return "psql -XAtq %s -c %s".formatted(ShellWord.of(url), ShellWord.of(statement));
    }

    private void awaitCommit() {
        lab.await(
                "a commit",
                () ->
                        lab.run(
                                        MachineLab.APPLICATION,
                                        psql("SELECT pg_current_xact_id()")
                                                + " >/dev/null 2>&1 && echo done; true")
                                .equals("done"));
    }

    /// Asserts that a session outlasts the change.
    private void assertUndisturbedBy(Runnable change) {
        Launched session =
                lab.start(
                        MachineLab.APPLICATION,
                        "echo 'SELECT 1 \\watch 0.2' | psql -XAtq -v ON_ERROR_STOP=1 "
                                + ShellWord.of(url));
        lab.await("a result", () -> session.output().contains("1"));
        change.run();
        int before = session.output().length();
        lab.await(
                "further results",
                () -> !session.isAlive() || session.output().length() > before + 50);
        assertThat(session.isAlive()).as(session.tail(5)).isTrue();
        lab.processes(MachineLab.APPLICATION, "psql").forEach(TestSignal.KILL::to);
        assertThat(lab.holders()).containsExactly(2);
    }

    private void signal(TestSignal signal, String text, List<Integer> nodes) {
        nodes.forEach(node -> lab.processes(node, text).forEach(signal::to));
    }

    @Test
    void theAddressStaysThroughPlannedChangesAndMovesAfterFailures() {
        assertThat(url).contains("@%s:6432/".formatted(MachineLab.VIRTUAL_IP), "verify-full");
        assertThat(lab.tamada(1, "db url shop --read-only"))
                .contains("@%s:6433/".formatted(MachineLab.VIRTUAL_IP));
        awaitCommit();
        String direct = lab.tamada(1, "db url shop --direct");
        assertThat(direct).contains("@%s:5000/".formatted(MachineLab.VIRTUAL_IP));
        assertThat(
                        lab.run(
                                MachineLab.APPLICATION,
                                "psql -XAtq %s -c 'SET work_mem = 777' -c 'SHOW work_mem'"
                                        .formatted(ShellWord.of(direct))))
                .isEqualTo("777kB");

        assertUndisturbedBy(() -> lab.tamada(1, "switchover --force --leader n1 --candidate n2"));
        assertThat(lab.tamada(1, "doctor || true"))
                .contains("the primary's node has 192.0.2.10/24");
        assertThat(lab.tamada(1, "expand")).contains("192.0.2.13:5032 (pooled");
        String poolers = url;
        url = poolers.replace(":6432/", ":5032/");
        assertUndisturbedBy(() -> lab.tamada(1, "switchover --force --leader n2 --candidate n1"));
        // HAProxy must not close sessions because the primary's agent answers slowly.
        url = direct;
        assertUndisturbedBy(() -> {
            signal(TestSignal.STOP, AGENT, List.of(1));
            Await.pause(Duration.ofSeconds(2));
            signal(TestSignal.CONT, AGENT, List.of(1));
        });
        url = poolers;
        assertUndisturbedBy(() -> {
            signal(TestSignal.USR1, AGENT, List.of(2));
            lab.await("the agent to exit", () -> lab.processes(2, AGENT).isEmpty());
            lab.startAgent(2);
            lab.await(
                    "the new agent",
                    () -> lab.get(2, "v1/features/address").contains("\"held\":true"));
        });
        assertUndisturbedBy(() -> {
            signal(TestSignal.STOP, "bin/etcd", MachineLab.NODES);
            Await.pause(Duration.ofSeconds(10));
            signal(TestSignal.CONT, "bin/etcd", MachineLab.NODES);
        });

        assertThat(
                        lab.run(
                                MachineLab.APPLICATION,
                                "psql -XAtq %s -c 'SET default_transaction_isolation = serializable' -c 'SELECT 7'"
                                        .formatted(
                                                ShellWord.of(
                                                        lab.tamada(1, "db url shop --read-only")))))
                .as("the reset on a standby")
                .isEqualTo("7");

        // A network manager configures the holder's interface again.
        lab.run(2, "echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries");
        lab.run(2, "printf 'address %s 192.0.2.12/24 dev eth0\\n' del add | ip -batch -");
        assertThat(lab.run(2, "ip route get 192.0.2.11")).contains("src 192.0.2.12 ");
        assertThat(lab.holders()).containsExactly(2);
        awaitCommit();

        // Only the link between the holder and the primary fails.
        lab.run(2, "ip neighbour replace 192.0.2.11 lladdr 02:00:00:00:00:99 dev eth0");
        lab.await("a better holder", () -> lab.holders().equals(List.of(3)));
        awaitCommit();
        lab.run(2, "ip neighbour delete 192.0.2.11 dev eth0");
        lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=n2");
        lab.await("the address to return", () -> lab.holders().equals(List.of(2)));
        lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=");

        signal(TestSignal.STOP, AGENT, List.of(2));
        lab.await("the frozen holder to lose the address", () -> lab.holders().equals(List.of(3)));
        signal(TestSignal.CONT, AGENT, List.of(2));
        awaitCommit();

        var _ = lab.powerOff(3);
        lab.await("the address to move", () -> lab.holders().equals(List.of(2)));
        awaitCommit();

        // A cluster without a primary keeps its address, so that clients do not wait for a timeout.
        lab.tamada(1, "pause --wait");
        lab.run(1, "setpriv --reuid postgres pg_ctl -D $PWD/n1/main stop");
        Await.pause(Duration.ofSeconds(10));
        assertThat(lab.primary()).isZero();
        assertThat(lab.holders()).containsExactly(2);
        lab.tamada(1, "resume");
        awaitCommit();

        // The address of the application's machine is in use, so no node may take it.
        lab.tamada(1, "edit-config --force -s tamada.virtual_ip=192.0.2.254/24");
        lab.await(
                "the refusal",
                () ->
                        (lab.get(1, "v1/features/address") + lab.get(2, "v1/features/address"))
                                .contains("another machine answers for it"));
        assertThat(lab.holders()).isEmpty();
        assertThat(lab.run(1, "ip -o address") + lab.run(2, "ip -o address"))
                .doesNotContain("192.0.2.254");

        assertAddressLeavesALinkThatIsDown();
    }

    /// The applications have their own network, and the nodes still reach each other.
    private void assertAddressLeavesALinkThatIsDown() {
        for (int node : List.of(1, 2)) {
            lab.run(
                    node,
                    """
                    ip link add front type veth peer name switch
                    ip address add 198.51.100.1%d/24 dev front
                    ip link set front up
                    ip link set switch up
                    """
                            .formatted(node));
        }
        lab.tamada(
                1,
                "edit-config --force -s tamada.virtual_ip=198.51.100.10/24 -s tamada.virtual_ip_node=n2");
        lab.await("the preferred holder", () -> lab.holders("198.51.100.10").equals(List.of(2)));
        lab.run(2, "ip link set switch down");
        lab.await("the address to move", () -> lab.holders("198.51.100.10").equals(List.of(1)));
        assertThat(lab.get(2, "v1/features/address"))
                .contains("the link of the interface in its subnet is down");
    }
}
