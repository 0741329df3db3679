package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.operations.PairCase;
import java.util.List;
import java.util.function.Function;

/// The changeover of the host cluster and its two endings in the tests of all pairs.
public final class ChangeoverCases {
    public static final List<PairCase> ALL =
            List.of(
                    of(Changeover.RUN, ChangeoverCases::changeover),
                    of(Changeover.ROLL_BACK, ChangeoverCases::rollback),
                    of(Changeover.CONFIRM, ChangeoverCases::confirmation));

    private ChangeoverCases() {}

    private static PairCase of(
            String kind, Function<ChangeoverModel, PairCase.PreparedCase> setup) {
        return new PairCase(
                kind,
                PairCase.SetupPhase.CHANGEOVER,
                cluster -> setup.apply(cluster.part(ChangeoverModel.class, ChangeoverModel::new)));
    }

    private static PairCase.PreparedCase changeover(ChangeoverModel model) {
        return new PairCase.PreparedCase(
                model.changeover(),
                operation -> {
                    if (PairCase.hasSucceeded(operation)) {
                        assertServes(model.fresh, model.old);
                        model.assertNothingIsLeftBehind();
                    } else if (operation.steps().get(1).executed()) {
                        assertUndone(model);
                    }
                });
    }

    private static PairCase.PreparedCase rollback(ChangeoverModel model) {
        return new PairCase.PreparedCase(
                model.completed().rollback(),
                operation -> {
                    if (PairCase.hasSucceeded(operation)) {
                        assertServes(model.old, model.fresh);
                    } else {
                        assertServes(model.fresh, model.old);
                    }
                });
    }

    private static PairCase.PreparedCase confirmation(ChangeoverModel changeover) {
        HostModel model = HostModel.in(changeover.completed().cluster());
        ModelHostedCluster replacement =
                model.add(ChangeoverModel.NEW).configure(changeover.fresh.cluster.config().json());
        replacement.takeBackup();
        ModelHostedCluster host = model.cluster(HostModel.HOST);
        var _ = host.database("sales");
        changeover.isBeingConfirmed = true;
        var sql = new ModelConfirmationSql(model);
        return new PairCase.PreparedCase(
                model.request(
                        (machine, local) -> new ChangeoverConfirmation(machine, local, sql),
                        "{'replaced': '%s', 'replacement': '%s'}"
                                .formatted(HostModel.HOST, ChangeoverModel.NEW)),
                operation -> {
                    boolean isConfirmed = PairCase.hasSucceeded(operation);
                    model.assertRunning(ChangeoverModel.NEW);
                    assertThat(host.databases().has("sales"))
                            .as("the host has its database")
                            .isNotEqualTo(isConfirmed);
                    assertThat(changeover.old.settings().isReplaced()).isNotEqualTo(isConfirmed);
                });
    }

    static void assertServes(
            ChangeoverModel.ModelParty serving, ChangeoverModel.ModelParty replaced) {
        assertThat(serving.admitsApplications()).isTrue();
        assertThat(serving.settings())
                .isEqualTo(new ChangeoverSettings(replaced.name(), null, List.of()));
        assertThat(replaced.admitsApplications()).isFalse();
        assertThat(replaced.settings().servers())
                .extracting(HostPort::host)
                .containsExactly(serving.name());
        assertThat(List.of(serving, replaced))
                .allMatch(it ->
                        it.catalog().equals(serving.name())
                                && !it.isReplicating()
                                && !it.blocksDdl());
    }

    static void assertUndone(ChangeoverModel model) {
        ChangeoverModel.ModelParty old = model.old;
        assertThat(old.admitsApplications()).isTrue();
        assertThat(old.settings()).isEqualTo(new ChangeoverSettings(null, null, List.of()));
        assertThat(old.isReplicating()).isFalse();
        assertThat(old.blocksDdl()).isFalse();
        assertThat(model.fresh.exists).isFalse();
    }
}
