package io.tamada.features.kubernetes;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.node.NodeServices;
import io.tamada.rest.api.ProblemException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of a pod. On any other node, the feature does nothing.
final class KubernetesFeature implements Feature {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    record PodTasks(
            LocalPod pod,
            ReleaseReconciler reconciler,
            PodReadiness readiness,
            SurplusPodRemover remover) {}

    private final FeatureContext context;
    private volatile @Nullable PodTasks tasks;

    KubernetesFeature(FeatureContext context) {
        this.context = context;
    }

    @Override
    public void start() {
        String directory = context.settings().values().find(KubernetesProvider.RELEASE_DIRECTORY);
        NodeServices node = context.node();
        if (directory == null || node == null) {
            return;
        }
        var files = new ReleaseFiles(Path.of(directory));
        var pod = new LocalPod(context, node);
        var reconciler = new ReleaseReconciler(pod, files);
        var readiness = new PodReadiness(pod, files, reconciler::hasRun);
        var remover = new SurplusPodRemover(pod, files);
        tasks = new PodTasks(pod, reconciler, readiness, remover);
        var _ = context.threads().repeat("release", POLL_INTERVAL, reconciler::poll);
        var _ = context.threads().repeat("readiness", POLL_INTERVAL, readiness::poll);
        var _ =
                context.threads()
                        .repeat("scale-down", POLL_INTERVAL.multipliedBy(5), remover::poll);
    }

    PodTasks tasks() {
        PodTasks running = tasks;
        if (running == null) {
            throw new ProblemException(
                    404, "not_a_pod", "This node is not a pod of the Helm chart.");
        }
        return running;
    }

    @Override
    public void check(Diagnosis diagnosis) {
        PodTasks running = tasks;
        if (running == null) {
            return;
        }
        running.reconciler()
                .failing()
                .forEach(subject ->
                        diagnosis.warn(
                                "Helm release",
                                subject + " cannot be applied",
                                "the log of the pod has the reason"));
        String conflict = running.remover().conflict();
        if (conflict != null) {
            diagnosis.warn(
                    "Helm release",
                    "scaling down has deleted a pod that is still needed",
                    conflict + " Otherwise keep its volume, and raise replicas again.");
        }
        PodStatus status = running.readiness().status();
        if (!status.ready()) {
            diagnosis.warn("pod", "the pod is not ready", status.reason());
        }
    }
}
