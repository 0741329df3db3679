package io.tamada.features.operations.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.StepState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The rolling restart in the tests of all pairs.
public final class RestartCases {
    public static final List<PairCase> ALL =
            List.of(
                    new PairCase(
                            RollingRestartPlanner.KIND,
                            PairCase.SetupPhase.CONTENTS,
                            RestartCases::prepare));

    private RestartCases() {}

    private static PairCase.PreparedCase prepare(ModelCluster cluster) {
        Map<ModelMember, Integer> starts = new HashMap<>();
        return new PairCase.PreparedCase(
                new RestartModel(cluster).request("{}"),
                operation ->
                        assertThat(operation.steps())
                                .filteredOn(step ->
                                        step.state() == StepState.DONE
                                                && step.action()
                                                        .startsWith(RollingRestartPlanner.RESTART))
                                .map(step -> cluster.member(step.target()))
                                .as("the restarted members")
                                .allMatch(it -> it.starts > starts.getOrDefault(it, 0)),
                () -> {
                    if (cluster.operations.list().stream()
                            .noneMatch(it -> it.kind().equals(RollingRestartPlanner.KIND))) {
                        cluster.members().forEach(it -> starts.put(it, it.starts));
                    }
                });
    }
}
