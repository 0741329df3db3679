package io.tamada.features.topology.change;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Has a node created, by the provisioner or by the operator, and waits until it streams.
final class AddNodeStep implements StepAction {

    static final String JOIN_HINT = "tamada expand join-command shows how";

    /// A standby that is closer to the leader than one WAL segment has caught up.
    private static final long CAUGHT_UP_BYTES = 16L << 20;

    /// Each phase counts as more progress than any number of bytes in the phase before.
    private static final long PHASE = 1L << 60;

    private final TopologySite site;
    private final StallWatch watch;
    private final Provisioner provisioner;
    private final StepAction undo;

    AddNodeStep(TopologySite site, Provisioner provisioner, StepAction undo) {
        this.site = site;
        this.watch = new StallWatch(site.context().clock());
        this.provisioner = provisioner;
        this.undo = undo;
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return NodeTarget.of(step).canRunOn(site.context());
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        String node = NodeTarget.of(step).node();
        ClusterShape shape = site.shape(/* probesEtcd= */ false);
        Provisioner.CallState call = provisioner.state(StallWatch.keyOf(operation));
        boolean isWitness = NodeTarget.of(step).isWitness();
        boolean hasJoined = shape.has(node);
        if (hasJoined && isWitness != shape.witnesses().contains(node)) {
            return StepCheck.fail(
                    "%s has joined %s --witness. Run the join command as it is printed."
                            .formatted(node, isWitness ? "without" : "with"));
        }
        boolean isReady =
                isWitness
                        ? hasJoined && shape.view().hasAgent(new MemberName(node))
                        : isCaughtUp(shape, node);
        if (!step.executed()) {
            return StepCheck.execute("Preparing to add %s.".formatted(node));
        } else if (isReady && call != Provisioner.CallState.RUNNING) {
            new JoinTokens(site).revoke(node);
            return StepCheck.done(
                    node
                            + (isWitness
                                    ? " is running as a witness."
                                    : " is streaming from the primary."));
        } else if (Provisioner.isConfigured(site.context())
                && (call == Provisioner.CallState.FAILED
                        || (call == Provisioner.CallState.NONE && !hasJoined))) {
            return StepCheck.execute("Calling the provisioner for %s.".formatted(node));
        }
        Member member = shape.view().member(node);
        long progress;
        String message;
        if (!hasJoined) {
            progress = 0;
            message =
                    call == Provisioner.CallState.NONE
                            ? "Start the node %s on a new machine; %s.".formatted(node, JOIN_HINT)
                            : "Waiting for %s to join the cluster.".formatted(node);
        } else if (isWitness) {
            progress = PHASE;
            message =
                    isReady
                            ? "Waiting for the provisioner to exit."
                            : "Waiting for the agent of %s to register.".formatted(node);
        } else if (member != null
                && member.state() == MemberState.RUNNING
                && member.replayedLocation() != null) {
            progress = 2 * PHASE + member.replayedLocation().bytesSince(Lsn.ZERO);
            message =
                    isReady
                            ? "Waiting for the provisioner to exit."
                            : "Waiting for %s to catch up.".formatted(node);
        } else {
            PrimaryQueries.CloneProgress clone = site.primary().cloneProgress(shape.view());
            progress = PHASE + clone.copiedBytes();
            message = describe(node, member, clone);
        }
        String stall = watch.stall(operation, shape, isReady ? 2 * PHASE : progress);
        return stall == null
                ? StepCheck.waiting(message)
                : StepCheck.fail(stall + " " + message.replace("; " + JOIN_HINT, ""));
    }

    private static boolean isCaughtUp(ClusterShape shape, String node) {
        long lag = shape.lagBytes(node);
        return shape.isServing(node) && lag >= 0 && lag < CAUGHT_UP_BYTES;
    }

    /// Every change of the message is a write to etcd, so the progress is rounded to a tenth.
    static String describe(
            String node, @Nullable Member member, PrimaryQueries.CloneProgress clone) {
        if (member == null) {
            return "Waiting for the agent of %s to register.".formatted(node);
        }
        String reason = member.rejoin() == null ? "" : member.rejoin().reason();
        // The reason for a copy or a start is only the name of the source, which explains nothing.
        if (reason.matches("(from )?\\S+")) {
            reason = "";
        }
        if (clone.totalBytes() > 0 && reason.isEmpty()) {
            return "%s has copied %d%% of the data."
                    .formatted(
                            node, Math.min(10, clone.copiedBytes() * 10 / clone.totalBytes()) * 10);
        }
        return "%s is in the state '%s'%s."
                .formatted(node, member.state().text(), reason.isEmpty() ? "" : ": " + reason);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws IOException {
        if (Provisioner.isConfigured(site.context())) {
            String node = NodeTarget.of(step).node();
            provisioner.reportFailure(StallWatch.keyOf(operation));
            JoinTokens.JoinInvitation invitation =
                    new JoinTokens(site).invite(node, NodeTarget.of(step).isWitness());
            provisioner.start(
                    StallWatch.keyOf(operation),
                    Provisioner.ADD,
                    node,
                    invitation == null ? "" : invitation.command());
        }
    }

    @Override
    public StepAction undo() {
        return undo;
    }
}
