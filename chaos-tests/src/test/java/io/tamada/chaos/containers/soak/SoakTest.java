package io.tamada.chaos.containers.soak;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.containers.BareMachine;
import io.tamada.chaos.containers.Shipped;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Operates a cluster of packaged nodes for hours. `docs/internals/testing.md` lists the options.
@Shipped
@Thorough
@Timeout(value = 1, unit = TimeUnit.DAYS)
class SoakTest {

    @Test
    void aClusterSurvivesItsOperatorAndItsMachines() throws IOException {
        int seed = Integer.getInteger("tamada.soak.seed", 1);
        Path current = BareMachine.shipped("tamada_*.deb");
        String earlier = System.getProperty("tamada.earlier");
        Path versions =
                Path.of(Objects.requireNonNull(System.getenv("TAMADA_TEST_POSTGRES_VERSIONS")));
        Path logs = Files.createDirectories(Path.of("target/soak").toAbsolutePath());
        var log = new SoakLog(Files.createTempDirectory(logs, "seed-%d-".formatted(seed)));
        log.announce("The logs are in " + log.directory());

        try (var lab =
                new SoakLab(
                        Math.floorMod(seed, 100),
                        earlier == null ? current : Path.of(earlier),
                        versions.resolve(Integer.toString(SoakLab.FIRST_MAJOR)).toRealPath(),
                        log)) {
            try {
                var run = new SoakRun(lab, seed);
                run.begin(current, earlier != null);
                for (String step : System.getProperty("tamada.soak.steps", "").split(",", -1)) {
                    if (!step.isEmpty()) {
                        run.run(SoakRun.SoakStep.valueOf(step));
                    }
                }
                run.runFor(Duration.ofMinutes(Long.getLong("tamada.soak.minutes", 120)));
            } finally {
                lab.saveLogs();
            }
        }
    }
}
