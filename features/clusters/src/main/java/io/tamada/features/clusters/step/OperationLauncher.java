package io.tamada.features.clusters.step;

import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepMove;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs commands that start an operation in another cluster of this machine.
public record OperationLauncher(HostMachine host, NodeAccess node) {

    /// What a rolling restart and a rotation claim.
    public static final ResourceClaims CLAIMS = ResourceClaims.replacing(ClusterResource.SERVERS);

    /// Runs a command. An earlier runner of the step may have left an operation, which has to
    /// finish first.
    public StepMove run(String message, List<String> arguments) throws IOException {
        if (isBusy()) {
            return StepMove.waiting(message);
        }
        return StepMove.execute(
                message,
                () -> host.run(host.requireConfig(node.agent().scope()), arguments, Map.of()));
    }

    private boolean isBusy() throws IOException {
        return node.conflict(CLAIMS) != null;
    }

    public StepMove restartWhere(String isOutdated, String result) throws IOException {
        return restartWhere(isOutdated, result, /* keepsLeader= */ false);
    }

    /// Restarts the servers on which a query finds a row, one at a time.
    ///
    /// @param result the message when no such server is left.
    /// @param keepsLeader whether the leader is restarted last, without a switchover.
    public StepMove restartWhere(String isOutdated, String result, boolean keepsLeader)
            throws IOException {
        String message = "Restarting the servers of %s.".formatted(node.agent().scope());
        if (isBusy()) {
            return StepMove.waiting(message);
        }
        List<String> members = new ArrayList<>();
        String leader = null;
        for (ClusterMember member : node.members()) {
            if (!node.finds(member, isOutdated)) {
                continue;
            }
            if (keepsLeader && member.role().equals("leader")) {
                leader = member.name();
            } else {
                members.addAll(List.of("--member", member.name()));
            }
        }
        if (members.isEmpty()) {
            return leader == null
                    ? StepMove.done(result)
                    : run(
                            message,
                            List.of("restart", "--force", "--", node.agent().scope(), leader));
        }
        members.addAll(0, List.of("restart", "--rolling", "--force"));
        return run(message, members);
    }
}
