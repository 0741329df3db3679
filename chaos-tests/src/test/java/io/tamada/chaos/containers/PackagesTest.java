package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The packages on machines that have neither JDK nor compiler nor git.
@Shipped
@Timeout(value = 12, unit = TimeUnit.MINUTES)
class PackagesTest {

    @RegisterExtension final Machines machines = new Machines();

    private static final String ALL_VOTE = "OK +votes";

    private final Path deb = BareMachine.shipped("tamada_*.deb");

    @Test
    void threeMachinesAreSetUpUpgradedKilledAndPurged() {
        List<BareMachine> all = machines.boot(3, Machines.USUAL + " pgbouncer");
        BareMachine first = all.getFirst();
        BareMachine last = all.getLast();
        first.run("systemctl stop postgresql 'postgresql@*'");
        String line = "tamada setup --cluster shop --superuser-password chosen";
        for (BareMachine machine : all) {
            assertThat(machine.install(deb)).contains("no service has been started");
            line = Machines.setUp(machine, line) + " chosen";
        }
        // A slim image of Debian does not install documentation, so the package is unpacked.
        first.run(
                """
                dpkg-deb -x /tamada.deb /tmp/unpacked && cd /tmp/unpacked/usr/share/doc/tamada &&
                links=$(grep -rhoP '\\]\\(\\.\\./\\.\\./\\K[^)#]+' --exclude-dir=internals docs) && ls $links\
                """);
        first.await("tamada doctor", ALL_VOTE);
        assertThat(first.run("cat /etc/postgresql/*/main/start.conf").lines()).contains("manual");
        assertThat(first.run("systemctl show --property RequiresMountsFor tamada"))
                .contains("/var/lib/postgresql/tamada/shop");
        assertThat(
                        first.sql(
                                "SELECT count(*) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl"))
                .isEqualTo("2");

        assertThat(first.peek("tamada config pooling on")).contains("port 6432 is not free");
        all.forEach(machine -> machine.run("systemctl disable --now pgbouncer"));
        first.sql("CREATE ROLE app LOGIN PASSWORD 'app'");
        first.sql("CREATE DATABASE app OWNER app");
        first.await("tamada config pooling", "(serving.*){6}");
        String authority = "/var/lib/postgresql/tamada/shop.tamada/node/tls/authority.pem";
        last.run(
                "tamada config haproxy --from https://localhost:8008 --ca-file %s --check-plain --write-port 5000 --pooling 6000 >/etc/haproxy/haproxy.cfg && systemctl restart haproxy"
                        .formatted(authority));
        String psql =
                "psql 'host=localhost port=5000 user=postgres password=chosen sslmode=verify-full sslrootcert=%s'"
                        .formatted(authority);
        String pooled =
                psql.replace("5000 user=postgres password=chosen", "6000 user=app password=app");
        Machines.underWriter(
                last,
                pooled,
                () -> {
                    assertThat(first.run("tamada restart shop db1 --force"))
                            .as(first::log)
                            .contains("that waited: 1,");
                    first.await("tamada list", Machines.TWO_STREAM);
                    Machines.underWriter(last, psql, () -> all.reversed().forEach(this::upgrade));
                });
        assertThat(first.run("tamada config show")).contains("ttl: 5\n", "retry_timeout: 2\n");

        first.powerOff();
        last.await(psql + " -c 'INSERT INTO beats VALUES (now())'", "INSERT 0 1");
        last.await(pooled + " -c 'INSERT INTO beats VALUES (now())'", "INSERT 0 1");
        first.powerOn();
        first.await("tamada list", Machines.TWO_STREAM);
        first.await("tamada doctor", Machines.HEALTHY_WITHOUT_BACKUPS);

        continuesAsPlainPostgresql(all);
    }

    private void continuesAsPlainPostgresql(List<BareMachine> all) {
        List<BareMachine> others = new ArrayList<>(all);
        BareMachine kept =
                all.stream()
                        .filter(one -> one.sql("SELECT pg_is_in_recovery()").equals("f"))
                        .findFirst()
                        .orElseThrow();
        others.remove(kept);
        BareMachine client = others.getFirst();
        kept.run("tamada db create store");
        String url = kept.run("tamada db url store").lines().findFirst().orElseThrow();
        assertThat(url).contains("sslmode=verify-full").containsPattern("(:6432.*){3}");
        String application = "psql '%s' -Atc ".formatted(url);
        client.await(application + "'CREATE TABLE orders AS SELECT 42 AS n'", "SELECT 1");
        assertThat(kept.peek("tamada node unmanage --yes; echo exit $?"))
                .contains("could become the primary", "tamada node remove", "exit 1");

        assertThat(client.run("apt-get -qq purge tamada"))
                .contains("systemctl enable --now tamada && tamada node unmanage");
        assertThat(client.run("ls /etc/tamada /var/lib/postgresql/tamada/shop /usr/lib").lines())
                .contains("tamada.yml", "PG_VERSION")
                .doesNotContain("postmaster.pid", "tamada");
        kept.run("tamada node remove " + client.run("hostname").strip());
        others.getLast().run("tamada node remove");

        String edit = "tamada config show | sed '%s' | tamada config edit --force --replace -";
        String dryRun = "tamada node unmanage --dry-run";
        kept.run(edit.formatted("/hostssl replication/s/sha-256/& clientcert=verify-ca/"));
        kept.await(dryRun, "6432.* STOP WORKING");
        kept.run(edit.formatted("s/ *clientcert=verify-ca//"));
        kept.await(dryRun, "Forward the ports");

        String secret = kept.run("tamada rotate show secret 2>/dev/null").strip();
        assertThat(kept.peek("tamada node unmanage --yes"))
                .as(kept::log)
                .contains("Forward the ports 6432, 6433", "PostgreSQL runs as postgresql@");
        assertThat(kept.peek("tamada agent /etc/tamada/tamada.yml; echo exit $?"))
                .contains("The agent does not start", "exit 2");
        assertThat(kept.run("apt-get -qq purge tamada")).doesNotContain("node unmanage");
        kept.run("rm -r /etc/tamada /var/lib/postgresql/tamada/shop.tamada");
        kept.powerOff();
        kept.powerOn();
        client.await(application + "'TABLE orders'", "^42");

        String checkpointer =
                "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";
        String killed = kept.sql(checkpointer);
        kept.peek(
                "runuser -u postgres -- psql -c \"COPY (SELECT) TO PROGRAM 'kill -KILL \\$PPID'\"");
        client.await(application + "'INSERT INTO orders VALUES (43)'", "INSERT 0 1");
        assertThat(kept.sql(checkpointer)).isNotEqualTo(killed);

        String segment = kept.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        kept.sql("ALTER SYSTEM SET wal_keep_size = 0");
        kept.sql("SELECT pg_reload_conf()");
        kept.await(
                "runuser -u postgres -- psql -Atq -c 'SELECT FROM txid_current(), pg_switch_wal()' -c CHECKPOINT"
                        + " -c \"SELECT 'older: ' || count(*) FROM pg_ls_waldir() WHERE name ~ '^\\w{24}$' AND name <= '%s'\""
                                .formatted(segment),
                "older: 0");
        assertThat(kept.sql("TABLE pg_replication_slots")).isEmpty();
        kept.run("openssl x509 -checkend 1000000000 -in /etc/postgresql/*/shop/server.pem");

        kept.install(deb);
        kept.run("systemctl disable --now 'postgresql-ports-shop.socket'");
        assertThat(
                        kept.peek(
                                "TAMADA_SECRET='%s' tamada setup --cluster shop --yes"
                                        .formatted(secret)))
                .as(kept::log)
                .contains("is ready after");
        kept.await("tamada list", "Leader");
        client.await(application.replace(":6432", ":5432") + "'SELECT sum(n) FROM orders'", "^85");
    }

    /// The steps of the manual's page on HAProxy.
    @Test
    @Thorough
    void aProxyMachineFollowsTheMembersAcrossAReboot() {
        List<BareMachine> nodes = machines.boot(2, Machines.USUAL);
        BareMachine first = nodes.getFirst();
        BareMachine proxy = machines.boot(3, "haproxy").getLast();
        List.of(first, nodes.getLast(), proxy).forEach(machine -> machine.install(deb));
        assertThat(proxy.peek("command -v etcd; ls /usr/lib/postgresql 2>/dev/null")).isEmpty();
        String join = Machines.setUp(first, "tamada setup");
        String from =
                "--from https://%s:8008 --ca-file /etc/haproxy/tamada-ca.pem"
                        .formatted(first.address());
        proxy.run(
                """
                set -e; echo '%s' >/etc/haproxy/tamada-ca.pem
                tamada config haproxy %s --check-plain >/etc/haproxy/haproxy.cfg
                systemctl restart haproxy
                """
                        .formatted(
                                first.run(
                                        "cat /var/lib/postgresql/tamada/main.tamada/node/tls/authority.pem"),
                                from));

        assertThat(nodes.getLast().run(join + " 2>&1")).contains("checks db1, but not db2");
        proxy.run(
                "echo 'OPTIONS=\"%s\"' >/etc/default/tamada-haproxy && systemctl enable --now tamada-haproxy"
                        .formatted(from));
        proxy.await("cat /etc/haproxy/haproxy.cfg", "# db2");
        assertThat(first.peek("tamada doctor")).doesNotContain("but not db2");

        proxy.powerOff();
        proxy.powerOn();
        proxy.await("systemctl is-active haproxy tamada-haproxy", "^active\nactive");
        first.run("tamada switchover --force --candidate db2");
        first.await("pg_isready --host " + proxy.address(), "accepting connections");
    }

    private void upgrade(BareMachine machine) {
        String reported = machine.install(deb);
        assertThat(reported).as(machine::log).contains("PostgreSQL kept running");
        System.out.println(reported.lines().toList().getLast());
    }

    @Test
    @Thorough
    void aUserWithoutRootDoesTheSameWithTheTarball() {
        List<BareMachine> all = machines.boot(3, Machines.USUAL);
        BareMachine first = all.getFirst();
        String unpack = "tar -xf /tamada.tar.gz && ";
        String line = "tamada/bin/tamada setup --port 5440 --superuser-password chosen";
        for (BareMachine machine : all) {
            machine.run("useradd --create-home app");
            machine.copy(BareMachine.shipped("*.tar.gz"), "/tamada.tar.gz");
            line = Machines.setUp(machine, asUser(unpack + line)) + " chosen";
        }
        first.await(asUser("tamada/bin/tamada doctor"), ALL_VOTE);
        Machines.underWriter(
                first,
                "psql 'host=localhost port=5440 user=postgres password=chosen'",
                () ->
                        all.reversed()
                                .forEach(one ->
                                        one.run(
                                                asUser(
                                                        unpack
                                                                + "tamada/bin/tamada node restart-agent"))));

        first.powerOff();
        all.getLast().await(asUser("tamada/bin/tamada list"), "db[23][^\n]*Leader");
        first.powerOn();
        first.runInBackground(
                "app",
                "sh",
                "-c",
                "cd; tamada/libexec/tamada-init tamada/bin/tamada agent .config/tamada/tamada.yml");
        first.await(asUser("tamada/bin/tamada list"), Machines.TWO_STREAM);
        first.await(asUser("tamada/bin/tamada doctor"), Machines.HEALTHY_WITHOUT_BACKUPS);
    }

    private static String asUser(String line) {
        return "runuser --login app -c '" + line + "'";
    }

    @Test
    @Thorough
    void aptBringsWhatANodeNeedsAndStartsNoOtherService() {
        BareMachine machine = machines.boot(1, "").getFirst();
        machine.copy(deb, "/tamada.deb");
        machine.run("DEBIAN_FRONTEND=noninteractive apt-get -qq install /tamada.deb");
        assertThat(machine.peek("systemctl is-active etcd haproxy").lines())
                .containsExactly("inactive", "inactive");
        machine.run("DEBIAN_FRONTEND=noninteractive apt-get -qq install haproxy");
        assertThat(machine.run("tamada demo --for 5s")).contains("Ready after");
    }

    @Test
    @Thorough
    void theRpmInstallsIntoARootOfItsOwn() {
        BareMachine machine = machines.boot(1, "rpm").getFirst();
        machine.copy(BareMachine.shipped("tamada-[0-9]*.rpm"), "/tamada.rpm");
        assertThat(machine.run("rpm -qp --requires --recommends /tamada.rpm"))
                .contains("postgresql-server", "openssl", "glibc >= 2.", "etcd")
                .doesNotContain("java");
        // The scripts run in that root, and need a shell there.
        machine.run("mkdir /own && cp --parents /bin/sh $(ldd /bin/sh | grep -o '/[^ ]*') /own");
        String rpm = "rpm --root /own --nodeps ";
        assertThat(machine.run(rpm + "--install /tamada.rpm"))
                .contains("no service has been started");
        assertThat(machine.run("rpm --root /own -q --queryformat %{LICENSE} tamada"))
                .isEqualToIgnoringWhitespace("Apache-2.0");
        assertThat(machine.run("rpm --root /own -ql tamada"))
                .contains(
                        "tamada@.service",
                        "tamada-haproxy.service",
                        "needrestart/conf.d/tamada.conf",
                        "tamada.1.gz",
                        "completions/tamada",
                        "tamada-guard",
                        "/usr/lib/tamada/jdbc/tamada-jdbc.jar",
                        "tamada.aot",
                        "commands.aot",
                        "docs/getting-started/tutorial.md",
                        "copyright");
        assertThat(machine.run("/own/usr/bin/tamada version")).startsWith("tamada ");
        machine.run("touch /own/etc/tamada/tamada.yml && " + rpm + "--erase tamada");
        assertThat(machine.run("find /own -path '*tamada*' -type f").lines())
                .containsExactly("/own/etc/tamada/tamada.yml");
    }
}
