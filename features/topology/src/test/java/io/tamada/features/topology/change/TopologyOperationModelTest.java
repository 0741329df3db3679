package io.tamada.features.topology.change;

import static io.tamada.features.topology.change.TopologyModel.MachineStage.DELETED;
import static io.tamada.features.topology.change.TopologyModel.MachineStage.SERVING;
import static io.tamada.features.topology.change.TopologyModel.MachineStage.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.topology.plan.Footprint;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.rest.api.UnavailableException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Expands a single server by a replica, and shrinks three nodes to one that was a standby.
@ParameterizedClass
@ValueSource(strings = {TopologyRequest.REPLICAS, TopologyRequest.SHRINK})
class TopologyOperationModelTest extends OperationContract<TopologyModel> {

    private final boolean expands;

    TopologyOperationModelTest(String change) {
        expands = change.equals(TopologyRequest.REPLICAS);
    }

    @Override
    protected ModelRun<TopologyModel> start() {
        if (expands) {
            return new TopologyModel(new ModelCluster("db1"))
                    .change("{'change': 'replicas', 'count': 1}")
                    .start("1");
        }
        var cluster = new ModelCluster("db1", "db2", "db3");
        cluster.configure("{'tamada': {'routing': {'enabled': true}}}");
        return new TopologyModel(cluster).change(TopologyCases.SHRINK).start("1");
    }

    @Override
    protected void assertApplied(ModelRun<TopologyModel> run) {
        TopologyModel model = run.model();

        assertThat(model.machines)
                .isEqualTo(
                        expands
                                ? Map.of("db1", SERVING, "db2", SERVING)
                                : Map.of("db1", DELETED, "db2", SERVING, "db3", DELETED));
        TopologyCases.assertNothingIsPending(model);
        Footprint footprint = footprint(model);
        assertThat(footprint.nodes()).isEqualTo(expands ? List.of("db1", "db2") : List.of("db2"));
        assertThat(footprint.proxies()).isEqualTo(expands ? List.of("db1") : List.of());
        assertThat(footprint.config().automaticFailover()).isEqualTo(!expands);
        assertThat(model.switchovers).isEqualTo(expands ? 0 : 1);
        assertThat(model.backups()).hasSize(1);
        assertThat(model.agents.events).isSubsetOf(EventKind.TOPOLOGY_CHANGED);
        assertThat(run.operation().result())
                .startsWith("The cluster is at stage " + (expands ? 2 : 0));
    }

    /// A switchover is not reversed, and a new machine is stopped and keeps its data.
    @Override
    protected void assertUndone(ModelRun<TopologyModel> run) {
        TopologyModel model = run.model();
        TopologyCases.assertNothingIsPending(model);
        model.cluster.settle();
        List<String> nodes = expands ? List.of("db1") : List.of("db1", "db2", "db3");
        Footprint footprint = footprint(model);
        assertThat(footprint.nodes()).isEqualTo(nodes);
        assertThat(footprint.proxies()).isEqualTo(expands ? List.of() : nodes);
        assertThat(footprint.config().automaticFailover()).isTrue();
        for (var machine : model.machines.entrySet()) {
            assertThat(machine.getValue())
                    .as(machine.getKey())
                    .isEqualTo(nodes.contains(machine.getKey()) ? SERVING : STOPPED);
        }
        assertThat(run.operation().notes()).doesNotContainKey(UndoAddNodeStep.LEFTOVERS);
    }

    @Test
    void recordsTheChangeAndTheRollbackAsEvents() throws InterruptedException {
        ModelRun<TopologyModel> changed = start();
        changed.finish();
        assertThat(changed.model().agents.events).containsExactly(EventKind.TOPOLOGY_CHANGED);

        ModelRun<TopologyModel> cancelled = start();
        cancelled.runUntil(operation -> operation.currentIndex() == 2);
        assertThat(cancelled.cancel()).isTrue();
        cancelled.finish();
        assertThat(cancelled.model().agents.events).containsExactly(EventKind.TOPOLOGY_ROLLED_BACK);
    }

    private static Footprint footprint(TopologyModel model) {
        try {
            return model.site(model.leader()).shape(/* probesEtcd= */ true).footprint();
        } catch (UnavailableException unexpected) {
            throw new AssertionError(unexpected);
        }
    }
}
