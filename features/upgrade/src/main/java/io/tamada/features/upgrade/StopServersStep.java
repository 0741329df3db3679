package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StopAllServers;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Pauses the poolers, and makes every member stop its server: first the primary, and then the
/// standbys. The target of the step is the primary, or is empty if the cluster has none.
///
/// @param needsArchive whether nothing is stopped while the primary cannot archive its WAL.
record StopServersStep(UpgradeEffects site, boolean needsArchive) {

    static final String ACTION = StopAllServers.ACTION;

    /// The keys of the operation's notes.
    static final String END = "former_end";

    private static final String TIMELINE = StopAllServers.TIMELINE;
    private static final String RUNNING = "running_members";

    static OperationStep planned(String primary) {
        return OperationStep.of(
                ACTION, primary, "Pause the poolers and stop all servers", Duration.ofMinutes(10));
    }

    StepAction action() {
        var stop =
                new StopAllServers(
                        site.cluster(), this::beforeStop, this::prepare, this::checkStopped);
        return StepDefinition.of(stop)
                .onTarget(
                        site.cluster(),
                        (operation, step) ->
                                step.target().isEmpty()
                                        ? stop.check(operation, step)
                                        : StepCheck.fail(step.target() + " is down."));
    }

    private static boolean hasPrimary(DurableOperation operation) {
        return !Objects.requireNonNull(operation.currentStep()).target().isEmpty();
    }

    /// Returns why the data may have changed since the servers were stopped, or null.
    static @Nullable String whyDisturbed(DurableOperation operation, ClusterView view) {
        if (!StopAllServers.holdsBarrier(operation, view)) {
            return StopAllServers.BARRIER_LOST;
        }
        return String.valueOf(view.claimedTimeline()).equals(operation.notes().get(TIMELINE))
                ? null
                : "A server has been promoted since the servers were stopped.";
    }

    private StepCheck checkStopped(DurableOperation operation, ClusterView view) {
        if (!hasPrimary(operation)) {
            return StopAllServers.allStopped(view.runningServers().isEmpty());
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

    private StepCheck beforeStop(DurableOperation operation, ClusterView view) {
        if (hasPrimary(operation) && !site.isPrimaryLeader()) {
            return site.unconfirmedPrimary(view);
        }
        String obstacle = UpgradeRules.obstacle(view);
        return obstacle != null
                ? StepCheck.fail(obstacle)
                : StopAllServers.STOP.noting(
                        Map.of(
                                TIMELINE,
                                newestTimeline(view).toString(),
                                RUNNING,
                                String.join(
                                        "\n",
                                        view.memberNames(
                                                member -> member.state() == MemberState.RUNNING))));
    }

    /// Returns the members whose servers the step has stopped.
    static List<String> stoppedMembers(DurableOperation operation) {
        return operation.notes().getOrDefault(RUNNING, "").lines().toList();
    }

    private static Timeline newestTimeline(ClusterView view) {
        return Objects.requireNonNullElse(view.claimedTimeline(), view.history().current());
    }

    private void prepare(DurableOperation operation)
            throws IOException, SqlFailure, InterruptedException {
        ClusterView before = site.cluster().view();
        if (before.claimedTimeline() == null) {
            ClusterAccess.require(
                    site.cluster().barrier().claimTimeline(before, newestTimeline(before)));
        }
        if (hasPrimary(operation) || site.isPrimaryLeader()) {
            if (needsArchive) {
                site.awaitArchiver();
            }
            site.pauseClients();
        }
    }
}
