package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class InstalledFeaturesTest {

    private record EmptyProvider(String name) implements FeatureProvider {
        @Override
        public Feature create(FeatureContext context) {
            return new Feature() {};
        }
    }

    @Test
    void providersThatThrowOrHangAreOmittedAndTheOthersAreSorted() {
        Semaphore blocked = new Semaphore(0);
        List<Supplier<FeatureProvider>> providers =
                List.of(
                        () -> new EmptyProvider("b"),
                        () -> {
                            throw new NoClassDefFoundError("expected by the test");
                        },
                        () -> {
                            blocked.acquireUninterruptibly();
                            return new EmptyProvider("hung");
                        },
                        () -> new EmptyProvider("a"));

        assertThat(InstalledFeatures.load(providers, Duration.ofSeconds(1)))
                .extracting(InstalledFeatures.Declaration::name)
                .containsExactly("a", "b");
        blocked.release();
    }

    @Test
    void aProviderThatIsOnlySlowIsLoaded() {
        Duration timeout = Duration.ofMillis(500);
        long endNanos = System.nanoTime() + timeout.multipliedBy(2).toNanos();
        Supplier<FeatureProvider> slow =
                () -> {
                    while (System.nanoTime() - endNanos < 0) {
                        Thread.onSpinWait();
                    }
                    return new EmptyProvider("slow");
                };

        assertThat(InstalledFeatures.load(List.of(slow), timeout)).hasSize(1);
    }
}
