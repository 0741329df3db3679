package io.tamada.chaos.stress;

import static java.util.stream.Collectors.joining;

import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.containers.BareMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// Patroni with its default timeouts, and an etcd member on each machine, in Debian's units.
///
/// @param sources is the directory of the Python package, which overrides Debian's older one.
record PatroniNodes(Path sources) implements Contender {

    @Override
    public void setUp(List<BareMachine> machines) {
        List<String> addresses = machines.stream().map(BareMachine::address).toList();
        String peers =
                IntStream.range(0, addresses.size())
                        .mapToObj(at -> "db%d=http://%s:2380".formatted(at + 1, addresses.get(at)))
                        .collect(joining(","));
        for (BareMachine machine : machines) {
            machine.write(
                    "/etc/default/etcd",
                    """
                    ETCD_LISTEN_PEER_URLS=http://%1$s:2380
                    ETCD_INITIAL_ADVERTISE_PEER_URLS=http://%1$s:2380
                    ETCD_LISTEN_CLIENT_URLS=http://%1$s:2379
                    ETCD_ADVERTISE_CLIENT_URLS=http://%1$s:2379
                    ETCD_INITIAL_CLUSTER=%2$s
                    ETCD_DATA_DIR=/var/lib/etcd/cluster
                    """
                            .formatted(machine.address(), peers));
            machine.run("systemctl enable etcd && systemctl restart --no-block etcd");
        }
        String endpoints = addresses.stream().map(one -> one + ":2379").collect(joining(","));
        for (BareMachine machine : machines) {
            machine.copy(sources, "/opt/patroni");
            machine.write("/etc/patroni/config.yml", configuration(machine, endpoints));
            machine.run(
                    """
                    set -e; mkdir /etc/systemd/system/patroni.service.d
                    printf '[Service]\\nEnvironment=PYTHONPATH=/opt\\n' >/etc/systemd/system/patroni.service.d/sources.conf
                    systemctl daemon-reload; systemctl enable --now patroni
                    """);
            machine.await("pg_isready", "accepting");
        }
        machines.getFirst().await("PYTHONPATH=/opt patroni --version", "patroni 4");
    }

    private static String configuration(BareMachine machine, String endpoints) {
        String parameters =
                DebianServer.PARAMETERS.entrySet().stream()
                        .map(entry -> "%s: '%s'".formatted(entry.getKey(), entry.getValue()))
                        .collect(joining(", "));
        return """
        scope: main
        name: %1$s
        etcd3: {hosts: '%3$s'}
        restapi: {listen: '0.0.0.0:8008', connect_address: '%2$s:8008'}
        bootstrap:
          initdb: [data-checksums]
          dcs:
            postgresql:
              use_pg_rewind: true
              parameters: {%4$s}
              pg_hba: [local all all peer, host all all all scram-sha-256, host replication all all scram-sha-256]
        postgresql:
          listen: 0.0.0.0:5432
          connect_address: %2$s:5432
          data_dir: /var/lib/postgresql/patroni
          bin_dir: /usr/lib/postgresql/15/bin
          authentication:
            superuser: {username: postgres, password: %5$s}
            replication: {username: replicator, password: %5$s}
        """
                .formatted(
                        machine.run("hostname").strip(),
                        machine.address(),
                        endpoints,
                        parameters,
                        Sql.PASSWORD);
    }

    @Override
    public Load prepareBackups(BareMachine primary) {
        return DebianServer.preparePgBackRest(primary);
    }

    @Override
    public String switchBack() {
        return "PYTHONPATH=/opt patronictl -c /etc/patroni/config.yml switchover --force --candidate db1";
    }
}
