package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.LabApplication.LabDriver;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.command.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/// Three nodes of Patroni 4 with quorum commit and the shortest `ttl` that it accepts. HAProxy runs
/// on the application's machine, where it never fails, and no connection has TLS.
record PatroniLabCluster(MachineLab lab, Path patroni) implements LabCluster {

    private static final String URL = "postgresql://shop:shop@127.0.0.1:5000/shop";

    private static final String HAPROXY =
            """
            listen primary
                mode tcp
                bind 127.0.0.1:5000
                timeout connect 1s
                timeout client 1h
                timeout server 1h
                timeout check 1s
                option httpchk GET /primary
                default-server check port 8008 inter 500ms rise 1 fall 2 on-marked-down shutdown-sessions
                server n1 192.0.2.11:5432
                server n2 192.0.2.12:5432
                server n3 192.0.2.13:5432
            """;

    private static String configuration(int node, Path directory) {
        return """
        scope: main
        name: n%1$d
        restapi: {listen: '192.0.2.1%1$d:8008', connect_address: '192.0.2.1%1$d:8008'}
        etcd3: {hosts: '192.0.2.11:2379,192.0.2.12:2379,192.0.2.13:2379'}
        bootstrap:
          initdb: [data-checksums]
          dcs:
            ttl: 20
            loop_wait: 1
            retry_timeout: 9
            synchronous_mode: quorum
            postgresql:
              use_pg_rewind: true
              pg_hba: [local all all trust, host all all all scram-sha-256, host replication all all scram-sha-256]
        postgresql:
          listen: '192.0.2.1%1$d:5432'
          connect_address: '192.0.2.1%1$d:5432'
          data_dir: %2$s/main
          pgpass: %2$s/pgpass
          bin_dir: %3$s
          parameters: {unix_socket_directories: %2$s}
          authentication:
            superuser: {username: postgres, password: postgres}
            replication: {username: replicator, password: replicator}
        """
                .formatted(node, directory, TestBinaries.POSTGRES);
    }

    @Override
    public void create() throws IOException {
        for (int node : MachineLab.NODES) {
            Path directory = lab.place().resolve("n" + node);
            Files.writeString(directory.resolve("main.yml"), configuration(node, directory));
            boot(node);
        }
        Files.writeString(lab.place().resolve("haproxy.cfg"), HAPROXY);
        var _ = lab.start(MachineLab.APPLICATION, "exec haproxy -db -f haproxy.cfg");
        awaitReady();
        lab.run(
                MachineLab.APPLICATION,
                "psql postgresql://postgres:postgres@127.0.0.1:5000 -c \"CREATE USER shop PASSWORD 'shop'\" -c 'CREATE DATABASE shop OWNER shop'");
    }

    @Override
    public String printedFor(LabDriver driver) {
        return new PlainAddress("127.0.0.1:5000", "shop", "shop", /* usesTls= */ false)
                .forDriver(driver);
    }

    @Override
    public boolean usesJar() {
        return false;
    }

    @Override
    public String query(String sql) {
        return lab.run(MachineLab.APPLICATION, "psql %s -XAtc '%s'".formatted(URL, sql));
    }

    @Override
    public int primary() {
        return MachineLab.NODES.stream()
                .filter(node -> !get(node, "primary").isEmpty())
                .findFirst()
                .orElse(0);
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
        String members =
                MachineLab.NODES.stream()
                        .map("n%1$d=http://192.0.2.1%1$d:2380"::formatted)
                        .collect(Collectors.joining(","));
        var _ =
                lab.start(
                        node,
                        ("etcd --name n%1$d --data-dir n%1$d/etcd --initial-cluster %2$s"
                                        + " --listen-peer-urls %3$s:2380 --initial-advertise-peer-urls %3$s:2380"
                                        + " --listen-client-urls %3$s:2379 --advertise-client-urls %3$s:2379"
                                        + " >>n%1$d/etcd.log 2>&1 &"
                                        + " setpriv --reuid postgres --regid postgres --init-groups --reset-env"
                                        + " %4$s n%1$d/main.yml >>n%1$d/agent.log 2>&1")
                                .formatted(
                                        node,
                                        members,
                                        "http://192.0.2.1" + node,
                                        ShellWord.of(patroni)));
    }

    @Override
    public void awaitReady() {
        lab.await(
                "both standbys to be listed",
                () ->
                        get(1, "cluster")
                                        .split("quorum_standby\", \"state\": \"streaming", -1)
                                        .length
                                == 3);
    }

    private String get(int node, String path) {
        return lab.run(
                MachineLab.APPLICATION,
                "curl -sf --noproxy '*' -m 2 http://192.0.2.1%d:8008/%s || true"
                        .formatted(node, path));
    }
}
