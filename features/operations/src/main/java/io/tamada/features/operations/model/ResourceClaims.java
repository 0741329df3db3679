package io.tamada.features.operations.model;

import io.tamada.platform.dependency.ClusterResource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What an operation does with the resources of its cluster. [Admission] derives from this which
/// operations may be active at the same time.
///
/// @param replaces what the operation changes or removes. No other operation may claim it.
/// @param needs what must stay as it is. Any number of operations may need the same resource.
/// @param isRoutine whether the agents start such an operation by themselves, and repeat it. A
///     command waits for it instead of failing, and the demotion of a region cancels it.
public record ResourceClaims(
        Set<ClusterResource> replaces, Set<ClusterResource> needs, boolean isRoutine) {

    public static final ResourceClaims NONE = new ResourceClaims(Set.of(), Set.of(), false);

    public ResourceClaims {
        replaces = Set.copyOf(replaces);
        needs = Set.copyOf(needs);
    }

    public static ResourceClaims replacing(ClusterResource... resources) {
        return new ResourceClaims(Set.copyOf(List.of(resources)), Set.of(), false);
    }

    public ResourceClaims needing(ClusterResource... resources) {
        return and(new ResourceClaims(Set.of(), Set.of(resources), false));
    }

    public ResourceClaims asRoutine() {
        return new ResourceClaims(replaces, needs, true);
    }

    public ResourceClaims and(ResourceClaims other) {
        return new ResourceClaims(
                union(replaces, other.replaces),
                union(needs, other.needs),
                isRoutine || other.isRoutine);
    }

    private static Set<ClusterResource> union(Set<ClusterResource> a, Set<ClusterResource> b) {
        return Stream.concat(a.stream(), b.stream()).collect(Collectors.toSet());
    }
}
