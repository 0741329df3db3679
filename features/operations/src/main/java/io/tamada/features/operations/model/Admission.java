package io.tamada.features.operations.model;

import io.tamada.core.cluster.ClusterView;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The one rule that decides whether an operation may start. A failover is not an operation, and
/// never asks this rule.
public final class Admission {

    private static final Comparator<ClusterResource> ORDER =
            Comparator.comparing(ClusterResource::kind).thenComparing(ClusterResource::name);

    private Admission() {}

    /// Returns a resource because of which the two operations cannot be active together, or null.
    public static @Nullable ClusterResource contested(ResourceClaims a, ResourceClaims b) {
        return Stream.concat(claimedBy(b, a.replaces()), claimedBy(a, b.replaces()))
                .min(ORDER)
                .orElse(null);
    }

    private static Stream<ClusterResource> claimedBy(
            ResourceClaims claims, Set<ClusterResource> resources) {
        return resources.stream()
                .filter(it -> claims.replaces().contains(it) || claims.needs().contains(it));
    }

    /// Returns why an active operation keeps another one from starting, or null if it does not.
    public static @Nullable String conflict(
            ResourceClaims wanted, DurableOperation active, ResourceClaims held) {
        ClusterResource resource = contested(wanted, held);
        if (resource == null) {
            return null;
        }
        return "Operation %s (%s, started by %s) is still active and conflicts with this request. That operation %s %s. %s%s"
                .formatted(
                        active.id(),
                        active.kind(),
                        active.actor(),
                        held.replaces().contains(resource) ? "is working on" : "needs",
                        resource.description(),
                        progress(active),
                        remedy(active));
    }

    /// A step that waits for the operator says here what it needs.
    private static String progress(DurableOperation active) {
        OperationStep step = active.currentStep();
        return active.state() != OperationState.RUNNING || step == null || step.message().isEmpty()
                ? ""
                : "Its current step reports: \"%s\" ".formatted(step.message());
    }

    /// Returns a sentence that names the active operation if it stops or replaces servers, or null.
    /// A plan that is made meanwhile finds members that look unhealthy, but need no repair.
    public static @Nullable String disturbance(DurableOperation active, ResourceClaims held) {
        return held.replaces().contains(ClusterResource.SERVERS)
                ? "Operation %s (%s) is working on the servers. Run tamada operation wait %1$s, and try again before you repair anything."
                        .formatted(active.id(), active.kind())
                : null;
    }

    private static String remedy(DurableOperation active) {
        return (active.state() == OperationState.RUNNING && !active.isPastPointOfNoReturn()
                        ? "Wait for it, or run: tamada operation cancel %s"
                        : "It cannot be cancelled any more. Wait for it or, if it cannot finish, run: tamada operation cancel %s --abandon")
                .formatted(active.id());
    }

    /// Returns why the state of the cluster forbids these claims, or null. That state includes
    /// links with other clusters, and finished operations that the operator has yet to confirm.
    /// Both can arise at any time, so a step asks again before it does anything irreversible.
    ///
    /// @param refused the beginning of the message, such as `The cluster cannot be restored`.
    public static @Nullable String obstacle(
            ResourceClaims wanted, ClusterView view, String refused) {
        return Dependencies.of(view).all().stream()
                .filter(it -> wanted.replaces().contains(it.resource()))
                .map(it -> it.explain(refused))
                .findFirst()
                .orElse(null);
    }

    /// Whether [#obstacle] can refuse these claims in any state of the cluster.
    public static boolean canHaveObstacle(ResourceClaims wanted) {
        return wanted.replaces().stream().anyMatch(it -> it.kind().canBeDependency());
    }
}
