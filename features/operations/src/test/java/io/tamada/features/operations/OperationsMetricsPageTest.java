package io.tamada.features.operations;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MetricsPage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

/// Checks the section of the [MetricsPage] that describes durable operations.
class OperationsMetricsPageTest {

    private final OperationsFeature feature = new OperationsFeature(unusedContext());

    @Test
    void theSectionIsUpToDate() throws IOException {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        feature.bindMetrics(registry);

        MetricsPage.check("features/operations", registry.scrape());
    }

    /// A feature that has not been started needs nothing from the agent.
    private static FeatureContext unusedContext() {
        return (FeatureContext)
                Proxy.newProxyInstance(
                        FeatureContext.class.getClassLoader(),
                        new Class<?>[] {FeatureContext.class},
                        (_, method, _) -> {
                            throw new UnsupportedOperationException(method.getName());
                        });
    }
}
