package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;

/// `compose/three-node.yaml` with the values of `.env.example`. The applications have plain URLs
/// with the address of its proxy.
final class ComposeLabCluster implements LabCluster {

    private static final String PASSWORD = "only-for-the-benchmark";

    private final BenchMachine host = new BenchMachine();
    private final int port = FreePorts.next();
    private final String compose =
            ("POSTGRES_SUPERUSER_PASSWORD=%1$s POSTGRES_REPLICATION_PASSWORD=%1$s CLUSTER_SECRET=%1$s"
                            + " PRIMARY_PORT=127.0.0.1:%2$d STANDBY_PORT=127.0.0.1:%3$d docker compose -p tamadabench"
                            + " --env-file %4$s/compose/.env.example -f %4$s/compose/three-node.yaml ")
                    .formatted(PASSWORD, port, FreePorts.next(), BenchMachine.checkout());

    ComposeLabCluster() throws IOException {}

    @Override
    public ApplicationMachine machine() {
        return host;
    }

    @Override
    public void create() throws IOException {
        host.run(compose + "up --no-build --detach");
        awaitReady();
        Files.writeString(
                host.place().resolve("shop.sql"),
                "CREATE USER shop PASSWORD '%s'; CREATE DATABASE shop OWNER shop;"
                        .formatted(PASSWORD));
        host.run(
                "psql postgresql://postgres:%s@127.0.0.1:%d -f shop.sql".formatted(PASSWORD, port));
    }

    private PlainAddress address() {
        return new PlainAddress("127.0.0.1:" + port, "shop", PASSWORD, /* usesTls= */ true);
    }

    @Override
    public String printedFor(LabDriver driver) {
        return address().forDriver(driver);
    }

    @Override
    public boolean usesJar() {
        return false;
    }

    @Override
    public String query(String sql) {
        return host.run("psql '%s' -XAtc '%s'".formatted(printedFor(LabDriver.PSYCOPG), sql));
    }

    @Override
    public int primary() {
        return MachineLab.NODES.stream()
                .filter(node ->
                        host.run(
                                        compose
                                                + "exec -T node%d curl -sfo /dev/null http://localhost:8008/primary && echo yes || true"
                                                        .formatted(node))
                                .endsWith("yes"))
                .findFirst()
                .orElse(0);
    }

    @Override
    public long powerOff(int node) {
        return host.powerOff(host.run(compose + "ps --quiet node" + node));
    }

    @Override
    public void boot(int node) {
        host.powerOn();
    }

    @Override
    public void awaitReady() {
        host.awaitStandbys(compose + "exec -T node1 tamada list");
    }

    @Override
    public void close() throws IOException {
        try (host) {
            host.powerOn();
            host.run(compose + "down --volumes --timeout 1");
        }
    }
}
