package io.tamada.features.topology.change;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes a node from the cluster, as `tamada node remove` does. It never removes the leader.
///
/// The step runs past a point of no return or during a rollback, where a failure would be repeated
/// forever. If it cannot succeed, it is therefore skipped with advice for the operator.
public final class LeaveStep implements StepAction {

    public static final String PATH = NodeReport.PATH + "/leave";

    /// After this many refusals, a node is evicted. Its disk may be too full to note the request.
    private static final int ATTEMPTS = 2;

    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(20);

    private final TopologySite site;
    private final StallWatch watch;
    private String askedStep = "";
    private @Nullable Monotonic askedAt;

    LeaveStep(TopologySite site) {
        this.site = site;
        this.watch = new StallWatch(site.context().clock());
    }

    @Override
    public synchronized StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        String node = NodeTarget.of(step).node();
        ClusterShape shape = site.shape(/* probesEtcd= */ true);
        String leader = shape.leader();
        if (node.equals(leader)) {
            return StepCheck.skip(
                    "%s has become the leader, and stays in the cluster.".formatted(node));
        }
        boolean isGone = shape.view().member(node) == null && recordsOf(node, shape).isEmpty();
        if (isGone && shape.view().hasLeft(node)) {
            return StepCheck.done(node + " has left the cluster.");
        }
        String obstacle = obstacle(operation, node, shape, isGone);
        String stall = watch.stall(operation, shape, 0);
        if (stall != null) {
            return StepCheck.skip(
                    "%s could not be removed. %s Stop it, and run tamada node remove %1$s."
                            .formatted(node, stall));
        }
        return obstacle == null
                ? StepCheck.execute("Removing %s.".formatted(node))
                : StepCheck.waiting(obstacle);
    }

    private @Nullable String obstacle(
            DurableOperation operation, String node, ClusterShape shape, boolean isGone) {
        String leader = shape.leader();
        if (leader == null || !shape.isServing(leader)) {
            return "Waiting for a running primary, because %s may have the most recent data."
                    .formatted(node);
        }
        Monotonic now = site.context().clock().now();
        boolean wasAsked =
                askedStep.equals(StallWatch.keyOf(operation))
                        && askedAt != null
                        && now.isBefore(askedAt.plus(REPEAT_INTERVAL));
        if (!isGone && (wasAsked || recordsOf(node, shape).stream().anyMatch(NodeRecord::leaves))) {
            return "Waiting for %s to leave.".formatted(node);
        }
        EtcdMembership etcd = shape.etcd();
        boolean allRespond = etcd.answering().size() == etcd.members().size();
        return isGone
                        || etcd.nodes().isEmpty()
                        || !allRespond
                        || etcd.isSettled(new MemberName(leader))
                ? null
                : "Waiting for the votes of etcd to be distributed.";
    }

    private static List<NodeRecord> recordsOf(String node, ClusterShape shape) {
        return shape.etcd().nodes().stream().filter(it -> it.name().value().equals(node)).toList();
    }

    @Override
    public synchronized void execute(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        String node = NodeTarget.of(step).node();
        ClusterShape shape = site.shape(/* probesEtcd= */ true);
        if (shape.leader() == null || node.equals(shape.leader())) {
            return;
        }
        Member member = shape.view().member(node);
        List<NodeRecord> records = recordsOf(node, shape);
        if (member != null
                && !records.isEmpty()
                && shape.reports().containsKey(node)
                && step.failures() < ATTEMPTS) {
            site.cluster().members().change(member, "POST", PATH, "{}", operation.actor());
        } else if (records.isEmpty() || shape.etcd().keepsMajorityWithout(records)) {
            var departures =
                    new EtcdDepartures(
                            site.cluster().kv(),
                            site.context().settings().namespace(),
                            site.scope());
            if (!(departures.evict(new MemberName(node), records, ClusterAccess.ETCD_TIMEOUT)
                    instanceof EtcdResult.Done<Boolean>)) {
                throw new UnavailableException("etcd is not responding.");
            }
        }
        askedStep = StallWatch.keyOf(operation);
        askedAt = site.context().clock().now();
    }
}
