package io.tamada.features.imports.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SamplePlans;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.DurableOperation;
import java.util.List;

/// The imports in the tests of all pairs, and what an import promises.
public final class ImportCases {
    public static final List<PairCase> ALL =
            List.of(of(ImportMethod.LOGICAL, "shop"), of(ImportMethod.FILE, "archive"));

    private ImportCases() {}

    private static PairCase of(ImportMethod method, String database) {
        return new PairCase(
                ImportPlan.KIND + " " + database,
                PairCase.SetupPhase.CONTENTS,
                cluster -> {
                    var model =
                            new ImportModel(cluster, SamplePlans.of(method).withDatabase(database));
                    return new PairCase.PreparedCase(
                            model.request(),
                            operation -> {
                                if (PairCase.hasSucceeded(operation)) {
                                    assertImported(model);
                                } else {
                                    assertRemoved(model, operation);
                                }
                            });
                });
    }

    static void assertImported(ImportModel model) {
        assertThat(model.target()).as("the imported database").isEqualTo(ImportSite.CopyStage.OPEN);
        assertThat(model.isBlocked).isEqualTo(model.plan.method() != ImportMethod.FILE);
        assertThat(List.of(model.hasSlot, model.hasMarks(), model.hasLogin, model.isSubscribed()))
                .containsOnly(false);
    }

    /// The feature deletes the login of an operation that has executed nothing.
    static void assertRemoved(ImportModel model, DurableOperation operation) {
        assertThat(model.target()).as("the database of the failed import").isNull();
        assertThat(
                        List.of(
                                model.hasSlot,
                                model.hasSchema,
                                model.isBlocked,
                                model.hasLogin && operation.steps().getFirst().executed()))
                .containsOnly(false);
    }
}
