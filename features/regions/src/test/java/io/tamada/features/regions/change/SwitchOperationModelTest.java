package io.tamada.features.regions.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tamada.features.api.link.RegionRole;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelOperations;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.SampleKind;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.regions.link.HandoverRequest;
import io.tamada.features.regions.link.RegionConfig;
import io.tamada.features.regions.link.RegionRules;
import io.tamada.features.regions.link.RegionsModel;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SwitchOperationModelTest extends OperationContract<RegionsModel> {

    @Override
    protected ModelRun<RegionsModel> start() {
        return new RegionsModel().request(SwitchOperation::new).start("first");
    }

    @Override
    protected void assertApplied(ModelRun<RegionsModel> run) {
        RegionsModel model = run.model();
        assertThat(model.checkpoints).isPositive();
        assertThat(model.cancellations).isOne();
        assertThat(model.east.config().hasUpstream()).isTrue();
        assertOnlyPrimary(model, model.west, model.east);
    }

    @Override
    protected void assertUndone(ModelRun<RegionsModel> run) {
        assertOnlyPrimary(run.model(), run.model().east, run.model().west);
    }

    /// The result must also survive every request of the switch that arrives again, and late.
    private static void assertOnlyPrimary(
            RegionsModel model,
            RegionsModel.ModelRegion primary,
            RegionsModel.ModelRegion standby) {
        for (HandoverRequest request : List.copyOf(model.requests)) {
            var _ = catchThrowable(() -> model.east.leaderRegion().answer(request));
            model.settle();
        }
        assertThat(primary.isWritable()).isTrue();
        assertThat(primary.config().role()).isEqualTo(RegionRole.PRIMARY);
        assertThat(standby.config().role()).isEqualTo(RegionRole.STANDBY);
        assertThat(model.lostCommits).isZero();
    }

    @Test
    void endsWithOnePrimaryWhereverTheNetworkFails() throws InterruptedException {
        for (boolean isOneWay : List.of(true, false)) {
            new ModelScenario<>(this::start)
                    .afterEveryCrash(run -> {
                        RegionsModel.ModelRegion east = run.model().east;
                        east.losesResponses = isOneWay;
                        east.isReachable = isOneWay;
                        run.move(10);
                        boolean isCancelled = run.cancel();
                        run.move(10);
                        east.losesResponses = false;
                        east.isReachable = true;
                        assertThat(run.finish().state())
                                .isEqualTo(
                                        isCancelled
                                                ? OperationState.CANCELLED
                                                : OperationState.SUCCEEDED);
                        if (isCancelled) {
                            assertUndone(run);
                        } else {
                            assertApplied(run);
                        }
                    });
        }
    }

    @Test
    void isUndoneIfAnotherMemberLeadsTheDemotedRegion() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(it -> it.currentIndex() == 2);
        run.model().east.cluster.switchOver("db2");
        assertThat(run.finish().result()).contains("may lack the last commits");
        assertUndone(run);
    }

    @Test
    void stopsNoWritesWhileTheOtherRegionRunsAnOperation() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        ModelCluster east = run.model().east.cluster;
        var other = new SampleKind();
        other.isEligible = () -> false;
        assertThat(
                        east.operations.submit(
                                ModelRequest.<OperationModel>of(() -> east, _ -> other, Map.of()),
                                claims -> claims))
                .isInstanceOf(ModelOperations.Submission.Started.class);
        assertThat(run.finish().result()).contains(SampleKind.NAME);
        assertThat(run.model().east.cluster.timeline()).isOne();
        assertUndone(run);
    }

    @Test
    void yieldsToAForcedPromotionOfTheDemotedRegion() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    RegionsModel model = run.model();
                    RegionConfig east = model.east.config();
                    if (east.role() == RegionRole.STEPPING_DOWN) {
                        model.isForced = true;
                        RegionRules.force(east, east.requireLink().term(), Instant.EPOCH);
                        model.east.store(east);
                        run.finish();
                        assertThatNoException().isThrownBy(model.west.region::exchange);
                        model.settle();
                        assertThat(model.east.isWritable()).isTrue();
                        assertThat(model.west.isWritable()).isFalse();
                    }
                });
    }

    @Test
    void doesNotReportSuccessIfAMemberWithoutTheLastRecordIsPromoted() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(_ -> !run.model().west.config().isReadOnly());
        ModelCluster west = run.model().west.cluster;
        west.receive(west.data().withCommits(west.data().commits() - 1));
        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result()).contains("lacks the WAL after");
    }

    @Test
    void endsWithAdviceIfTheDemotedRegionHasLostItsPrimary() throws InterruptedException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(it -> it.currentIndex() == 2);
        run.model().east.loseServer();
        for (String expected :
                List.of("to report the end of its WAL", "Waiting for a primary in east")) {
            DurableOperation waiting = run.finish();
            assertThat(Objects.requireNonNull(waiting.currentStep()).message()).contains(expected);
            run.timeOut();
        }

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result())
                .contains("east has no primary", "tamada cluster region promote here");
        assertThat(run.model().east.config().isReadOnly()).isFalse();
        assertThat(run.model().west.config().role()).isEqualTo(RegionRole.STANDBY);
    }

    @Test
    void endsIfTheLinkIsRemoved() throws InterruptedException, UnavailableException {
        ModelRun<RegionsModel> run = start();
        run.runUntil(it -> it.currentIndex() == 2);
        run.model().west.region.remove("ann");

        assertThat(run.finish().result()).contains("The link has been removed");
    }
}
