package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatroniServiceTest {

    private static final int POSTGRES = 105;

    @TempDir Path root;

    /// Properties of units, by `UNIT PROPERTY`.
    private final Map<String, String> units = new HashMap<>();

    private final List<String> warnings = new ArrayList<>();
    private Path patroni = Path.of("");

    @BeforeEach
    void makeDirectories() throws IOException {
        Files.createDirectories(root.resolve("proc"));
        patroni = Files.createDirectories(root.resolve("etc/patroni"));
        Files.writeString(patroni.resolve("config.yml"), "scope: main\n");
        Files.writeString(patroni.resolve("17-main.yml"), "scope: main\n");
    }

    /// A process of the user `postgres` whose only variable is its own ID.
    private Path process(int id, int parent, String unit, String line) throws IOException {
        Path process = Files.createDirectories(root.resolve("proc/" + id));
        Files.createSymbolicLink(process.resolve("cwd"), patroni);
        Files.createSymbolicLink(process.resolve("root"), root);
        Files.writeString(process.resolve("cmdline"), line.replace(' ', '\0') + "\0");
        Files.writeString(process.resolve("environ"), "ID=" + id + "\0");
        Files.writeString(process.resolve("cgroup"), "0::/system.slice/" + unit + "\n");
        Files.writeString(
                process.resolve("status"), "PPid:\t%d\nUid:\t%d\t0\n".formatted(parent, POSTGRES));
        return process;
    }

    private PatroniService service(String file) throws IOException {
        return PatroniService.of(
                patroni.resolve(file),
                Set.of(0, POSTGRES),
                new PatroniService.HostServices(
                        root.resolve("proc"),
                        (unit, property) -> units.getOrDefault(unit + " " + property, "")),
                warnings::add);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/usr/bin/python3 /usr/bin/patroni /etc/patroni/config.yml",
                "/opt/venv/bin/python3.12 -s -W ignore /opt/venv/bin/patroni config.yml",
                "python3 -m patroni ./config.yml",
                "python3 patroni.py -- config.yml",
                "/usr/libexec/platform-python /usr/bin/patroni /etc/patroni",
                "/usr/local/bin/patroni config.yml"
            })
    void patroniIsFoundHoweverItWasStarted(String line) throws IOException {
        process(8, 1, "ha.service", line);
        units.put("ha MainPID", "8");

        PatroniService found = service("config.yml");

        assertThat(found.unit()).isEqualTo("ha");
        assertThat(found.variables()).isEqualTo(Map.of("ID", "8"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "vim /usr/bin/patroni config.yml",
                "grep -r patroni /etc/patroni/config.yml",
                "sudo -u postgres patroni config.yml",
                "tamada setup --from-patroni config.yml",
                "python3 /usr/bin/patronictl -c config.yml list",
                "python3 /usr/bin/patroni --validate-config config.yml",
                "python3 /usr/bin/patroni 17-main.yml",
                "python3"
            })
    void otherProcessesAreNotMistakenForIt(String line) throws IOException {
        process(7, 1, "ssh.service", line);

        assertThat(service("config.yml").isRunning()).isFalse();
    }

    @Test
    void theEnvironmentIsThatOfPatroniAndNotOfItsWrapper() throws IOException {
        process(7, 1, "ha.service", "/bin/sh /usr/local/bin/patroni config.yml");
        process(8, 7, "ha.service", "python3 /opt/bin/patroni config.yml");
        units.put("ha MainPID", "7");

        assertThat(service("config.yml").unit()).isEqualTo("ha");
        assertThat(service("config.yml").variables()).containsEntry("ID", "8");
        assertThat(warnings).isEmpty();
    }

    @Test
    void theUnitOfAProgramThatStartedPatroniIsNotPatronisUnit() throws IOException {
        process(7, 1, "supervisor.service", "python3 /usr/bin/supervisord -n");
        process(8, 7, "supervisor.service", "python3 /usr/bin/patroni config.yml");
        units.put("supervisor MainPID", "7");

        assertThat(service("config.yml").isRunning()).isTrue();
        assertThat(service("config.yml").unit()).isNull();
    }

    @Test
    void aProcessOfAnotherUserOrInAnotherContainerIsIgnored() throws IOException {
        Path foreign = process(7, 1, "user.scope", "python3 patroni config.yml");
        Files.writeString(foreign.resolve("status"), "PPid:\t1\nUid:\t1000\t1000\n");
        Path contained = process(8, 1, "docker.scope", "patroni /etc/patroni/config.yml");
        Files.delete(contained.resolve("root"));
        Files.createFile(
                Files.createDirectories(contained.resolve("root/etc/patroni"))
                        .resolve("config.yml"));

        assertThat(service("config.yml").isRunning()).isFalse();
        assertThat(warnings).singleElement().asString().contains("ignoring process 7");
    }

    @Test
    void ofTwoProcessesTheServiceIsChosenWithAWarning() throws IOException {
        process(7, 1, "session-3.scope", "patroni config.yml");
        process(8, 1, "patroni.service", "patroni config.yml");

        assertThat(service("config.yml").variables()).containsEntry("ID", "8");
        assertThat(warnings).singleElement().asString().contains("processes 8 and 7");
    }

    @Test
    void aStoppedPatroniIsKnownByWhereDebianPutsThings() throws IOException {
        Files.writeString(patroni.resolve("env.conf"), "PATRONI_NAME=several\n");
        Files.writeString(root.resolve("etc/patroni_env.conf"), "WALG_S3_PREFIX=one\n");

        assertThat(service("17-main.yml").toString()).contains("patroni@17-main", "several");
        assertThat(service("config.yml").toString()).contains("unit=patroni,", "one");
    }

    @Test
    void aStoppedPatroniHasTheEnvironmentThatItsUnitDeclares() throws IOException {
        Path file = Files.writeString(root.resolve("wal-g.env"), "AWS_REGION=eu\n");
        units.put("patroni ExecStart", "{ argv[]=/usr/bin/patroni " + patroni + "/17-main.yml ; }");
        units.put("patroni Environment", "AWS_REGION=us \"NOTE=two \\\"words\\\"\"");
        units.put("patroni EnvironmentFiles", file + " (ignore_errors=yes)");

        PatroniService found = service("17-main.yml");

        assertThat(found.unit()).isEqualTo("patroni");
        assertThat(found.variables())
                .isEqualTo(Map.of("AWS_REGION", "eu", "NOTE", "two \"words\""));
    }
}
