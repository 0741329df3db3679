package io.tamada.agent.feature;

import io.tamada.agent.feature.FeatureMailbox.ActionDelivery;
import io.tamada.agent.feature.FeatureMailbox.CloseDelivery;
import io.tamada.agent.feature.FeatureMailbox.Delivery;
import io.tamada.agent.feature.FeatureMailbox.EventDelivery;
import io.tamada.agent.feature.FeatureMailbox.SnapshotDelivery;
import io.tamada.agent.feature.FeatureMailbox.StartDelivery;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.FeatureThreads.BackgroundTask;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.status.FeatureReport.FeatureState;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The life cycle of one feature. The feature's thread constructs the feature, and then passes the
/// contents of its mailbox to it until the feature is closed.
final class HostedFeature {

    private static final String QUEUE = "queue";

    private final Supplier<FeatureProvider> provider;
    private final FeatureTimeouts timeouts;
    private final FeatureSupervisor supervisor;
    private final FeatureMailbox mailbox = new FeatureMailbox();
    private final HostedContext context;
    private final FeatureQueries queries;
    private final Thread thread;
    private volatile @Nullable Feature feature;
    private volatile FeatureState state = FeatureState.STARTING;
    private volatile Duration observationInterval = Duration.ZERO;
    private volatile boolean handlesEvents = true;
    private @Nullable Monotonic offeredAt;
    private boolean observes;
    private boolean hasObserved;
    private boolean startWasCalled;

    /// @param label names the feature until its provider has been instantiated.
    HostedFeature(
            String label,
            Supplier<FeatureProvider> provider,
            AgentServices agent,
            RunningFeatures others,
            FeatureTimeouts timeouts) {
        this.provider = provider;
        this.timeouts = timeouts;
        this.supervisor = new FeatureSupervisor(label, agent.clock());
        this.context = new HostedContext(agent, supervisor, others, this::post);
        this.queries = new FeatureQueries(supervisor, agent.settings(), timeouts);
        this.thread = supervisor.newThread("feature", this::run);
    }

    void launch() {
        thread.start();
    }

    FeatureSupervisor supervisor() {
        return supervisor;
    }

    HostedContext context() {
        return context;
    }

    FeatureQueries queries() {
        return queries;
    }

    FeatureState state() {
        return state;
    }

    /// Returns the feature if it has been started and is not closed.
    @Nullable Feature running() {
        return state == FeatureState.RUNNING ? feature : null;
    }

    /// Delivers the snapshot if the feature needs it. Only the HA loop calls this method.
    void offer(Snapshot snapshot, boolean isSteady) {
        if (!isSteady
                || offeredAt == null
                || snapshot.at().isAtOrAfter(offeredAt.plus(observationInterval))) {
            offeredAt = snapshot.at();
            post(new SnapshotDelivery(snapshot));
        }
    }

    void offer(AgentEvent event) {
        if (handlesEvents) {
            post(new EventDelivery(event));
        }
    }

    /// Never blocks.
    void post(Delivery delivery) {
        if (!mailbox.add(delivery)) {
            supervisor.problem(QUEUE, "was full, and a snapshot or an event was dropped");
        }
    }

    /// Waits for the feature's thread to process its [CloseDelivery], and then interrupts all
    /// tasks.
    ///
    /// @param remaining the part of `timeout` that is left.
    void awaitClose(Duration remaining, Duration timeout) throws InterruptedException {
        try {
            if (!thread.join(remaining)) {
                supervisor.problem(
                        "shutdown", "did not finish within %d ms".formatted(timeout.toMillis()));
            }
        } finally {
            state = FeatureState.CLOSED;
            supervisor.close();
            thread.interrupt();
        }
    }

    private void run() {
        if (!call("create", this::create)) {
            state = FeatureState.FAILED;
        }
        Delivery delivery;
        do {
            delivery = mailbox.take();
            Feature created = feature;
            if (created != null) {
                deliver(created, delivery);
                updateObservationInterval(created);
            }
            if (mailbox.isEmpty()) {
                supervisor.resolve(QUEUE);
            }
        } while (!(delivery instanceof CloseDelivery));
    }

    private void updateObservationInterval(Feature target) {
        if (state == FeatureState.RUNNING && hasObserved) {
            call(
                    "observationInterval",
                    () ->
                            observationInterval =
                                    observes
                                            ? Objects.requireNonNull(target.observationInterval())
                                            : Feature.UNTIL_CHANGE);
        }
    }

    private void create() throws NoSuchMethodException {
        FeatureProvider declared = provider.get();
        supervisor.rename(Objects.requireNonNull(declared.name()));
        thread.setName("feature-" + supervisor.name());
        // A provider whose settings cannot be loaded was left out of the schema, and fails here.
        var _ = declared.settings();
        Feature created = declared.create(context);
        if (!created.observesEverySnapshot()) {
            mailbox.keepLatestSnapshotOnly();
        }
        observes = !created.getClass().getMethod("observe", Snapshot.class).isDefault();
        handlesEvents = !created.getClass().getMethod("handle", AgentEvent.class).isDefault();
        feature = created;
    }

    private void deliver(Feature target, Delivery delivery) {
        if (state == FeatureState.RUNNING) {
            context.dueEtcdActions().forEach(due -> call(due.activity(), due.action()::run));
        }
        switch (delivery) {
            case StartDelivery() -> {
                startWasCalled = true;
                state = call("start", target::start) ? FeatureState.RUNNING : FeatureState.FAILED;
            }
            case CloseDelivery(var reason) -> {
                if (startWasCalled) {
                    call("close", () -> target.close(reason));
                }
            }
            case Delivery _ when state != FeatureState.RUNNING -> {}
            case SnapshotDelivery(var snapshot) -> {
                call("observe", () -> target.observe(snapshot));
                if (!hasObserved) {
                    hasObserved = true;
                    queries.bindMetrics(target);
                }
            }
            case EventDelivery(var event) -> call("handle", () -> target.handle(event));
            case ActionDelivery(var activity, var action) -> call(activity, action::run);
        }
    }

    private boolean call(String activity, BackgroundTask callback) {
        boolean succeeded = supervisor.call(activity, timeouts.callback(), callback);
        // A callback that leaves the interrupt flag set must not make the next one fail.
        var _ = Thread.interrupted();
        return succeeded;
    }
}
