package io.tamada.features.kubernetes;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.node.SupervisedHaproxy;
import io.tamada.rest.health.FeatureHealthChecks;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines whether this pod is ready. Kubernetes uses the same probe to route clients and to
/// pace a rolling update. A standby therefore becomes ready only when the cluster can spare another
/// pod, but it stays ready when other pods fail.
final class PodReadiness {

    private static final Logger LOG = LoggerFactory.getLogger(PodReadiness.class);

    /// A ready pod may have a problem of its own for this long, as it does after a failover.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private final LocalPod pod;
    private final ReleaseFiles files;
    private final BooleanSupplier isReleaseApplied;

    private volatile PodStatus status = new PodStatus(false, "The agent is starting.", false, 0, 0);
    private volatile boolean draining;
    private Monotonic lastHealthy;

    /// The leader's position when this standby began to stream. Unlike a limit on the lag, this
    /// goal is also reached under heavy load.
    private @Nullable Lsn catchUpGoal;

    PodReadiness(LocalPod pod, ReleaseFiles files, BooleanSupplier isReleaseApplied) {
        this.pod = pod;
        this.files = files;
        this.isReleaseApplied = isReleaseApplied;
        this.lastHealthy = pod.now();
    }

    PodStatus status() {
        PodStatus last = status;
        return new PodStatus(
                last.ready(), last.reason(), draining, last.primaries(), last.standbys());
    }

    void markDraining() {
        draining = true;
    }

    void poll() throws IOException {
        ClusterView view = pod.context().cluster().lastView();
        SupervisedHaproxy proxy = pod.node().proxy();
        var traffic =
                Objects.requireNonNullElse(
                        proxy == null ? null : proxy.traffic(),
                        new SupervisedHaproxy.ProxyTraffic(0, 0, 0));
        String problem = ownProblem(view, traffic);
        // Without a primary, all pods have the same problem, and they can still serve readers.
        if (problem == null || view.runningPrimary() == null) {
            lastHealthy = pod.now();
        }
        if (status.ready()) {
            problem = pod.now().isBefore(lastHealthy.plus(GRACE_PERIOD)) ? null : problem;
        } else if (problem == null) {
            problem = whyNotYet(view);
        }
        String reason = Objects.requireNonNullElse(problem, "");
        if (!reason.equals(status.reason())) {
            LOG.info("This pod is {}", problem == null ? "ready." : "not ready. " + reason);
        }
        status =
                new PodStatus(
                        problem == null, reason, false, traffic.primaries(), traffic.standbys());
    }

    private @Nullable String ownProblem(ClusterView view, SupervisedHaproxy.ProxyTraffic traffic) {
        Member self = view.member(pod.self());
        if (self == null) {
            return "The node has not joined the cluster yet. Run tamada node list for details.";
        }
        if (!self.isStreaming() && !PodRules.isPrimary(view, self.name())) {
            catchUpGoal = null;
            return "PostgreSQL is neither the primary nor a streaming standby. Run tamada why for details.";
        }
        if (pod.isPooled()) {
            return FeatureHealthChecks.PATHS.stream()
                            .allMatch(path -> pod.context().healthChecks().get(path).healthy())
                    ? null
                    : "The poolers accept no clients. Run tamada config pooling for details.";
        }
        return traffic.primaries() == 1
                ? null
                : "HAProxy finds no primary. Run tamada why for details.";
    }

    private @Nullable String whyNotYet(ClusterView view) throws IOException {
        if (!isReleaseApplied.getAsBoolean()) {
            return "The values of the release have not been applied yet.";
        }
        if (PodRules.isPrimary(view, pod.self())) {
            return null;
        }
        if (catchUpGoal == null || view.leaderPosition().isBefore(catchUpGoal)) {
            catchUpGoal = view.leaderPosition();
        }
        Lsn received = Objects.requireNonNull(view.member(pod.self())).walLocation();
        if (received == null || received.isBefore(catchUpGoal)) {
            return "The standby is catching up.";
        }
        return PodRules.whyNoPodCanBeSpared(
                pod.self(), view, files.replicas(), pod.membership(), pod.otherPods(view));
    }
}
