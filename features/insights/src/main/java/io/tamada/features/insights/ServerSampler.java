package io.tamada.features.insights;

import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the values that need a query to the [MetricSeries]. Its thread and its connection exist
/// only from a request until an hour after the last one.
///
/// The status query of the HA loop does not collect these values, because reading the cumulative
/// statistics can block for seconds before PostgreSQL 15.
final class ServerSampler {

    private static final Logger LOG = LoggerFactory.getLogger(ServerSampler.class);

    private static final Duration FIRST_SAMPLE_TIMEOUT = Duration.ofSeconds(2);

    /// A rate needs two samples, so the second one follows sooner than the others.
    private static final Duration FIRST_INTERVAL = Duration.ofSeconds(2);

    private static final Duration MIN_SIZE_INTERVAL = Duration.ofMinutes(1);

    /// Measuring the size examines every file. The pause is this many times as long as that takes.
    private static final int SIZE_PAUSE_FACTOR = 200;

    private static final String COUNTERS =
            """
            SELECT (SELECT sum(xact_commit + xact_rollback) FROM pg_stat_database),
                   (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'),
                   current_setting('max_connections')\
            """;

    private static final String SIZE = "SELECT sum(pg_database_size(oid)) FROM pg_database";

    private final FeatureContext context;
    private final MetricSeries series;

    /// Null while no thread is sampling.
    private @Nullable Monotonic runsUntil;

    private volatile boolean failed;

    // Only the sampling thread uses the following fields.
    private @Nullable Long sizeBytes;
    private @Nullable Monotonic sizeDue;

    ServerSampler(FeatureContext context, MetricSeries series) {
        this.context = context;
        this.series = series;
    }

    synchronized boolean isRunning() {
        return runsUntil != null;
    }

    boolean hasFailed() {
        return failed;
    }

    /// Extends the sampling. If it has to be started, this waits briefly for the first sample.
    void keepRunning() {
        CountDownLatch sampled = new CountDownLatch(1);
        synchronized (this) {
            boolean wasRunning = isRunning();
            runsUntil = context.clock().now().plus(MetricSeries.RETENTION);
            if (wasRunning) {
                return;
            }
            context.threads().start("metrics", () -> run(sampled));
        }
        try {
            boolean _ = sampled.await(FIRST_SAMPLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isWanted() {
        return runsUntil != null && context.clock().now().isBefore(runsUntil);
    }

    private void run(CountDownLatch sampled) throws InterruptedException {
        try {
            while (isWanted()) {
                try (SqlSession session = InspectionSessions.open(context.server())) {
                    for (Duration pause = FIRST_INTERVAL;
                            isWanted();
                            pause = MetricSeries.INTERVAL) {
                        sample(session);
                        sampled.countDown();
                        Thread.sleep(pause);
                    }
                } catch (SqlFailure failure) {
                    LOG.debug("cannot sample the server's statistics: {}", failure.getMessage());
                    failed = true;
                    series.add(context.clock().now(), context.snapshot(), null);
                    sampled.countDown();
                    Thread.sleep(MetricSeries.INTERVAL);
                }
            }
        } finally {
            synchronized (this) {
                runsUntil = null;
            }
        }
    }

    private void sample(SqlSession session) throws SqlFailure {
        measureSizeIfDue(session);
        SqlRow row = session.row(COUNTERS);
        failed = false;
        series.add(
                context.clock().now(),
                context.snapshot(),
                new ServerCounters(row.number(1), row.number(2), row.number(3), sizeBytes));
    }

    private void measureSizeIfDue(SqlSession session) {
        Monotonic start = context.clock().now();
        if (sizeDue != null && start.isBefore(sizeDue)) {
            return;
        }
        try {
            sizeBytes = session.row(SIZE).number(1);
        } catch (SqlFailure failure) {
            LOG.debug("cannot measure the size of the databases: {}", failure.getMessage());
            sizeBytes = null;
        }
        Duration taken = start.until(context.clock().now());
        sizeDue = start.plus(MIN_SIZE_INTERVAL).plus(taken.multipliedBy(SIZE_PAUSE_FACTOR));
    }
}
