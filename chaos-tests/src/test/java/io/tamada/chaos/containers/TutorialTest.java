package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.containers.TutorialPage.TutorialStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the commands of the tutorial on three bare machines, and compares their output with the
/// page. [TutorialPage] describes the format.
@Shipped
@Thorough
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TutorialTest {

    private static final Path PAGE =
            AgentProgram.launcher().resolveSibling("docs/getting-started/tutorial.md");
    private static final Pattern SECRET = Pattern.compile("TAMADA_SECRET=(\\w+)");
    private static final Pattern EXAMPLE_ADDRESS = Pattern.compile("192\\.0\\.2\\.1([123])\\b");

    /// The reader repeats these commands until the cluster has reached the state on the page.
    private static final Pattern REPEATABLE =
            Pattern.compile("tamada (list|doctor|why)\\b.*|psql .*SELECT.*");

    private static final Duration STATE_TIMEOUT = Duration.ofSeconds(90);

    @RegisterExtension final Machines machines = new Machines();

    private final Map<String, String> actualSecrets = new HashMap<>();
    private List<BareMachine> all = List.of();

    @Test
    void everyCommandPrintsWhatThePageShows() throws IOException {
        List<TutorialStep> steps = TutorialPage.steps(Files.readString(PAGE));
        assertThat(steps).contains(new TutorialStep.Power("db1", false));
        // With this package, Debian starts the services that it installs, as on a real machine.
        all = machines.boot(3, "systemd-sysv");
        Path deb = BareMachine.shipped("tamada_*.deb");
        all.forEach(machine -> machine.copy(deb, "/root/" + deb.getFileName()));
        String[] addresses = all.stream().map(BareMachine::address).toArray(String[]::new);

        for (TutorialStep step : steps) {
            switch (step) {
                case TutorialStep.Power(String name, boolean on) when on -> machine(name).powerOn();
                case TutorialStep.Power(String name, _) -> machine(name).powerOff();
                case TutorialStep.Command(String name, String line, List<String> output) -> {
                    String actualLine =
                            EXAMPLE_ADDRESS
                                    .matcher(withActualSecret(line))
                                    .replaceAll(found -> addresses[index(found.group(1))]);
                    if (name.equals(TutorialPage.ALL_MACHINES)) {
                        all.parallelStream().forEach(machine -> run(machine, actualLine, output));
                    } else {
                        run(machine(name), actualLine, output);
                    }
                }
            }
        }
    }

    private BareMachine machine(String name) {
        return all.get(index(name.substring("db".length())));
    }

    private static int index(String number) {
        return Integer.parseInt(number) - 1;
    }

    private void run(BareMachine machine, String line, List<String> shown) {
        String command = "cd; . ./.profile; export DEBIAN_FRONTEND=noninteractive; " + line;
        if (REPEATABLE.matcher(line).matches()) {
            var output = new AtomicReference<>("");
            Duration _ =
                    Await.until(
                            "the output of " + line,
                            STATE_TIMEOUT,
                            () -> {
                                output.set(machine.peek(command));
                                return TutorialPage.matches(shown, String.valueOf(output.get()));
                            },
                            output::get);
            return;
        }
        String output = withExampleSecret(machine.run(command), String.join("\n", shown));
        assertThat(TutorialPage.matches(shown, output))
                .as("%s printed:%n%s%nThe page shows:%n%s", line, output, String.join("\n", shown))
                .isTrue();
    }

    /// Remembers the secret that `tamada setup` has printed, because the reader copies it too.
    private String withExampleSecret(String output, String shown) {
        Matcher actual = SECRET.matcher(output);
        Matcher example = SECRET.matcher(shown);
        if (!actual.find() || !example.find()) {
            return output;
        }
        actualSecrets.put(example.group(), actual.group());
        return output.replace(actual.group(), example.group());
    }

    private String withActualSecret(String line) {
        return SECRET.matcher(line)
                .replaceAll(found -> actualSecrets.getOrDefault(found.group(), found.group()));
    }
}
