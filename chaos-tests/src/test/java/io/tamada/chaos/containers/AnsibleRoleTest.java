package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the example playbook over SSH against machines that have neither PostgreSQL nor etcd.
/// The control machine has the ansible-core of Debian 13; `-Dtamada.suite=bookworm` selects 2.14.
@Shipped
@Thorough
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class AnsibleRoleTest {

    private static final String CONTROL = "ans0";
    private static final String PLAYBOOK = "ansible-playbook -i /inventory /ansible/playbook.yml";
    private static final String REFUSED = "a cluster may exist, so none is created";

    /// The quotes and the dollar sign must reach Tamada unchanged. Tamada removes the additional
    /// slashes.
    private static final String VARIABLES =
            """
            tamada_backup_to: /mnt//backup/
            tamada_databases: [shop]
            tamada_setup_options: [--ttl, 30]
            tamada_secrets:
              PATRONI_SUPERUSER_PASSWORD: "confidential 'super' $user"
              TAMADA_BACKUP_PASSPHRASE: confidential-passphrase
            ansible_user: admin
            ansible_pipelining: true
            ansible_python_interpreter: /usr/bin/python3
            ansible_ssh_common_args: -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null
            """;

    /// Publishes the package `$2` as version 0.0.1. Replacing only the control archive is quick.
    private static final String PUBLISH_EARLIER =
            """
            mkdir -m 700 "$GNUPGHOME"
            gpg --batch --passphrase '' --quick-generate-key release@example.com rsa3072 sign
            mkdir -p www/apt/pool/main && deb=www/apt/pool/main/tamada_0.0.1_$(dpkg --print-architecture).deb
            cp "$2" "$deb" && dpkg-deb --control "$deb" control && archive=$(ar t "$deb" | grep ^control)
            sed -i 's/^Version: .*/Version: 0.0.1/' control/control
            tar -C control --owner 0 --group 0 -caf "$archive" . && ar r "$deb" "$archive"
            key=release@example.com work=$PWD && . "$checkout/scripts/lib/repositories.sh"
            cd www && write_client_files && index_apt
            """;

    private static final String PUBLISH_CURRENT =
            """
            rm -r www/*
            "$checkout/packaging/publish" --url "$url" --image registry.example.com/tamada \\
                --key release@example.com --output www "$checkout/target/packages"
            """;

    private final Path checkout = Objects.requireNonNull(AgentProgram.launcher().getParent());
    private final Map<String, BareMachine> hosts = new LinkedHashMap<>();
    private final List<String> outputs = new ArrayList<>();

    private Path work;
    private BridgeWebServer server;
    private BareMachine control;
    private String url = "";

    @BeforeEach
    void publishTheEarlierRelease(@TempDir Path directory) throws IOException {
        work = directory;
        server = new BridgeWebServer(Files.createDirectory(work.resolve("www")));
        url = server.url();
        shell(PUBLISH_EARLIER);

        String suite = System.getProperty("tamada.suite", "trixie");
        control = BareMachine.boot(CONTROL, suite, "ansible-core openssh-client", null);
        control.copy(checkout.resolve("ansible"), "/ansible");
        control.run("ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 && mkdir /group_vars");
        control.write("/group_vars/tamada.yml", VARIABLES + "tamada_repository_url: " + url);
    }

    @AfterEach
    void stop() {
        hosts.values().forEach(BareMachine::close);
        control.close();
        server.close();
        shell("gpgconf --kill gpg-agent");
    }

    @Test
    void anInventoryBecomesOneClusterThatGrowsAndIsUpdated() {
        List.of("ans1", "ans2", "ans3").forEach(this::boot);
        inventory("ans1", "ans2", "ans3");
        refusesToCreateACluster();
        createsAClusterDespiteAnInterruption();

        BareMachine client = host("ans3");
        String database = client.run("tamada db url shop").lines().findFirst().orElseThrow();
        host("ans1").run("tamada switchover --force --candidate ans2");
        client.await("tamada list", Machines.TWO_STREAM);
        Machines.underWriter(client, "psql '" + database + "'", this::updatesAndAddsANode);

        replacesTheFirstHostAndAddsAWitness();

        String[] secrets = {
            "confidential",
            client.run("tamada rotate show secret 2>/dev/null").strip(),
            database.replaceFirst("^[^:]*://[^:]*:([^@]*)@.*", "$1")
        };
        // The journal has the command lines of sudo, and the arguments of Ansible's modules.
        hosts.values().forEach(machine -> outputs.add(machine.run("journalctl")));
        assertThat(secrets).allSatisfy(it -> assertThat(outputs).noneMatch(o -> o.contains(it)));
    }

    private void refusesToCreateACluster() {
        assertThat(play(2, "--limit ans2,ans3")).contains(REFUSED, "excluded: ans1");
        host("ans1").run("systemctl stop ssh");
        assertThat(play(4, "")).contains(REFUSED, "excluded: ans1");
        host("ans1").run("systemctl start ssh");
        assertThat(play(2, "-e '{tamada_setup_options: [--join, none]}'"))
                .contains("must not contain --join");
        control.write("/bad.yml", "tamada_secrets: {PATRONI_RESTAPI_PASSWORD: 'confidential{#x'}");
        assertThat(play(2, "-e @/bad.yml")).contains("!unsafe").doesNotContain("confidential");
        lockAptOnce(host("ans1"));
        assertThat(play(2, "-e '{tamada_setup_options: [--ttl, 1]}'"))
                .contains("RETRYING: [ans1]")
                .containsPattern("tamada setup has failed: .*--ttl: found 1");
        hosts.values().forEach(machine -> assertThat(machine.run("ls /etc/tamada")).isEmpty());
    }

    /// Locks the package lists as `apt-daily.service` does, until apt-get has failed once.
    private void lockAptOnce(BareMachine machine) {
        machine.write(
                "/lock.py",
                """
                import fcntl, os, time
                lock = open("/var/lib/apt/lists/lock", "w")
                fcntl.lockf(lock, fcntl.LOCK_EX)
                end = time.time() + 300
                while time.time() < end and os.popen("journalctl").read().count("Error-Mode=any") < 2:
                    time.sleep(1)
                """);
        machine.run("systemd-run python3 /lock.py");
    }

    private void createsAClusterDespiteAnInterruption() {
        control.run("systemd-run --unit interrupted --uid root -E LC_ALL=C.UTF-8 " + PLAYBOOK);
        host("ans1").await("ls /etc/tamada", "tamada.yml");
        control.run("systemctl stop interrupted");
        inventory("ans3", "ans2", "ans1");
        play(0, "");

        BareMachine last = host("ans3");
        assertThat(last.run("tamada list")).containsPattern("(?s)Leader.*" + Machines.TWO_STREAM);
        assertThat(last.run("tamada backup list")).contains("full");
        assertThat(last.run("tamada backup status -f json")).contains("\"encrypted\" : true");
        assertThat(last.run("tamada rotate show superuser")).contains("confidential 'super' $user");
        assertThat(last.run("pg_lsclusters --no-header")).isEmpty();
        // A node that was set up by hand may lack this package.
        last.run("dpkg --purge python3-apt");
        play(0, "");
        assertThat(changedHosts(play(0, ""))).isEmpty();
    }

    private void updatesAndAddsANode() {
        List<BareMachine> nodes = List.copyOf(hosts.values());
        List<String> started = startTimes(nodes);
        shell(PUBLISH_CURRENT);
        boot("ans4");
        inventory("ans2", "ans4", "ans3", "ans1");
        assertThat(changedHosts(play(0, "--check"))).hasSize(4);
        assertThat(host("ans1").run("dpkg-query --show tamada")).contains("0.0.1");

        assertThat(play(0, ""))
                .containsPattern("(?s)agent of ans3 was.*agent of ans1 was.*agent of ans2 was");

        assertThat(startTimes(nodes)).isEqualTo(started);
        nodes.forEach(it -> assertThat(it.run("dpkg-query -W tamada")).doesNotContain("0.0.1"));
        assertThat(host("ans4").run("tamada list")).containsPattern("ans4 .* streaming");
    }

    private void replacesTheFirstHostAndAddsAWitness() {
        boot("ans1");
        boot("ans5");
        inventory("ans1", "ans2", "ans3", "ans4", "ans5 tamada_witness=true tamada_site=c");
        assertThat(play(2, "--limit ans1")).contains(REFUSED);

        play(0, "");

        host("ans1").await("runuser -u postgres -- psql -Atc 'TABLE beats LIMIT 1' shop", "\\|1");
        assertThat(host("ans5").run("cat /etc/tamada/tamada.yml"))
                .contains("witness: true", "site: c");
        assertThat(changedHosts(play(0, "--check"))).isEmpty();
    }

    private static List<String> startTimes(List<BareMachine> nodes) {
        return nodes.stream().map(it -> it.sql("SELECT pg_postmaster_start_time()")).toList();
    }

    private static List<String> changedHosts(String output) {
        assertThat(output).contains("PLAY RECAP");
        return output.lines().filter(it -> it.matches("\\w+ +: ok=.* changed=[1-9].*")).toList();
    }

    /// Boots a new machine, which replaces one of the same name.
    private void boot(String name) {
        BareMachine machine =
                BareMachine.boot(name, "trixie", "openssh-server python3 sudo", control);
        hosts.put(name, machine);
        machine.run("useradd --create-home admin && mkdir ~admin/.ssh");
        machine.write("/etc/sudoers.d/admin", "admin ALL=(ALL) NOPASSWD: ALL\n");
        machine.write("/home/admin/.ssh/authorized_keys", control.run("cat ~/.ssh/*.pub"));
    }

    private BareMachine host(String name) {
        return Objects.requireNonNull(hosts.get(name));
    }

    /// @param lines each has the name of a host, and may continue with its variables.
    private void inventory(String... lines) {
        List<String> addressed =
                Stream.of(lines)
                        .map(it -> it + " ansible_host=" + host(it.substring(0, 4)).address())
                        .toList();
        control.write("/inventory", "[tamada]\n" + String.join("\n", addressed));
    }

    /// Runs the playbook with the highest verbosity, and returns its output.
    private String play(int exitCode, String options) {
        String command = "LC_ALL=C.UTF-8 %s -vvvv %s; echo exit $?".formatted(PLAYBOOK, options);
        long began = System.nanoTime();
        String output = run("docker", "exec", "tamadatest-" + CONTROL, "sh", "-c", command);
        outputs.add(output);
        System.out.printf("playbook %s: %.0f s%n", options, (System.nanoTime() - began) / 1e9);
        assertThat(output.lines().toList().getLast())
                .as(() -> output.substring(Math.max(0, output.indexOf("\nfatal: "))))
                .isEqualTo("exit " + exitCode);
        return output;
    }

    /// Runs a script on this machine, with a key ring of the test's own.
    private String shell(String script) {
        String earlier =
                System.getProperty(
                        "tamada.earlier", BareMachine.shipped("tamada_*.deb").toString());
        String environment = "checkout=$0 url=$1; export GNUPGHOME=\"$PWD/keys\"\n";
        return run("sh", "-ec", environment + script, checkout.toString(), url, earlier);
    }

    private String run(String... command) {
        return Launched.run(Launched.As.CALLER, work, Duration.ofMinutes(15), List.of(command))
                .strip();
    }
}
