package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.PlannedStopHook;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Pauses the poolers, and makes every member stop its server: first the primary, and then the
/// standbys. The target of the step is the primary, or is empty if the cluster has none.
final class StopServersStep {

    static final String ACTION = "stop-servers";

    /// The keys of the operation's notes.
    static final String END = "former_end";

    private static final String TIMELINE = "claimed_timeline";

    private final UpgradeSite site;

    StopServersStep(UpgradeSite site) {
        this.site = site;
    }

    static OperationStep planned(String primary) {
        return OperationStep.of(
                ACTION, primary, "Pause the poolers and stop all servers", Duration.ofMinutes(10));
    }

    StepAction action() {
        UpgradeStep release =
                UpgradeStep.anywhere(
                        (operation, _) ->
                                holdsBarrier(operation, site.view())
                                        ? StepCheck.execute("Letting the servers start again.")
                                        : StepCheck.done("The members start their servers again."),
                        this::release);
        return UpgradeStep.onTarget(
                        site, this::checkOnPrimary, this::stop, this::checkWithoutPrimary)
                .undoneBy(release);
    }

    private static boolean holdsBarrier(DurableOperation operation, ClusterView view) {
        return operation.id().equals(view.restore().stoppedBy());
    }

    /// Returns why the data may have changed since the servers were stopped, or null.
    static @Nullable String whyDisturbed(DurableOperation operation, ClusterView view) {
        if (!holdsBarrier(operation, view)) {
            return "The key tamada/restore in etcd was changed by somebody else.";
        }
        return String.valueOf(view.claimedTimeline()).equals(operation.notes().get(TIMELINE))
                ? null
                : "A server has been promoted since the servers were stopped.";
    }

    private StepCheck checkOnPrimary(DurableOperation operation, OperationStep step)
            throws IOException {
        ClusterView view = site.view();
        if (!holdsBarrier(operation, view)) {
            return site.isPrimaryLeader()
                    ? whenPossible(view)
                    : StepCheck.fail(site.name() + " is no longer the primary.");
        }
        ControlData control = site.stoppedControl();
        if (control == null) {
            return StepCheck.waiting("Waiting for the primary to stop.");
        }
        return control.state() == ControlState.SHUT_DOWN
                ? StepCheck.done("The primary has stopped at %s.".formatted(control.checkpoint()))
                        .noting(Map.of(END, control.checkpoint().toString()))
                : StepCheck.fail("The primary was not shut down cleanly.");
    }

    private StepCheck checkWithoutPrimary(DurableOperation operation, OperationStep step)
            throws IOException {
        ClusterView view = site.view();
        if (!step.target().isEmpty()) {
            return StepCheck.fail(step.target() + " is down.");
        } else if (!holdsBarrier(operation, view)) {
            return whenPossible(view);
        }
        return view.runningServers().isEmpty()
                ? StepCheck.done("All servers have stopped.")
                : StepCheck.waiting("Waiting for the servers to stop.");
    }

    private static StepCheck whenPossible(ClusterView view) {
        String obstacle = UpgradeRules.obstacle(view);
        return obstacle != null
                ? StepCheck.fail(obstacle)
                : StepCheck.execute("Stopping the primary, and then the standbys.")
                        .noting(Map.of(TIMELINE, newestTimeline(view).toString()));
    }

    private static Timeline newestTimeline(ClusterView view) {
        return Objects.requireNonNullElse(view.claimedTimeline(), view.history().current());
    }

    private void stop(DurableOperation operation)
            throws IOException, SqlFailure, InterruptedException {
        ClusterView before = site.view();
        if (before.claimedTimeline() == null) {
            UpgradeSite.require(site.barrier().claimTimeline(before, newestTimeline(before)));
        }
        if (site.isPrimaryLeader()) {
            try (SqlSession session = site.connect()) {
                // The shutdown checkpoint then has little to write while the clients wait.
                session.execute("CHECKPOINT");
            }
            pausePoolers();
        }
        // The write depends on this view. If the view is unsuitable, the next check says why.
        ClusterView view = site.view();
        if (newestTimeline(view).toString().equals(operation.notes().get(TIMELINE))
                && UpgradeRules.obstacle(view) == null) {
            UpgradeSite.require(site.barrier().stopServers(view, operation.id()));
        }
    }

    private void pausePoolers() throws IOException, InterruptedException {
        FeatureContext context = site.context();
        Snapshot snapshot = Objects.requireNonNull(context.snapshot());
        PlannedStopHook poolers = context.features().find(PlannedStopHook.class);
        if (poolers == null || !snapshot.config().pooling().pauses()) {
            return;
        }
        BlockingQueue<Optional<String>> answers = new LinkedBlockingQueue<>();
        var stop =
                new PlannedStopHook.PlannedStop(
                        context.clock().now(),
                        /* abortTransactions= */ false,
                        snapshot,
                        refusal -> answers.add(Optional.ofNullable(refusal)));
        var _ =
                context.threads()
                        .start(
                                "pause-poolers",
                                () -> {
                                    try {
                                        poolers.beforeStop(stop);
                                    } finally {
                                        answers.add(Optional.empty());
                                    }
                                });
        Optional<String> refusal = answers.take();
        if (refusal.isPresent()) {
            throw new IOException(
                    "The poolers were not paused, because %s.".formatted(refusal.get()));
        }
    }

    private void release(DurableOperation operation) throws IOException {
        ClusterView view = site.view();
        if (holdsBarrier(operation, view)) {
            UpgradeSite.require(site.barrier().releaseServers(view));
        }
    }
}
