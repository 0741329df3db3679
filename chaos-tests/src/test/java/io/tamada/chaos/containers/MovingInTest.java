package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The package on machines where something runs already: a server, Patroni, an earlier Tamada.
@Thorough
@Shipped
@Timeout(value = 12, unit = TimeUnit.MINUTES)
class MovingInTest {

    static final String WITH_PATRONI =
            "postgresql etcd-server patroni python3-etcd iproute2 rpm systemd-sysv";

    @RegisterExtension final Machines machines = new Machines();

    private final Path deb = BareMachine.shipped("tamada_*.deb");

    @Test
    void debiansOwnServerBecomesTheFirstNode() {
        List<BareMachine> all = machines.boot(2, Machines.USUAL);
        BareMachine first = all.getFirst();
        BareMachine second = all.getLast();
        all.forEach(machine -> machine.install(deb));
        first.sql("ALTER ROLE postgres PASSWORD 'as-before'");
        first.sql("SELECT pg_create_physical_replication_slot('of_a_backup_tool')");
        first.run(
                "echo work_mem = 7MB | tee -a /etc/postgresql/*/main/postgresql.conf && systemctl reload postgresql");
        String psql = "psql 'host=localhost user=postgres password=as-before'";
        assertThat(first.peek("tamada setup --etcd localhost:1")).contains("etcd is unreachable");
        assertThat(first.run("ls -A /etc/tamada")).isEmpty();
        List<String> join = new ArrayList<>();
        Machines.underWriter(first, psql, () -> join.add(Machines.setUp(first, "tamada setup")));
        first.run("tamada restart main --force");

        assertThat(second.peek(join.getFirst().replace("SECRET=", "SECRET=0") + "; echo exit $?"))
                .contains("another secret", "exit 2");
        assertThat(second.sql("SELECT 1")).as("its own server runs on").isEqualTo("1");
        Machines.setUp(second, join.getFirst());
        assertThat(first.sql("SELECT slot_name FROM pg_replication_slots"))
                .contains("of_a_backup_tool");
        first.await("tamada list", "streaming");
        first.run("tamada switchover --force");
        second.await(psql + " -c 'DELETE FROM beats' -c 'SHOW work_mem'", "DELETE [1-9].*7MB");

        first.powerOff();
        first.powerOn();
        first.await("tamada list", "streaming");
        assertThat(first.run("systemctl list-units --state=active 'postgresql@*'"))
                .contains("0 loaded");
    }

    @Test
    void debiansPatroniMovesNodeByNodeAndBack() {
        List<BareMachine> all = machines.boot(3, WITH_PATRONI);
        BareMachine first = all.getFirst();
        String etcd = shareEtcd(first);
        String major = first.run("ls /etc/postgresql").strip();
        String file = "/etc/patroni/" + major + "-main.yml";
        String list = "patronictl -c " + file + " list";
        for (BareMachine machine : all) {
            machine.run(
                    """
                    set -e; pg_dropcluster --stop %1$s main
                    echo 'etcd3: {host: "%2$s"}' >/etc/patroni/dcs.yml
                    pg_createconfig_patroni %1$s main; systemctl enable --now patroni@%1$s-main
                    """
                            .formatted(major, etcd));
            machine.install(deb);
            machine.await(list, "Leader +. running");
        }
        awaitStandbys(first);
        first.sql("CREATE TABLE kept AS SELECT 42 AS n");

        String setup = "tamada setup --from-patroni " + file;
        assertThat(first.run(setup)).contains("This node is the leader, so migrate it last");
        for (BareMachine machine : all.reversed()) {
            typeWhatFollows("Run these commands on this node:", machine, machine.run(setup));
            machine.await(setup, "runs Tamada");
            machine.await("tamada list", Machines.TWO_STREAM);
        }
        assertThat(first.run(setup)).contains("Every node runs Tamada");

        for (BareMachine machine : all) {
            typeWhatFollows("To roll back to Patroni", machine, machine.run(setup));
            machine.await(setup, "Patroni [0-9.]+ +<- this node");
            machine.await("runuser -u postgres -- psql -Atc 'TABLE kept'", "^42");
            machine.await(list, "Leader +. running");
        }
        awaitStandbys(
                all.stream()
                        .filter(one -> one.sql("SELECT pg_is_in_recovery()").equals("f"))
                        .findFirst()
                        .orElseThrow());
    }

    static void awaitStandbys(BareMachine primary) {
        primary.await(
                "runuser -u postgres -- psql -Atc 'SELECT state FROM pg_stat_replication'",
                Machines.TWO_STREAM);
    }

    private static void typeWhatFollows(String heading, BareMachine machine, String reported) {
        assertThat(reported).contains(heading);
        reported.substring(reported.indexOf(heading))
                .lines()
                .skip(1)
                .takeWhile(line -> !line.isBlank())
                .forEach(machine::run);
    }

    /// @return the address of the etcd that Debian runs on this machine.
    static String shareEtcd(BareMachine machine) {
        String address = machine.address() + ":2379";
        machine.run(
                "printf 'ETCD_%%s_CLIENT_URLS=http://%s\\n' LISTEN ADVERTISE >/etc/default/etcd && systemctl restart etcd"
                        .formatted(address));
        return address;
    }

    /// `-Dtamada.earlier=A,B` names packages, or directories with a build that a script `run`
    /// starts.
    static Stream<Path> earlierBuilds() {
        return Stream.of(System.getProperty("tamada.earlier", "").split(",")).map(Path::of);
    }

    @ParameterizedTest
    @MethodSource("earlierBuilds")
    @EnabledIfSystemProperty(named = "tamada.earlier", matches = ".+")
    void anEarlierBuildIsUpgradedUnderAWriter(Path earlier) {
        List<BareMachine> all = machines.boot(3, Machines.USUAL);
        BareMachine first = all.getFirst();
        String etcd = shareEtcd(first);
        String ownUnit = "/etc/systemd/system/tamada.service";
        for (BareMachine machine : all) {
            machine.install(Files.isDirectory(earlier) ? deb : earlier);
            if (Files.isDirectory(earlier)) {
                machine.copy(earlier, "/opt/earlier");
                machine.run(
                        "cp -R /usr/lib/tamada/runtime /opt/java && sed 's|/usr/bin/tamada|env JAVA_HOME=/opt/java /opt/earlier/run|' /usr/lib/systemd/system/tamada.service >"
                                + ownUnit);
            }
            machine.run(
                    """
                    set -e; pg_dropcluster --stop $(ls /etc/postgresql) main
                    PATRONI_ETCD3_HOSTS=%s PATRONI_SUPERUSER_PASSWORD=a PATRONI_REPLICATION_PASSWORD=b \\
                        tamada config generate --sample >/etc/tamada/tamada.yml
                    systemctl daemon-reload; systemctl enable --now tamada
                    """
                            .formatted(etcd));
            machine.await("tamada list", "Leader +. running");
        }
        first.await("tamada list", Machines.TWO_STREAM);
        first.run(
                "tamada config haproxy --from http://db1:8008 --write-port 5000 >/etc/haproxy/haproxy.cfg && systemctl restart haproxy");

        Machines.underWriter(
                first,
                "psql 'host=localhost port=5000 user=postgres password=a'",
                () -> {
                    for (BareMachine machine : all.reversed()) {
                        machine.run("rm -f " + ownUnit);
                        assertThat(machine.install(deb))
                                .as(machine::log)
                                .contains("PostgreSQL kept running");
                    }
                });
        first.await("tamada list", Machines.TWO_STREAM);
    }
}
