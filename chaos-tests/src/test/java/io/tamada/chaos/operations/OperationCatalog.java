package io.tamada.chaos.operations;

import io.tamada.features.backup.BackupCases;
import io.tamada.features.clusters.changeover.ChangeoverCases;
import io.tamada.features.clusters.lifecycle.LifecycleCases;
import io.tamada.features.imports.run.ImportCases;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.restart.RestartCases;
import io.tamada.features.regions.change.RegionCases;
import io.tamada.features.rotation.RotationCases;
import io.tamada.features.topology.change.TopologyCases;
import io.tamada.features.upgrade.UpgradeCases;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The cases of all features. `OperationModelsTest` fails if a kind of operation has none.
public final class OperationCatalog {
    public static final List<PairCase> CASES =
            Stream.of(
                            RestartCases.ALL,
                            BackupCases.ALL,
                            ImportCases.ALL,
                            RotationCases.ALL,
                            UpgradeCases.ALL,
                            TopologyCases.ALL,
                            RegionCases.ALL,
                            LifecycleCases.ALL,
                            ChangeoverCases.ALL)
                    .flatMap(List::stream)
                    .toList();

    private OperationCatalog() {}

    static PairCase named(String name) {
        return CASES.stream()
                .filter(it -> it.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(name));
    }

    static String kindOf(PairCase operation) {
        return operation.name().split(" ", -1)[0];
    }

    /// Returns the kind that a case runs.
    ///
    /// @param directory receives the files of the agents.
    public static OperationKind instantiate(PairCase operation, Path directory) {
        return operation.setup().apply(PairRun.newCluster(directory)).request().kind();
    }
}
