package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Uses the dashboard of a demo cluster in Chromium. The steps are in `dashboard/test/browser.ts`.
/// `tabs.ts`, `backups.ts` and `databases.ts` next to it check the tabs against a mock agent.
/// To renew the screenshots of the manual, run:
///
///     ./tamada test --shipped DashboardTest -Dtamada.screenshots.write=true
@Shipped
class DashboardTest {

    private static final List<String> SCREENSHOTS =
            List.of(
                    "dashboard.png",
                    "dashboard-audit.png",
                    "dashboard-backups.png",
                    "dashboard-failover.png",
                    "dashboard-metrics.png",
                    "dashboard-scale.png");

    @Test
    void anOperatorMonitorsAndControlsTheDemo() throws IOException {
        Path dashboard = AgentProgram.launcher().resolveSibling("dashboard");
        Path captured = dashboard.resolve("target/manual");
        for (String name : SCREENSHOTS) {
            Files.deleteIfExists(captured.resolve(name));
        }

        String reported =
                Launched.run(
                        Launched.As.CALLER,
                        dashboard,
                        Duration.ofMinutes(8),
                        List.of("sh", "-c", "./build --verify && npm run --silent browse"));
        System.out.print(reported);

        assertThat(reported)
                .contains(
                        "all tabs work",
                        "the Backups view works",
                        "the Databases view works",
                        "the dashboard works");
        SCREENSHOTS.forEach(name -> assertThat(captured.resolve(name)).isNotEmptyFile());
        if (Boolean.getBoolean("tamada.screenshots.write")) {
            Path images = Files.createDirectories(dashboard.resolveSibling("docs/images"));
            for (String name : SCREENSHOTS) {
                Files.copy(
                        captured.resolve(name),
                        images.resolve(name),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
