package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// The operations that create, promote and destroy dedicated clusters, in the tests of all pairs.
/// Each works on a cluster of its own, and a copy is made of the host.
public final class LifecycleCases {
    public static final List<PairCase> ALL =
            Stream.concat(
                            Stream.of(CreationKind.values())
                                    .map(kind -> of(kind.operation, model -> create(model, kind))),
                            Stream.of(
                                    of(
                                            HostedClusters.CREATE_DATABASE,
                                            LifecycleCases::createDatabase),
                                    of(
                                            HostedClusters.DROP_DATABASE,
                                            model ->
                                                    destroy(
                                                            model,
                                                            LifecycleCases::databaseDrop,
                                                            "dropped",
                                                            ", 'database': 'sales'")),
                                    of(
                                            DestroyClusterOperation.KIND,
                                            model ->
                                                    destroy(
                                                            model,
                                                            DestroyClusterOperation::new,
                                                            "destroyed",
                                                            "")),
                                    of(UnfollowOperation.KIND, LifecycleCases::unfollow)))
                    .toList();

    private LifecycleCases() {}

    static BiFunction<HostMachine, LocalClusters, OperationKind> creation(CreationKind kind) {
        return (host, local) -> new CreateClusterOperation(kind, host, local);
    }

    static OperationKind databaseCreation(HostMachine host, LocalClusters local) {
        return new DedicatedDatabaseCreation(
                host, creation(CreationKind.CREATE).apply(host, local));
    }

    static OperationKind databaseDrop(HostMachine host, LocalClusters local) {
        return new DedicatedDatabaseDrop(host, new DestroyClusterOperation(host, local));
    }

    private static PairCase of(String kind, Function<HostModel, PairCase.PreparedCase> setup) {
        return new PairCase(
                kind,
                PairCase.SetupPhase.DEDICATED_CLUSTERS,
                cluster -> setup.apply(HostModel.in(cluster)));
    }

    private static PairCase.PreparedCase create(HostModel model, CreationKind kind) {
        String name = kind.name().toLowerCase(Locale.ROOT);
        String source =
                kind == CreationKind.CREATE ? "" : ", 'source': '%s'".formatted(HostModel.HOST);
        return new PairCase.PreparedCase(
                model.request(
                        creation(kind), "{'name': '%s', 'nodes': 2%s}".formatted(name, source)),
                operation -> {
                    assertCreatedOrGone(model, name, operation);
                    if (kind == CreationKind.FOLLOW && PairCase.hasSucceeded(operation)) {
                        assertThat(model.recordOf(name).version())
                                .as("the version of the follower")
                                .isEqualTo(model.cluster().major());
                        assertThat(ChangeoverSettings.of(model.cluster().config()).isReplaced())
                                .as("the source of the follower is out of service")
                                .isFalse();
                        assertThat(model.sharesCredentials(operation.id()))
                                .as("the follower can log in")
                                .isTrue();
                    }
                });
    }

    private static PairCase.PreparedCase createDatabase(HostModel model) {
        return new PairCase.PreparedCase(
                model.request(
                        LifecycleCases::databaseCreation,
                        "{'name': 'dedicated', 'nodes': 2, 'database': 'sales'}"),
                operation -> {
                    assertCreatedOrGone(model, "dedicated", operation);
                    assertThat(
                                    !PairCase.hasSucceeded(operation)
                                            || model.cluster("dedicated").databases().has("sales"))
                            .isTrue();
                });
    }

    private static void assertCreatedOrGone(
            HostModel model, String name, DurableOperation operation) {
        if (PairCase.hasSucceeded(operation)) {
            model.assertRunning(name);
        } else {
            model.assertGone(name, operation.id());
        }
    }

    private static PairCase.PreparedCase destroy(
            HostModel model,
            BiFunction<HostMachine, LocalClusters, OperationKind> kind,
            String name,
            String fields) {
        ModelHostedCluster cluster =
                model.hasNodes(name) ? model.cluster(name) : model.add(name).withRepository();
        var _ = cluster.database("sales");
        return new PairCase.PreparedCase(
                model.request(kind, "{'name': '%s'%s}".formatted(name, fields)),
                operation -> {
                    if (PairCase.hasSucceeded(operation)) {
                        model.assertGone(name, name);
                        assertThat(cluster.backups).as("the final backup").hasSize(1);
                    } else {
                        model.assertRunning(name);
                    }
                });
    }

    private static PairCase.PreparedCase unfollow(HostModel model) {
        ModelHostedCluster follower = model.addFollower("reports", HostModel.HOST);
        follower.subscribe();
        return new PairCase.PreparedCase(
                model.request(UnfollowOperation::new, "{'name': 'reports'}"),
                operation -> {
                    boolean isPromoted = PairCase.hasSucceeded(operation);
                    model.assertRunning("reports");
                    assertThat(follower.isInRecovery()).isNotEqualTo(isPromoted);
                    assertThat(follower.hasSubscription()).isNotEqualTo(isPromoted);
                    assertThat(
                                    model.cluster(HostModel.HOST)
                                            .config()
                                            .path("slots")
                                            .has(FollowerSlots.nameOf("reports", "reports")))
                            .as("the source has the slot")
                            .isNotEqualTo(isPromoted);
                });
    }
}
