package io.tamada.features.kubernetes;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.util.List;

/// Serves the probe and the hooks of the Helm chart.
@Controller(PodStatus.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class PodController {

    record PodMessage(String message) {}

    private final RunningFeatures features;

    PodController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the state of this pod of the Helm chart.
    @Get
    PodStatus getPod() {
        return tasks().readiness().status();
    }

    /// Responds with status 503 and the reason unless this pod is ready.
    @Get("/readiness")
    @RequiresAccess(AccessLevel.OPEN)
    PodStatus getPodReadiness() {
        PodStatus status = getPod();
        if (!status.ready()) {
            throw ProblemException.unavailable(status.reason());
        }
        return status;
    }

    /// Responds with status 409 if scaling to this number of pods would remove an etcd member, or
    /// a member that an unconfirmed operation depends on.
    @Get("/scaling/{replicas}")
    @RequiresAccess(AccessLevel.OPEN)
    PodMessage checkPodScaling(int replicas) {
        EtcdMembership etcd = tasks().pod().membership();
        if (etcd == null) {
            throw ProblemException.unavailable("etcd is not responding.");
        }
        Dependencies dependencies = Dependencies.of(tasks().pod().context().cluster().lastView());
        String conflict = PodRules.dependencyConflict(etcd.nodes(), dependencies, replicas);
        if (conflict != null) {
            throw new ProblemException(409, "pod_is_needed", conflict);
        }
        List<String> pods = PodRules.mustLeave(etcd.nodes(), replicas);
        if (!pods.isEmpty()) {
            throw new ProblemException(
                    409,
                    "pods_must_leave",
                    "These pods are still etcd members: %s. Run tamada node remove in each of them first."
                            .formatted(String.join(", ", pods)));
        }
        return new PodMessage("Scaling removes no pod that is needed.");
    }

    /// Prepares this pod for its termination. A leader switches over to a pod that stays.
    @Post("/drain")
    @RequiresRole(AccessRole.ADMIN)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    PodMessage drainPod() throws InterruptedException {
        return new PodMessage(PodDrain.run(tasks().pod(), tasks().readiness()));
    }

    private KubernetesFeature.PodTasks tasks() {
        return features.get(KubernetesFeature.class).tasks();
    }
}
