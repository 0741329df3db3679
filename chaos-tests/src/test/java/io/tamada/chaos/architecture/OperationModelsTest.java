package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperationModelsTest {
    /// The subclass inherits the tests that kill the runner and cancel the operation at every
    /// point.
    @Test
    void everyKindOfOperationHasAModelTest() {
        List<JavaClass> kinds =
                FeatureBoundariesTest.CLASSES.stream()
                        .filter(
                                type ->
                                        !type.isInterface()
                                                && type.isAssignableTo(
                                                        "io.tamada.features.operations.model.OperationKind"))
                        .toList();

        assertThat(kinds).extracting(JavaClass::getSimpleName).contains("RollingRestart");
        assertThat(kinds)
                .allSatisfy(
                        kind ->
                                assertThat(modelTestOf(kind))
                                        .content()
                                        .contains("extends OperationContract<"));
    }

    private static Path modelTestOf(JavaClass kind) {
        return Path.of(
                "..",
                "features",
                FeatureBoundariesTest.moduleOf(kind),
                "src/test/java",
                kind.getName().replace('.', '/') + "ModelTest.java");
    }
}
