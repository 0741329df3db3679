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

    /// The cluster begins with this version of PostgreSQL, and is upgraded to that of Debian. The
    /// reverse could fail, because a minor release can reject the catalogs of a more recent one.
    static final int FIRST_MAJOR = 15;

    static final int NEXT_MAJOR = 17;

    static final String INSTALL =
            "export DEBIAN_FRONTEND=noninteractive; dpkg --configure -a;"
                    + " apt-get -qq install --reinstall --no-install-recommends /tamada.deb";

    private static final String PACKAGES =
            "postgresql etcd-server etcd-client haproxy pgbouncer pgbackrest iproute2 procps"
                    + " python3-psycopg";

    /// The applications' machine, whose own PostgreSQL is the source of the imports. It runs
    /// [#FIRST_MAJOR], because a database cannot be imported into an earlier version.
    final SoakMachine client;

    final SoakLog log;

    /// The machines that belong to the cluster, as far as the operator is concerned.
    final List<SoakMachine> nodes = new ArrayList<>();

    private final List<SoakMachine> all = new ArrayList<>();
    private final String name;
    private final String subnet;
    private final Path firstPostgres;
    private Path deb;
    private int booted;

    /// @param number keeps simultaneous runs apart.
    /// @param firstPostgres an installation of [#FIRST_MAJOR] on this machine.
    SoakLab(int number, Path deb, Path firstPostgres, SoakLog log) {
        this.name = "soak" + number;
        this.subnet = "10.213.%d.".formatted(100 + number);
        this.deb = deb;
        this.firstPostgres = firstPostgres;
        this.log = log;
        removeNetwork();
        onHost("docker network create --internal --subnet %s0/24 %s".formatted(subnet, network()));
        client = boot("client", null);
        client.run(
                """
                set -e; chown postgres: /mnt/backup; systemctl disable --now etcd haproxy pgbouncer
                systemctl stop 'postgresql@*'; install -d -o postgres /source; cd /source
                runuser -u postgres -- %1$s/bin/initdb --encoding UTF8 --locale C.UTF-8 .
                echo 'host all all all scram-sha-256' >>pg_hba.conf
                systemd-run --uid postgres %1$s/bin/postgres -D /source -h '*' -k /var/run/postgresql \
                    -c wal_level=logical -c ssl=on -c ssl_cert_file=/etc/ssl/certs/ssl-cert-snakeoil.pem \
                    -c ssl_key_file=/etc/ssl/private/ssl-cert-snakeoil.key\
                """
                        .formatted(firstPostgres));
        client.bare.await("pg_isready", "accepting");
    }

    /// Boots a machine with the package. It has never had its name or its address before.
    SoakMachine newMachine() {
        SoakMachine machine = boot("n" + booted, client.bare);
        machine.bare.copy(deb, "/tamada.deb");
        machine.run(INSTALL + " && systemctl disable --now haproxy pgbouncer");
        machine.run("ln -s %s /usr/lib/postgresql/%d".formatted(firstPostgres, FIRST_MAJOR));
        return machine;
    }

    /// Returns the names of the two machines that are booted next.
    String nextTwoNames() {
        return "%1$s-n%2$d,%1$s-n%3$d".formatted(name, booted, booted + 1);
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
                                "--volume=%1$s:%1$s:ro".formatted(firstPostgres)),
                        log);
        all.add(machine);
        return machine;
    }

    /// Makes this the package of all machines that are booted later.
    void useForNewMachines(Path newer) {
        deb = newer;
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
