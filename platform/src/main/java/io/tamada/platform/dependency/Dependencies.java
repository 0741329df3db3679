package io.tamada.platform.dependency;

import io.tamada.core.cluster.ClusterView;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Everything that the unconfirmed operations of one cluster depend on.
public record Dependencies(List<Dependency> all) {

    private static final List<DependencySource> SOURCES =
            ServiceLoader.load(DependencySource.class, DependencySource.class.getClassLoader())
                    .stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();

    public Dependencies {
        all = List.copyOf(all);
        for (Dependency dependency : all) {
            if (!dependency.resource().kind().canBeDependency()) {
                throw new IllegalArgumentException(
                        "The start of an operation does not check for a dependency on "
                                + dependency.resource().description());
            }
        }
    }

    /// Collects the declarations of all features.
    public static Dependencies of(ClusterView view) {
        return new Dependencies(
                SOURCES.stream().flatMap(source -> source.dependencies(view).stream()).toList());
    }

    public boolean includes(ClusterResource resource) {
        return all.stream().anyMatch(it -> it.resource().equals(resource));
    }

    /// Returns why the resource must not be removed or replaced, or null if it may be.
    ///
    /// @param refused the beginning of the message, such as `db2 cannot be removed`.
    public @Nullable String conflict(ClusterResource resource, String refused) {
        return all.stream()
                .filter(it -> it.resource().equals(resource))
                .map(it -> it.explain(refused))
                .findFirst()
                .orElse(null);
    }

    /// Returns why the member must stay in the cluster, or null if it may be removed.
    public @Nullable String conflictWithRemovalOf(String member) {
        return conflict(ClusterResource.member(member), member + " cannot be removed");
    }
}
