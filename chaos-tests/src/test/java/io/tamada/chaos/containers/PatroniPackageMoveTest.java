package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The package `tamada-patroni` on machines where Patroni runs.
@Thorough
@Shipped
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PatroniPackageMoveTest {

    private static final String APT =
            "DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends ";
    private static final String INSTALL = APT + "install --reinstall /tamada-patroni.deb 2>&1";
    private static final String KEPT = "PostgreSQL kept running";
    private static final String LIST = "patronictl -c /etc/patroni/config.yml list";

    /// The scripts stop, disable and restart the unit like those of PGDG's package.
    private static final String RPM_OF_PATRONI =
            """
            Name: patroni
            Version: 4
            Release: %{number}
            Summary: Patroni
            License: MIT
            BuildArch: noarch
            AutoReqProv: no
            %global __os_install_post %{nil}
            %description
            %install
            cp -R /saved/. %{buildroot}
            %preun
            if [ $1 = 0 ]; then systemctl --no-reload disable patroni; systemctl stop patroni || true; fi
            %postun
            systemctl daemon-reload
            if [ $1 != 0 ]; then systemctl try-restart patroni || true; fi
            %files
            /usr/bin/*
            /usr/lib/systemd/system/*
            """;

    @RegisterExtension final Machines machines = new Machines();

    /// The first machine leads, and has `patroni.service`. The others have `patroni@.service`.
    private List<BareMachine> startPatroni(int count) {
        List<BareMachine> all = machines.boot(count, MovingInTest.WITH_PATRONI);
        String etcd = MovingInTest.shareEtcd(all.getFirst());
        for (BareMachine machine : all) {
            machine.run(
                    """
                    set -e; major=$(ls /etc/postgresql); pg_dropcluster --stop $major main
                    echo 'etcd3: {host: "%s"}' >/etc/patroni/dcs.yml
                    pg_createconfig_patroni $major main; cd /etc/patroni
                    sed -i 's/loop_wait: 10/loop_wait: 2\\n    synchronous_mode: true/' $major-main.yml
                    cp -p $major-main.yml config.yml
                    if [ $(hostname) = db1 ]; then systemctl start patroni; else
                        systemctl disable patroni; systemctl enable --now patroni@$major-main; fi
                    """
                            .formatted(etcd));
            machine.install(BareMachine.shipped("tamada_*.deb"));
            machine.copy(BareMachine.shipped("tamada-patroni_*.deb"), "/tamada-patroni.deb");
            machine.await(LIST, "Leader +. running");
        }
        return all;
    }

    private static void assertRuns(BareMachine machine, String program) {
        assertThat(
                        machine.run(
                                "cat /proc/$(systemctl show --value -p MainPID 'patroni*' | grep -x '[1-9].*')/cmdline"))
                .contains(program);
        assertThat(machine.run(LIST)).doesNotContain("Maintenance mode");
    }

    @Test
    void debiansPatroniIsReplacedAndComesBackWithoutARestart() {
        List<BareMachine> all = startPatroni(3);
        BareMachine first = all.getFirst();
        first.await(LIST, "Sync Standby");
        MovingInTest.awaitStandbys(first);
        List<String> started =
                all.stream().map(it -> it.sql("SELECT pg_postmaster_start_time()")).toList();

        first.run("echo 'citus: {group: 0, database: a}' >>/etc/patroni/config.yml");
        assertThat(first.peek(INSTALL)).contains("citus", "Patroni is unchanged");
        assertThat(first.peek("dpkg --audit; dpkg-divert --list '*patroni*'")).isEmpty();
        first.run("sed -i /^citus/d /etc/patroni/config.yml; chown root /var/lib/postgresql/*/");

        Machines.underWriter(
                first,
                "runuser -u postgres -- psql",
                () -> {
                    for (BareMachine machine : all) {
                        assertThat(machine.peek(INSTALL))
                                .as(machine::log)
                                .contains("runs Tamada", KEPT);
                        assertRuns(machine, "java");
                    }
                    assertThat(first.run("patroni --version; patronictl version; tamada list"))
                            .containsSubsequence(
                                    "patroni 4.", "patronictl version 4.", "Sync Standby");
                    assertThat(first.install(BareMachine.shipped("tamada_*.deb"))).contains(KEPT);

                    assertThat(first.run(APT + "install --reinstall patroni 2>&1"))
                            .contains("runs Patroni", KEPT);
                    assertRuns(first, "python");
                    for (BareMachine standby : all.subList(1, 3)) {
                        assertThat(standby.run(APT + "remove tamada-patroni 2>&1"))
                                .contains("runs Patroni", KEPT);
                        assertRuns(standby, "python");
                        assertThat(
                                        standby.run(
                                                "dpkg --verify patroni | grep /bin/; dpkg-divert --list '*patroni*'"))
                                .isEmpty();
                    }

                    // A playbook installs the package on all nodes at once.
                    assertThat(
                                    all.stream()
                                            .map(it ->
                                                    CompletableFuture.supplyAsync(
                                                            () -> it.peek(INSTALL),
                                                            Thread::startVirtualThread))
                                            .toList())
                            .allSatisfy(output ->
                                    assertThat(output.join()).contains("runs Tamada", KEPT));
                    for (String change : List.of("remove", "install", "purge")) {
                        first.run(APT + change + " patroni");
                    }
                    assertRuns(first, "java");
                });
        assertThat(all)
                .extracting(it -> it.sql("SELECT pg_postmaster_start_time()"))
                .isEqualTo(started);

        String rows = first.sql("SELECT max(id) FROM beats");
        first.powerOff();
        first.powerOn();
        // The members' keys in etcd outlive the power loss, so the list may still show them.
        all.forEach(machine -> machine.await("pg_isready", "accepting connections"));
        first.await(LIST, Machines.TWO_STREAM);
        assertThat(all)
                .allSatisfy(it ->
                        assertThat(it.sql("SELECT count(*) FROM beats WHERE id <= " + rows))
                                .isEqualTo(rows));
    }

    @Test
    void theRpmFollowsPatronisRpm() {
        BareMachine machine = startPatroni(1).getFirst();
        machine.write("/patroni.spec", RPM_OF_PATRONI);
        machine.copy(BareMachine.shipped("tamada-patroni-*.rpm"), "/tamada-patroni.rpm");
        String rpm = "exec 2>&1; rpm --nodeps ";
        machine.run(
                """
                set -e; mkdir /saved; cp --parents /usr/bin/patroni /usr/bin/patronictl /usr/lib/systemd/system/patroni.service /saved
                for number in 1 2; do rpmbuild --quiet -bb --define "number $number" --define '_rpmdir /' /patroni.spec; done
                """);
        machine.run(rpm + "--install /noarch/patroni-4-1.*");
        String install = rpm + "--upgrade --replacepkgs /tamada-patroni.rpm";

        Machines.underWriter(
                machine,
                "runuser -u postgres -- psql",
                () -> {
                    assertThat(machine.run(install)).contains("runs Tamada", KEPT);
                    machine.run(rpm + "--upgrade /noarch/patroni-4-2.*");
                    machine.run(install);
                    assertRuns(machine, "java");
                    assertThat(machine.run(rpm + "--reinstall /noarch/patroni-4-2.*"))
                            .contains("runs Patroni", KEPT);
                    assertRuns(machine, "python");
                    assertThat(machine.run(install)).contains("runs Tamada", KEPT);
                    machine.run(rpm + "--erase patroni");
                    assertRuns(machine, "java");
                });
        assertThat(machine.run("systemctl is-enabled patroni; systemctl cat patroni"))
                .startsWith("enabled")
                .contains("PATRONI_CONFIG_LOCATION")
                .doesNotContain("RefuseManualStop");
        assertThat(machine.run(rpm + "--erase tamada-patroni")).contains("were stopped");
        assertThat(
                        machine.peek(
                                "ls /usr/bin/patroni /usr/bin/patronictl* /usr/lib/systemd/system/patroni.service* 2>/dev/null"))
                .isEmpty();
    }
}
