package io.tamada.features.operations.model;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.ClusterAccess;
import io.tamada.rest.api.UnavailableException;
import java.util.Objects;

/// The step that makes every member stop its server: first the primary, and then the standbys. The
/// key `tamada/restore` in etcd keeps them stopped until a later step, or the undo action, releases
/// it.
///
/// @param before asks for the execution if the servers may be stopped now. If it notes [#TIMELINE],
///     that must not change until they are.
/// @param preparation runs while the servers are still up. It leaves a claimed timeline.
/// @param stopped completes the step when the servers have stopped.
public record StopAllServers(
        ClusterAccess cluster,
        BarrierCheck before,
        StepDefinition.StepWork preparation,
        BarrierCheck stopped)
        implements StepAction {
    public static final String ACTION = "stop-servers";
    public static final String TIMELINE = "claimed_timeline";
    public static final String BARRIER_LOST =
            "The key tamada/restore in etcd was changed by somebody else.";
    public static final StepCheck STOP =
            StepCheck.execute("Stopping the primary, and then the standbys.");

    /// Decides from a view that was just read from etcd.
    public interface BarrierCheck {
        StepCheck of(DurableOperation operation, ClusterView view);
    }

    public static boolean holdsBarrier(DurableOperation operation, ClusterView view) {
        return operation.id().equals(view.restore().stoppedBy());
    }

    public static StepCheck allStopped(boolean haveStopped) {
        return haveStopped
                ? StepCheck.done("All servers have stopped.")
                : StepCheck.waiting("Waiting for the servers to stop.");
    }

    /// Lets the members start their servers, and returns whether this operation had stopped them.
    public static boolean release(ClusterAccess cluster, String operation)
            throws UnavailableException {
        ClusterView view = cluster.view();
        if (!operation.equals(view.restore().stoppedBy())) {
            return false;
        }
        ClusterAccess.require(cluster.barrier().releaseServers(view));
        return true;
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        ClusterView view = cluster.view();
        return (holdsBarrier(operation, view) ? stopped : before).of(operation, view);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws Exception {
        preparation.on(operation);
        // The write depends on this view. If the view is unsuitable, the next check says why.
        ClusterView view = cluster.view();
        StepCheck now = before.of(operation, view);
        if (now.finding() == StepCheck.StepFinding.EXECUTE
                && Objects.equals(now.notes().get(TIMELINE), operation.notes().get(TIMELINE))) {
            ClusterAccess.require(cluster.barrier().stopServers(view, operation.id()));
        }
    }

    @Override
    public StepAction undo() {
        return StepDefinition.of(
                (operation, _) ->
                        holdsBarrier(operation, cluster.view())
                                ? StepCheck.execute("Letting the servers start again.")
                                : StepCheck.done("The members start their servers again."),
                operation -> {
                    boolean _ = release(cluster, operation.id());
                });
    }
}
