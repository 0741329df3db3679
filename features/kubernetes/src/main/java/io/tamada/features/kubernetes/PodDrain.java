package io.tamada.features.kubernetes;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares this pod for its termination.
final class PodDrain {

    private static final Logger LOG = LoggerFactory.getLogger(PodDrain.class);

    /// Kubernetes removes a terminating pod from its services asynchronously. Within this time, the
    /// pods that are deleted together with this one also begin to drain.
    private static final Duration ENDPOINT_REMOVAL_DELAY = Duration.ofSeconds(3);

    /// The leader waits at most this long for those pods to stop.
    private static final Duration OTHER_PODS_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration SWITCHOVER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private PodDrain() {}

    /// Returns a message for the operator. If no switchover is possible, the agent releases the
    /// leader lock when it stops.
    static String run(LocalPod pod, PodReadiness readiness) throws InterruptedException {
        readiness.markDraining();
        Thread.sleep(ENDPOINT_REMOVAL_DELAY);
        awaitOtherPods(pod);
        String result = switchOver(pod);
        LOG.info("This pod is about to stop. {}", result);
        return result;
    }

    private static void awaitOtherPods(LocalPod pod) throws InterruptedException {
        Monotonic deadline = pod.now().plus(OTHER_PODS_TIMEOUT);
        while (pod.now().isBefore(deadline)) {
            ClusterView view = pod.context().cluster().lastView();
            if (!PodRules.isPrimary(view, pod.self())) {
                return;
            }
            Map<MemberName, PodStatus> others = pod.otherPods(view);
            if (PodRules.successors(view, others).isEmpty()
                    || PodRules.doSynchronousStandbysStay(view, others)) {
                return;
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private static String switchOver(LocalPod pod) throws InterruptedException {
        Monotonic deadline = pod.now().plus(SWITCHOVER_TIMEOUT);
        String problem = "No standby that stays is synchronous.";
        while (pod.now().isBefore(deadline)) {
            ClusterView view = pod.context().cluster().lastView();
            if (view.leader() == null || !view.leader().name().equals(pod.self())) {
                return pod.self() + " is not the leader.";
            }
            List<MemberName> successors = PodRules.successors(view, pod.otherPods(view));
            if (successors.isEmpty()) {
                return "No other pod can take over.";
            }
            for (MemberName candidate : successors) {
                try {
                    if (PodRules.canTakeOverNow(view, candidate)) {
                        pod.send(
                                "POST",
                                "/switchover",
                                ApiJson.text(
                                        Map.of(
                                                "leader",
                                                pod.self().value(),
                                                "candidate",
                                                candidate.value(),
                                                "abort_transactions",
                                                true)));
                        return candidate + " has become the leader.";
                    }
                } catch (ProblemException refusal) {
                    problem = refusal.problem().detail();
                }
            }
            Thread.sleep(RETRY_INTERVAL);
        }
        return "The switchover has failed. " + problem;
    }
}
