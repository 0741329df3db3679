package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The dashboard of a demo in Chromium; `dashboard/test/browser.ts` has the story.
@Shipped
class DashboardTest {

    @Test
    void anOperatorSeesAndSteersTheDemo() {
        String reported =
                Launched.run(
                        Launched.As.CALLER,
                        AgentProgram.launcher().resolveSibling("dashboard"),
                        Duration.ofMinutes(8),
                        List.of("sh", "-c", "./build --verify && npm run --silent browse"));
        System.out.print(reported);
        assertThat(reported).contains("the dashboard works");
    }
}
