package io.tamada.chaos.cluster;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.PlannedStopHook;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Features that throw and that block. [FaultyFeatureTest] packs these classes into a jar, which it
/// adds to the class path of its agents.
public final class FaultyFeatures {

    private FaultyFeatures() {}

    /// The jar is loaded as a Java agent, because that appends it to the launcher's class path.
    public static void premain(String arguments) {}

    private static int blockForever() {
        new Semaphore(0).acquireUninterruptibly();
        return 0;
    }

    /// Throws on the feature's thread, on a supervised thread, on a plain thread and in a query.
    public static final class ThrowingFeature implements FeatureProvider, Feature {

        @Override
        public String name() {
            return "throwing";
        }

        @Override
        public Feature create(FeatureContext context) {
            context.threads().repeat("timer", Duration.ofMillis(100), ThrowingFeature::fail);
            Thread.ofPlatform().name("plain").daemon().start(ThrowingFeature::fail);
            return this;
        }

        private static void fail() {
            throw new AssertionError("a bug in the feature");
        }

        @Override
        public void observe(Snapshot snapshot) {
            fail();
        }

        @Override
        public void check(Diagnosis diagnosis) {
            fail();
        }
    }

    /// Blocks on the feature's thread, in its status, in a gauge and before a planned stop.
    public static final class BlockingFeature implements FeatureProvider, Feature, PlannedStopHook {

        private boolean hasObserved;

        @Override
        public String name() {
            return "blocking";
        }

        @Override
        public Feature create(FeatureContext context) {
            return this;
        }

        /// The metrics are bound after the first snapshot.
        @Override
        public void observe(Snapshot snapshot) {
            if (hasObserved) {
                blockForever();
            }
            hasObserved = true;
        }

        @Override
        public void bindMetrics(MeterRegistry registry) {
            Gauge.builder("blocking.gauge", FaultyFeatures::blockForever).register(registry);
        }

        @Override
        public Object status() {
            return blockForever();
        }

        @Override
        public void beforeStop(PlannedStop stop) {
            blockForever();
        }

        @Override
        public String describeStop(Member stopped, Duration timeout) {
            return "";
        }
    }

    /// Never returns from the construction of its feature.
    public static final class StuckFeature implements FeatureProvider {

        @Override
        public String name() {
            return "stuck";
        }

        @Override
        public Feature create(FeatureContext context) {
            blockForever();
            throw new AssertionError("unreachable");
        }
    }
}
