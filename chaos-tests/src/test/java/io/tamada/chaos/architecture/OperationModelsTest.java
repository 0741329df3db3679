package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.tamada.chaos.operations.OperationCatalog;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.OperationKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OperationModelsTest {
    /// The subclass inherits the tests that kill the runner and cancel the operation at every
    /// point.
    @Test
    void everyKindOfOperationHasAModelTest() {
        List<JavaClass> kinds = kinds();

        assertThat(kinds).extracting(JavaClass::getSimpleName).contains("RollingRestart");
        assertThat(kinds)
                .allSatisfy(kind ->
                        assertThat(modelTestOf(kind))
                                .content()
                                .contains("extends OperationContract<"));
    }

    /// One class can implement several kinds. The cases of such a class are generated from the enum
    /// that tells its kinds apart.
    @Test
    void everyKindOfOperationTakesPartInThePairs(
            @TempDir(factory = HostModel.MemoryTempDirFactory.class) Path directory) {
        List<String> classes = new ArrayList<>();
        for (PairCase operation : OperationCatalog.CASES) {
            OperationKind kind = OperationCatalog.instantiate(operation, directory);
            assertThat(operation.name() + " ").startsWith(kind.name() + " ");
            classes.add(kind.getClass().getName());
        }

        assertThat(kinds()).extracting(JavaClass::getName).isSubsetOf(classes);
    }

    private static List<JavaClass> kinds() {
        return FeatureBoundariesTest.CLASSES.stream()
                .filter(type ->
                        !type.getSource().orElseThrow().getUri().toString().contains("-tests.jar"))
                .filter(type ->
                        !type.isInterface()
                                && type.isAssignableTo(
                                        "io.tamada.features.operations.model.OperationKind"))
                .toList();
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
