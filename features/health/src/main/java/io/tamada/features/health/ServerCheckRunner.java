package io.tamada.features.health;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs the checks that query PostgreSQL, on a thread that exists only during a round.
final class ServerCheckRunner {

    private static final Duration INTERVAL = Duration.ofMinutes(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(20);

    /// A server that has just been started or promoted has more urgent work.
    private static final Duration START_DELAY = Duration.ofSeconds(5);

    /// For a request, no further database is checked after this time.
    private static final Duration REFRESH_DURATION = Duration.ofSeconds(3);

    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(6);

    private static final String NO_SUCH_DATABASE = "3D000";
    private static final int MAX_WAITING_REQUESTS = 100;

    /// @param facts the last successful result; null if there is none.
    /// @param failure why the last round has failed; null if it has succeeded.
    record ServerResults(
            @Nullable ServerSurvey facts,
            @Nullable Instant checkedAt,
            List<DatabaseSchedule.CheckedDatabase> databases,
            @Nullable String failure) {

        static final ServerResults NONE = new ServerResults(null, null, List.of(), null);
    }

    private final FeatureContext context;
    private final OnDemandWorker worker;
    private final ConcurrentLinkedQueue<CountDownLatch> requests = new ConcurrentLinkedQueue<>();

    private volatile ServerResults results = ServerResults.NONE;
    private volatile @Nullable Monotonic due;

    /// Identifies the run of the server that the HA loop has last seen, and its role.
    private volatile String observedRun = "";

    /// The run that `results` describes.
    private volatile String checkedRun = "";

    /// Only the worker uses the schedule.
    private final DatabaseSchedule schedule = new DatabaseSchedule();

    ServerCheckRunner(FeatureContext context) {
        this.context = context;
        this.worker = new OnDemandWorker(context.threads(), "checks", this::round);
    }

    void observe(Snapshot snapshot) {
        ServerStatus status = snapshot.postgres().status();
        if (status == null) {
            if (snapshot.postgres().isDown()) {
                observedRun = "";
            }
            return;
        }
        String run = status.postmasterStart() + status.inRecovery();
        if (!run.equals(observedRun)) {
            observedRun = run;
            due = snapshot.at().plus(START_DELAY);
        }
        if (isDue() && mayQuery()) {
            worker.wake();
        }
    }

    ServerResults results() {
        return checkedRun.equals(observedRun) ? results : ServerResults.NONE;
    }

    /// Runs a round outside the budget, and waits a limited time for it.
    void refresh() throws InterruptedException {
        if (requests.size() < MAX_WAITING_REQUESTS) {
            CountDownLatch done = new CountDownLatch(1);
            requests.add(done);
            worker.wake();
            boolean _ = done.await(REFRESH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private boolean isDue() {
        Monotonic at = due;
        return at != null && context.clock().now().isAtOrAfter(at);
    }

    /// No session is opened while the server is being started, stopped or promoted.
    private boolean mayQuery() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null
                && snapshot.postgres().status() != null
                && !(snapshot.postgres().task() instanceof ServerTask.Running);
    }

    private @Nullable Duration round() {
        List<CountDownLatch> served = List.copyOf(requests);
        requests.removeAll(served);
        try {
            boolean isScheduled = isDue();
            if (mayQuery() && (isScheduled || !served.isEmpty())) {
                check(isScheduled, !served.isEmpty());
            }
        } finally {
            served.forEach(CountDownLatch::countDown);
        }
        return null;
    }

    private void check(boolean isScheduled, boolean isRequested) {
        Monotonic start = context.clock().now();
        String run = observedRun;
        if (!run.equals(checkedRun)) {
            schedule.invalidate();
            results = ServerResults.NONE;
            checkedRun = run;
        }
        if (isScheduled) {
            due = start.plus(INTERVAL);
            schedule.beginRound();
        }
        ServerSurvey facts;
        try (SqlSession session = CheckSessions.open(context.server(), null)) {
            facts = ServerSurvey.read(session);
        } catch (SqlFailure failure) {
            ServerResults last = results;
            results =
                    new ServerResults(
                            last.facts(),
                            last.checkedAt(),
                            last.databases(),
                            String.valueOf(failure.getMessage()));
            due = start.plus(RETRY_INTERVAL);
            return;
        }
        // A standby has the same catalogs, and its sessions would conflict with recovery.
        schedule.update(facts.isPrimary() ? facts.databases() : List.of());
        Instant checkedAt = Instant.now();
        results = new ServerResults(facts, checkedAt, schedule.results(), null);
        if (isRequested) {
            for (ServerSurvey.DatabaseRow database : schedule.byUrgency(start)) {
                if (mayQuery() && context.clock().now().isBefore(start.plus(REFRESH_DURATION))) {
                    check(database);
                }
            }
        }
        for (var next = schedule.nextDue(start);
                next != null && mayQuery();
                next = schedule.nextDue(start)) {
            check(next);
            schedule.charge(next);
        }
        results = new ServerResults(facts, checkedAt, schedule.results(), null);
    }

    private void check(ServerSurvey.DatabaseRow database) {
        try {
            DatabaseSurvey facts =
                    DatabaseSurvey.read(
                            () -> CheckSessions.open(context.server(), database.name()));
            schedule.succeeded(database, facts, context.clock().now());
        } catch (SqlFailure failure) {
            if (failure.state().equals(NO_SUCH_DATABASE)) {
                schedule.forget(database);
            } else {
                schedule.failed(
                        database, String.valueOf(failure.getMessage()), context.clock().now());
            }
        }
    }
}
