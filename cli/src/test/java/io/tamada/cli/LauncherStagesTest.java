package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `./tamada test` and `.ci/run` in a checkout whose Maven only records its arguments and
/// writes a test report. The machine has neither Docker nor Node nor apt-get.
@Tag("slow")
@Timeout(60)
class LauncherStagesTest {

    private static final String REAL_TOOLS =
            "sh awk cat chmod chrt cksum cp date dirname find flock grep head id ln mkdir mktemp mv readlink"
                    + " rm sed setsid sort tee tr xargs";
    private static final String FAKE_TOOLS =
            "gcc ip iptables etcd etcdctl haproxy patronictl pgbouncer prometheus curl pgbackrest";
    private static final String MODULES = "-Dtest=**/*Test,!io/tamada/chaos/**/*";
    private static final String SIMULATIONS =
            "-Dtest=io/tamada/chaos/membership/**/*Test,io/tamada/chaos/regions/**/*Test,"
                    + "io/tamada/chaos/simulation/**/*Test";

    @TempDir Path machine;

    private record StageRun(int code, String output) {
        String closingLine() {
            return output.lines().toList().getLast();
        }
    }

    @BeforeEach
    void makeMachine() throws IOException {
        LauncherFiles.copyTo(machine.resolve("check out"));
        write(
                "check out/pom.xml",
                "<module>cli</module>\n<module>features/new</module>\n<module>chaos-tests</module>\n");
        for (String file :
                List.of(
                        ".mvn/jvm.config",
                        "ansible/playbook.yml",
                        "docker/jvm.options",
                        "packaging/rehearse",
                        "cli/pom.xml",
                        "chaos-tests/pom.xml",
                        "features/new/src/main/New.java",
                        "features/new/pom.xml")) {
            write("check out/" + file, "");
        }
        write("check out/features/new/src/test/java/NewTest.java", "");
        fake("usr/bin/python3", "");
        fake("check out/packaging/train", "echo train >>\"$HOME/calls\"");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        fake("jdk/bin/java", "");
        fake("jdk/bin/jlink", "");
        for (String tool : FAKE_TOOLS.split(" ", -1)) {
            fake("bin/" + tool, "");
        }
        for (String tool : REAL_TOOLS.split(" ", -1)) {
            fake("bin/" + tool, "exec /usr/bin/" + tool + " \"$@\"");
        }
        fake("bin/postgres", "echo 'postgres (PostgreSQL) 17.2'");
        fake("bin/shellcheck", "[ \"$FAILING\" != shellcheck ]");
        fake("bin/ansible-lint", "[ \"$FAILING\" != ansible-lint ]");
        fake(
                "bin/mvn",
                """
                case $* in *--version) echo "Apache Maven 3.10.0" && exit ;; esac
                echo "$*" >>"$HOME/calls"
                reports=features/new/target/surefire-reports
                case " $* " in
                *" package "*) mkdir -p cli/target/stage/lib ;;
                *" test "*)
                    mkdir -p $reports
                    rclone version >"$HOME/rclone-of-tests" 2>&1
                    echo '<testsuite name="io.tamada.NewTest" time="12.5" tests="3" errors="0" skipped="1" failures="0">' >$reports/TEST-a.xml
                esac
                case " $* " in *" $FAILING "*) echo "[ERROR] a finding" && exit 1 ;; esac\
                """);
    }

    private void write(String file, String text) throws IOException {
        Path path = machine.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private void fake(String file, String commands) throws IOException {
        write(file, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(
                machine.resolve(file), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private StageRun run(String command) throws Exception {
        return run(command, "nothing");
    }

    /// @param failing `shellcheck`, `ansible-lint`, or an argument with which Maven fails.
    private StageRun run(String command, String failing) throws Exception {
        var builder =
                new ProcessBuilder("/bin/sh", "-c", command)
                        .directory(machine.resolve("check out").toFile())
                        .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(
                        Map.of(
                                "PATH",
                                machine + "/bin",
                                "HOME",
                                machine.toString(),
                                "JAVA_HOME",
                                machine + "/jdk",
                                "TAMADA_SYSTEM_ROOT",
                                machine.toString(),
                                "FAILING",
                                failing));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new StageRun(process.waitFor(), output);
    }

    private List<String> mavenCallsWith(String argument) throws IOException {
        return Files.readAllLines(machine.resolve("calls")).stream()
                .filter(call -> List.of(call.split(" ", -1)).contains(argument))
                .toList();
    }

    @Test
    void ciRunsEveryPartOnceAndItsClosingLineSaysWhatWasSkipped() throws Exception {
        StageRun ci = run(".ci/run");

        assertThat(ci.code()).as(ci.output()).isZero();
        assertThat(mavenCallsWith("-Pcompiled"))
                .satisfiesExactlyInAnyOrder(
                        modules -> assertThat(modules).contains(" " + MODULES + " "),
                        simulations -> assertThat(simulations).contains(" " + SIMULATIONS + " "));
        assertThat(mavenCallsWith("test"))
                .filteredOn(call -> !call.contains("-Pcompiled"))
                .satisfiesExactly(
                        quick -> assertThat(quick).contains("-DexcludedGroups=slow"),
                        journeys -> assertThat(journeys).contains("-Dgroups=journey"),
                        components ->
                                assertThat(components)
                                        .contains(
                                                "-Dgroups=slow|thorough",
                                                "!io/tamada/chaos/cluster/"));
        for (String once : List.of("package", "-Psbom", "train", "-Panalysis", "spotless:check")) {
            assertThat(mavenCallsWith(once)).hasSize(1);
        }
        assertThat(ci.output()).contains("The slowest test classes:\n   12 s  NewTest\n");
        assertThat(ci.closingLine().replaceAll(", \\d+ s]", ", N s]"))
                .startsWith(
                        "CI passed: [build, N s] built. [quick, N s] 2 passed, 0 failed, 1 skipped")
                .contains(
                        "[check, N s] static checks completed",
                        "Node (npm) is not installed",
                        "[components, N s] 2 passed",
                        "used iptables, because neither toxiproxy-server nor",
                        "Docker is not running");
    }

    @Test
    void theQuickTestsNeedNoPackageAndNoTraining() throws Exception {
        assertThat(run("./tamada test").code()).isZero();

        assertThat(Files.readAllLines(machine.resolve("calls")))
                .singleElement()
                .asString()
                .contains(" test ", "-Dtamada.agent=classes");
    }

    @Test
    void anOlderMavenOnlyDownloadsTheRequiredOneAndDoesSoOnce() throws Exception {
        Files.move(machine.resolve("bin/mvn"), machine.resolve("new-mvn"));
        fake(
                "bin/mvn",
                """
                case $* in *--version) echo "Apache Maven 3.9.9" && exit ;; esac
                echo old >>"$HOME/calls"
                [ "$FAILING" != download ] || exit 1
                for argument; do
                    case $argument in
                    -Dartifact=*) release=${argument#*apache-maven:} ;;
                    -DoutputDirectory=*) bin=${argument#*=}/apache-maven-${release%%:*}/bin
                    esac
                done
                mkdir -p "$bin" && cp "$HOME/new-mvn" "$bin/mvn"
                """);

        StageRun offline = run("./tamada test", "download");
        assertThat(offline.code()).isOne();
        assertThat(offline.output()).contains("could not be downloaded");
        Files.delete(machine.resolve("calls"));

        StageRun twice = run("./tamada test && ./tamada test");
        assertThat(twice.code()).as(twice.output()).isZero();
        assertThat(mavenCallsWith("old")).hasSize(1);
        assertThat(mavenCallsWith("test")).hasSize(2);
    }

    @Test
    void theDemoDoesNotWaitForTheTrainingAndALaterBuildDoesItOnce() throws Exception {
        assertThat(run("./tamada demo").code()).isZero();
        assertThat(mavenCallsWith("train")).isEmpty();

        assertThat(run("./tamada build && ./tamada build").code()).isZero();
        assertThat(mavenCallsWith("train")).hasSize(1);
        assertThat(mavenCallsWith("package")).hasSize(1);
    }

    @Test
    void theJourneysUseAToxiproxyOnThePathWithoutAnOption() throws Exception {
        fake("bin/toxiproxy-server", "");

        assertThat(run("./tamada test --journeys").closingLine())
                .startsWith("2 passed")
                .doesNotContain("iptables");
    }

    @ParameterizedTest
    @CsvSource({
        "test, quick, the tests",
        "-Dgroups=journey, journeys, the tests",
        "-Dgroups=slow|thorough, components, the tests",
        "spotless:check, check, the format check",
        "shellcheck, check, shellcheck",
        "ansible-lint, check, ansible-lint"
    })
    void aPartThatFailsEndsCiAndIsNamedInTheClosingLine(String failing, String stage, String part)
            throws Exception {
        StageRun ci = run(".ci/run", failing);

        assertThat(ci.code()).isEqualTo(1);
        assertThat(ci.closingLine()).startsWith("CI failed:");
        assertThat(ci.closingLine().substring(ci.closingLine().lastIndexOf('[')))
                .as("the last stage")
                .startsWith("[" + stage)
                .contains("FAILED: " + part);
        assertThat(mavenCallsWith("test"))
                .hasSize(
                        switch (stage) {
                            case "quick" -> 1;
                            case "journeys" -> 2;
                            case "components" -> 3;
                            default -> 5;
                        });
    }

    /// These run at the same time, in two Maven processes.
    @ParameterizedTest
    @ValueSource(strings = {MODULES, SIMULATIONS})
    void aFailureOfTheModulesOrOfTheSimulationsFailsTheComponentTests(String failing)
            throws Exception {
        StageRun components = run("./tamada test --components", failing);

        assertThat(components.code()).as(components.output()).isEqualTo(1);
        assertThat(components.output()).contains("[ERROR] a finding");
        assertThat(components.closingLine()).contains("FAILED: the tests");
        assertThat(mavenCallsWith("-Pcompiled")).hasSize(2);
    }

    /// In CI, the analysis runs concurrently with the later stages.
    @ParameterizedTest
    @ValueSource(strings = {".ci/run", ".ci/run --slow", "./tamada check"})
    void aFindingOfTheStaticAnalysisIsAFailure(String command) throws Exception {
        StageRun result = run(command, "-Panalysis");

        assertThat(result.code()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains("[ERROR] a finding");
        assertThat(result.closingLine())
                .contains("FAILED: the static analysis")
                .doesNotContain("CI passed");
    }

    @ParameterizedTest
    @CsvSource({"1.60.1-DEV, 1.73.3", "1.65.0, 1.65.0", "2.0.1, 2.0.1"})
    void theSlowStageInstallsRcloneOnceIfTheInstalledOneIsTooOld(String installed, String used)
            throws Exception {
        fake("bin/rclone", "echo rclone v" + installed);
        fake("new-rclone", "echo rclone v1.73.3");
        fake("bin/azurite-blob", "true");
        fake("bin/helm", "true");
        fake(
                "bin/micromamba",
                """
                mkdir -p "$4/bin"
                case $* in
                *postgresql=*) cp /bin/true "$4/bin/pg_upgrade" ;;
                *) mv "$HOME/new-rclone" "$4/bin/rclone" ;;
                esac
                """);

        for (int round = 0; round < 2; round++) {
            StageRun slow = run("./tamada test --slow");

            assertThat(slow.closingLine()).isEqualTo("2 passed, 0 failed, 1 skipped");
            assertThat(machine.resolve("rclone-of-tests")).hasContent("rclone v" + used);
        }
    }

    @ParameterizedTest
    @CsvSource({"NewTest", "-Dtest=NewTest", "--thorough"})
    void slowTestsAreNotExcludedWhenTheyAreAskedFor(String argument) throws Exception {
        StageRun test = run("./tamada test " + argument);

        assertThat(test.code()).as(test.output()).isZero();
        assertThat(mavenCallsWith("test")).singleElement().asString().doesNotContain("slow");
    }

    @Test
    void aModuleThatTheRootPomDoesNotListIsReported() throws Exception {
        write("check out/features/forgotten/pom.xml", "");

        StageRun build = run("./tamada build");

        assertThat(build.code()).isEqualTo(2);
        assertThat(build.output()).contains("add <module>features/forgotten</module>");
    }
}
