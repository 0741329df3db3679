package io.tamada.features.regions.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.regions.link.HandoverRequest;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.features.regions.link.RegionsModel;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PromoteOperationModelTest extends OperationContract<RegionsModel> {

    @Override
    protected ModelRun<RegionsModel> start() {
        var model = new RegionsModel();
        model.isForced = true;
        model.east.isReachable = false;
        model.east.cluster.receive(model.east.cluster.data().onTimeline(3));
        return model.request(region -> new PromoteOperation(region, InstantSource.system()))
                .start("first");
    }

    @Override
    protected void assertApplied(ModelRun<RegionsModel> run) {
        RegionsModel model = run.model();
        assertThat(model.west.isWritable()).isTrue();
        assertThat(model.west.cluster.timeline()).isEqualTo(52);
        assertThat(model.west.agents.events).containsOnlyOnce(EventKind.PROMOTION_FORCED);
        reconnect(model);
        assertThat(model.east.isWritable()).isFalse();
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
        assertThat(model.east.isWritable()).isTrue();
        assertThat(model.west.isWritable()).isFalse();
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

    @Test
    void isRefusedWhileTheOtherRegionAcceptsWritesWithoutEtcdOrWithoutTheLink()
            throws InterruptedException, UnavailableException {
        for (boolean isUnlinked : List.of(true, false)) {
            ModelRun<RegionsModel> run = start();
            RegionsModel.ModelRegion east = run.model().east;
            east.isReachable = true;
            if (isUnlinked) {
                east.region.remove("ann");
            } else {
                east.cluster.etcd.isDown = true;
            }

            assertThat(run.finish().result()).contains("is responding, and accepts writes");
            assertThat(run.model().west.config().isReadOnly()).isTrue();
        }
    }

    @Test
    void promotesNothingIfTheOtherRegionHasReturnedJustBeforeTheLastStep()
            throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(it -> it.currentIndex() == 2);
        run.model().east.isReachable = true;
        run.model().settle();

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertUndone(run);
    }

    @Test
    void continuesWhileTheUndoOfASwitchEndsTheTermOfALeaderlessRegion()
            throws InterruptedException, UnavailableException {
        ModelRun<RegionsModel> run = start();
        RegionsModel model = run.model();
        model.east.isReachable = true;
        model.east.loseServer();
        run.runUntil(it -> it.currentIndex() == 1);
        model.west.region.request(
                new HandoverRequest(HandoverRequest.HandoverAction.CANCEL, "link", 1, "op", "ann"));
        var _ = model.west.region.exchange();

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        var _ = model.west.region.exchange();
        assertThat(model.east.config().role()).isEqualTo(RegionRole.SUPERSEDED);
    }

    @Test
    void thePlanAlwaysWarnsOfTheLoss() {
        RegionsModel model = start().model();
        var _ = model.west.keeper.pass();
        ClusterView view = model.cluster().view();
        RegionStatus status = model.west.keeper.status(Objects.requireNonNull(view.config()));

        assertThat(PromoteOperation.plan(view, status, Instant.EPOCH).toString())
                .contains(
                        "Acknowledged commits may be lost, because the region east is unreachable");
        assertThat(PromoteOperation.plan(view).toString())
                .contains("Acknowledged commits may be lost");
    }
}
