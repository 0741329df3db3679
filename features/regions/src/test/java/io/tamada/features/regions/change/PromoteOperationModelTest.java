package io.tamada.features.regions.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.regions.link.RegionsModel;
import io.tamada.features.regions.shared.RegionRole;
import org.junit.jupiter.api.Test;

class PromoteOperationModelTest extends OperationContract<RegionsModel> {

    @Override
    protected ModelRun<RegionsModel> start() {
        var model = new RegionsModel(PromoteOperation::new);
        model.isForced = true;
        model.east.isReachable = false;
        model.east.timeline = 3;
        return model.start("first");
    }

    @Override
    protected void assertApplied(ModelRun<RegionsModel> run) {
        RegionsModel model = run.model();
        assertThat(model.west.isWritable).isTrue();
        assertThat(model.west.timeline).isEqualTo(52);
        reconnect(model);
        assertThat(model.east.isWritable).isFalse();
        assertThat(model.east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
        assertThat(model.east.config().hasUpstream()).as("its commits are kept").isFalse();

        assertThatNoException().isThrownBy(() -> model.east.region.follow("ann"));
        assertThat(model.east.config().role()).isEqualTo(RegionRole.STANDBY);
        assertThat(model.east.config().hasUpstream()).isTrue();
    }

    @Override
    protected void assertUndone(ModelRun<RegionsModel> run) {
        RegionsModel model = run.model();
        reconnect(model);
        assertThat(model.east.isWritable).isTrue();
        assertThat(model.west.isWritable).isFalse();
        assertThat(model.west.config().hasUpstream()).isTrue();
    }

    private static void reconnect(RegionsModel model) {
        model.east.isReachable = true;
        assertThatNoException().isThrownBy(model.east.region::exchange);
        model.settle();
    }

    @Test
    void isRefusedWhileTheOtherRegionAcceptsWrites() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.model().east.isReachable = true;
        assertThat(run.finish().result()).contains("tamada cluster region switch");
        assertUndone(run);
    }

    @Test
    void isUndoneIfTheOtherRegionReturnsDuringTheReplay() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(it -> it.notes().containsKey("position"));
        reconnect(run.model());
        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertUndone(run);
    }
}
