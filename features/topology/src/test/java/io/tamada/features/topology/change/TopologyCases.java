package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.PairCase;
import java.util.List;

/// The changes of the topology in the tests of all pairs.
public final class TopologyCases {
    static final String SHRINK = "{'change': 'shrink', 'to_stage': 0, 'keep': 'db2'}";

    public static final List<PairCase> ALL =
            List.of(
                    change(
                            "expand",
                            "{'change': 'replicas', 'count': 3}",
                            List.of("db1", "db2", "db3", "db4")),
                    change("shrink", SHRINK, List.of("db2")),
                    new PairCase(
                            FailbackOperation.KIND,
                            PairCase.SetupPhase.CONTENTS,
                            TopologyCases::failback));

    private TopologyCases() {}

    private static PairCase change(String label, String parameters, List<String> result) {
        return new PairCase(
                TopologyOperation.KIND + " " + label,
                PairCase.SetupPhase.CONTENTS,
                cluster -> {
                    TopologyModel model = cluster.part(TopologyModel.class, TopologyModel::new);
                    List<String> before = names(cluster);
                    return new PairCase.PreparedCase(
                            model.change(parameters),
                            operation -> {
                                assertNothingIsPending(model);
                                if (!PairCase.hasSucceeded(operation)) {
                                    assertThat(names(cluster))
                                            .as("the members after the rollback")
                                            .isEqualTo(before);
                                    return;
                                }
                                // The result names every node that had to stay.
                                assertThat(names(cluster))
                                        .filteredOn(it ->
                                                result.contains(it)
                                                        || !operation
                                                                .result()
                                                                .contains(
                                                                        it
                                                                                + " has become the leader"))
                                        .as("the members")
                                        .isEqualTo(result);
                            });
                });
    }

    private static PairCase.PreparedCase failback(ModelCluster cluster) {
        TopologyModel model = cluster.part(TopologyModel.class, TopologyModel::new);
        return new PairCase.PreparedCase(
                model.failback(),
                _ ->
                        assertThat(cluster.configJson().path("synchronous_mode").asString(""))
                                .as("synchronous_mode")
                                .isEqualTo("true"));
    }

    private static List<String> names(ModelCluster cluster) {
        return cluster.members().stream().map(it -> it.name).toList();
    }

    static void assertNothingIsPending(TopologyModel model) {
        assertThat(model.processes).as("running provisioners").noneMatch(it -> it.exitCode == null);
        assertThat(model.tokens).as("valid join tokens").noneMatch(model::redeem);
    }
}
