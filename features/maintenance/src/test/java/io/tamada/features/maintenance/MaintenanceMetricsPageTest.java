package io.tamada.features.maintenance;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.MetricsPage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the section of the [MetricsPage] that describes replaced binaries.
class MaintenanceMetricsPageTest {

    @Test
    void theSectionIsUpToDate(@TempDir Path directory) throws IOException {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var settings = AgentFixtures.settings(AgentFixtures.SETTINGS, directory);
        new MaintenanceFeature(new FakeContext(new FakeCluster(), settings, new ClusterScene()))
                .bindMetrics(registry);

        MetricsPage.check("features/maintenance", registry.scrape());
    }
}
