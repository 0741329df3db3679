package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Three nodes of `tamada setup`.
///
/// @param options those of the first node.
record TamadaLabCluster(MachineLab lab, String options) implements LabCluster {

    static final String OF_LAST_RELEASE = " of the last release";

    @Override
    public void create() {
        lab.createCluster(options);
    }

    @Override
    public String printedFor(LabDriver driver) {
        return lab.tamada(1, "db url shop --for " + driver.label());
    }

    /// With one address, neither HAProxy nor the earlier release would make a difference, and their
    /// applications would only take processor time from a short failover.
    @Override
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<LabClient> otherClients() {
        if (!holders().isEmpty()) {
            return List.of();
        }
        PlainAddress proxy = startProxy();
        String earlier = System.getProperty("tamada.checkout");
        List<LabClient> clients = new ArrayList<>();
        for (LabDriver driver : List.of(LabDriver.HIKARI_WITHOUT_JAR, LabDriver.NODE_POSTGRES)) {
            clients.add(
                    new LabClient(
                            driver.label() + " behind haproxy", driver, proxy.forDriver(driver)));
            if (earlier != null) {
                clients.add(
                        new LabClient(
                                driver.label() + OF_LAST_RELEASE,
                                driver,
                                lab.run(
                                        1,
                                        "%s/tamada -c n1/main.yml db url shop --for %s 2>notes || { cat notes; false; }"
                                                .formatted(
                                                        ShellWord.of(earlier), driver.label()))));
            }
        }
        return clients;
    }

    /// Follows the manual's steps for HAProxy on the application's machine.
    private PlainAddress startProxy() {
        lab.tamada(1, "access ca-certificate >ca.pem");
        lab.run(
                MachineLab.APPLICATION,
                "tamada config haproxy --from https://192.0.2.11:8008 --ca-file $PWD/ca.pem --check-plain"
                        + " --runtime-socket $PWD/haproxy.sock >haproxy.cfg");
        var _ = lab.startOnApplicationMachine("exec haproxy -db -f haproxy.cfg");
        String[] login =
                printedFor(LabDriver.PSYCOPG)
                        .replaceFirst("(?s).*?://([^@]+)@.*", "$1")
                        .split(":", 2);
        return new PlainAddress("127.0.0.1:5432", login[0], login[1], /* usesTls= */ true);
    }

    @Override
    public List<Integer> holders() {
        return lab.holders();
    }

    @Override
    public String query(String sql) {
        return lab.tamada(1, "db psql shop --direct -- -XAtc '%s'".formatted(sql));
    }

    @Override
    public int primary() {
        return lab.primary();
    }

    @Override
    public ApplicationMachine machine() {
        return lab;
    }

    @Override
    public long powerOff(int node) {
        return lab.powerOff(node);
    }

    @Override
    public void close() throws IOException {
        lab.close();
    }

    @Override
    public void boot(int node) {
        lab.powerOn(node);
        lab.startAgent(node);
    }

    /// A holder that has become the primary keeps the address, so it is moved as an operator would.
    @Override
    public void awaitReady() {
        lab.await(
                "both standbys to be listed",
                () -> lab.get(1, "cluster").split("quorum_standby", -1).length == 3);
        // A node that returns starts its standby before its etcd member. Until then, the failure of
        // another machine would be a double failure.
        lab.await(
                "all etcd members to run",
                () ->
                        MachineLab.NODES.stream()
                                .noneMatch(it -> lab.run(it, "ss -Hltn sport :2479").isBlank()));
        if (lab.holders().contains(primary())) {
            int other = primary() % MachineLab.NODES.size() + 1;
            lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=n" + other);
            lab.await("the address to move", () -> lab.holders().equals(List.of(other)));
            lab.tamada(1, "edit-config --force -s tamada.virtual_ip_node=");
        }
    }

    @Override
    public void awaitFastestFailover() {
        if (options.contains("--fast-failover")) {
            lab.await(
                    "fast failover to be armed",
                    () ->
                            ApiJson.parse(lab.get(1, "cluster"))
                                    .at("/fast_failover/armed")
                                    .asBoolean(false));
        }
    }
}
