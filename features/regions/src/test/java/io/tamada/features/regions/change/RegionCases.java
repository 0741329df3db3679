package io.tamada.features.regions.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.PairCase;
import io.tamada.features.regions.link.RegionsModel;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;

/// The operations of a region in the tests of all pairs. They run in the standby region, and the
/// other operation of a pair runs either there or in the primary region.
public final class RegionCases {
    public static final List<PairCase> ALL =
            List.of(
                    of(SwitchOperation.KIND, true, RegionCases::plannedSwitch),
                    of(
                            SwitchOperation.KIND + " to the other region",
                            false,
                            RegionCases::plannedSwitch),
                    of(PromoteOperation.KIND, true, RegionCases::promotion));

    private RegionCases() {}

    private static PairCase of(
            String name, boolean asStandby, Function<RegionsModel, PairCase.PreparedCase> setup) {
        return new PairCase(
                name,
                PairCase.SetupPhase.REGIONS,
                cluster ->
                        setup.apply(
                                cluster.part(
                                        RegionsModel.class,
                                        it -> RegionsModel.link(it, asStandby))));
    }

    private static PairCase.PreparedCase plannedSwitch(RegionsModel model) {
        return new PairCase.PreparedCase(
                model.request(SwitchOperation::new),
                operation -> {
                    if (!model.isForced) {
                        assertPrimary(model, operation.isPastPointOfNoReturn());
                        assertThat(model.lostCommits).as("lost commits").isZero();
                    }
                });
    }

    /// The primary region is cut off when the operator promotes the other one, and returns at the
    /// end.
    private static PairCase.PreparedCase promotion(RegionsModel model) {
        return new PairCase.PreparedCase(
                model.request(region -> new PromoteOperation(region, InstantSource.system())),
                operation -> {
                    model.east.isReachable = true;
                    var _ = model.east.leaderRegion().exchange();
                    model.settle();
                    assertThat(model.east.isWritable())
                            .as("exactly one region accepts writes")
                            .isNotEqualTo(model.west.isWritable());
                    assertThat(model.west.isWritable() || !PairCase.hasSucceeded(operation))
                            .as("the promoted region accepts writes")
                            .isTrue();
                },
                () -> {
                    model.isForced = true;
                    model.east.isReachable = false;
                });
    }

    private static void assertPrimary(RegionsModel model, boolean isWest) {
        assertThat(model.west.isWritable()).as("west accepts writes").isEqualTo(isWest);
        assertThat(model.east.isWritable()).as("east accepts writes").isEqualTo(!isWest);
    }
}
