package io.tamada.chaos.containers.soak;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.containers.BareMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The machines of a run. They share `/mnt/backup` and a network that leads nowhere else.
final class SoakLab implements AutoCloseable {

    /// The major version to which the cluster is upgraded. It starts with that of Debian.
    static final int NEXT_MAJOR = 18;

    static final String INSTALL =
            "export DEBIAN_FRONTEND=noninteractive; dpkg --configure -a;"
                    + " apt-get -qq install --reinstall --no-install-recommends /tamada.deb";

    private static final String PACKAGES =
            "postgresql etcd-server etcd-client haproxy pgbouncer pgbackrest iproute2 procps"
                    + " python3-psycopg";

    /// The applications' machine, whose own PostgreSQL is the source of the imports.
    final SoakMachine client;

    final SoakLog log;

    /// The machines that belong to the cluster, as far as the operator is concerned.
    final List<SoakMachine> nodes = new ArrayList<>();

    private final List<SoakMachine> all = new ArrayList<>();
    private final String name;
    private final String subnet;
    private final Path nextPostgres;
    private Path deb;
    private boolean hasNextPostgres;
    private int booted;

    /// @param number keeps simultaneous runs apart.
    /// @param nextPostgres an installation of [#NEXT_MAJOR] on this machine.
    SoakLab(int number, Path deb, Path nextPostgres, SoakLog log) {
        this.name = "soak" + number;
        this.subnet = "10.213.%d.".formatted(100 + number);
        this.deb = deb;
        this.nextPostgres = nextPostgres;
        this.log = log;
        removeNetwork();
        onHost("docker network create --internal --subnet %s0/24 %s".formatted(subnet, network()));
        client = boot("client", null);
        client.run(
                """
                set -e; chown postgres: /mnt/backup; systemctl disable --now etcd haproxy pgbouncer
                cd /etc/postgresql/*/main; echo 'host all all all scram-sha-256' >>pg_hba.conf
                printf "listen_addresses = '*'\\nwal_level = logical\\n" >>postgresql.conf
                systemctl restart postgresql""");
    }

    /// Boots a machine with the package. It has never had its name or its address before.
    SoakMachine newMachine() {
        SoakMachine machine = boot("n" + booted, client.bare);
        machine.bare.copy(deb, "/tamada.deb");
        machine.run(INSTALL + " && systemctl disable --now haproxy pgbouncer");
        if (hasNextPostgres) {
            installNextPostgres(machine);
        }
        return machine;
    }

    private SoakMachine boot(String host, @Nullable BareMachine sharesWith) {
        String address = subnet + (2 + booted++);
        String full = name + "-" + host;
        var machine =
                new SoakMachine(
                        full,
                        network(),
                        address,
                        BareMachine.boot(
                                full,
                                "trixie",
                                PACKAGES,
                                sharesWith,
                                "--network=" + network(),
                                "--ip=" + address,
                                "--memory=3g",
                                "--volume=%1$s:%1$s:ro".formatted(nextPostgres)),
                        log);
        all.add(machine);
        return machine;
    }

    /// Makes this the package of all machines that are booted later.
    void useForNewMachines(Path newer) {
        deb = newer;
    }

    void installNextPostgres() {
        hasNextPostgres = true;
        nodes.forEach(this::installNextPostgres);
    }

    private void installNextPostgres(SoakMachine machine) {
        machine.run("ln -sfn %s /usr/lib/postgresql/%d".formatted(nextPostgres, NEXT_MAJOR));
    }

    void discard(SoakMachine machine) {
        machine.saveLogs();
        machine.losePower();
        machine.bare.close();
        nodes.remove(machine);
        all.remove(machine);
    }

    void saveLogs() {
        all.forEach(SoakMachine::saveLogs);
    }

    @Override
    public void close() {
        removeNetwork();
    }

    private String network() {
        return "tamadatest-" + name;
    }

    private void removeNetwork() {
        onHost(
                "docker ps -aq --filter 'name=^%1$s-' | xargs -r docker rm --force --volumes; docker network rm %1$s; true"
                        .formatted(network()));
    }

    private static void onHost(String line) {
        Launched.run(
                Launched.As.CALLER, Path.of("/"), Duration.ofMinutes(3), List.of("sh", "-c", line));
    }
}
