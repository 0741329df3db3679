package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.InstalledFeatures;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the features use only what other features export. Maven refuses a cycle among them.
@Tag("slow")
class FeatureBoundariesTest {

    private static final String FEATURES = "io.tamada.features.";

    /// A feature exports its package `shared`. The modules below are libraries for all features,
    /// and export these packages instead.
    private static final Set<String> LIBRARY_PACKAGES =
            Set.of(
                    FEATURES + "logical",
                    FEATURES + "operations",
                    FEATURES + "operations.model",
                    FEATURES + "operations.command");

    static final JavaClasses CLASSES = imported();

    private static JavaClasses imported() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(it -> !it.contains("-tests.jar"))
                .importPackages("io.tamada.features", "io.tamada.agent");
    }

    /// Returns the name of the module below `features`; empty for any other class.
    static String moduleOf(JavaClass type) {
        String name = type.getPackageName();
        return name.startsWith(FEATURES)
                ? name.substring(FEATURES.length()).replaceFirst("\\..*", "")
                : "";
    }

    private static boolean isInFeature(JavaClass type) {
        return !moduleOf(type).isEmpty()
                && !moduleOf(type).equals("api")
                && !type.getSimpleName().equals("package-info");
    }

    private static List<String> dependencies(BiPredicate<JavaClass, JavaClass> forbidden) {
        return CLASSES.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(it -> forbidden.test(it.getOriginClass(), it.getTargetClass()))
                .map(Dependency::getDescription)
                .toList();
    }

    /// This also finds a feature that lacks its file in `META-INF/services`.
    @Test
    void everyFeatureHasOneProviderWithTheNameOfItsPackage() {
        assertThat(
                        CLASSES.stream()
                                .filter(FeatureBoundariesTest::isInFeature)
                                .map(FeatureBoundariesTest::moduleOf)
                                .filter(module -> !module.equals("logical"))
                                .distinct())
                .contains("pooler")
                .containsExactlyInAnyOrderElementsOf(
                        InstalledFeatures.providers().stream().map(FeatureProvider::name).toList());
    }

    @Test
    void aFeatureDoesNotUseTheInternalsOfAnotherFeature() {
        assertThat(
                        dependencies((from, to) ->
                                isInFeature(from)
                                        && isInFeature(to)
                                        && !moduleOf(from).equals(moduleOf(to))
                                        && !to.getPackageName()
                                                .equals(FEATURES + moduleOf(to) + ".shared")
                                        && !LIBRARY_PACKAGES.contains(to.getPackageName())))
                .isEmpty();
    }

    @Test
    void aFeatureDoesNotUseTheAgentOrTheCommandLine() {
        assertThat(
                        dependencies((from, to) ->
                                !moduleOf(from).isEmpty()
                                        && to.getName().matches("io\\.tamada\\.(agent|cli)\\..*")))
                .isEmpty();
    }

    @Test
    void theAgentNamesNoFeature() {
        assertThat(dependencies((from, to) -> !isInFeature(from) && isInFeature(to))).isEmpty();
    }

    @Test
    void theCommandLineNamesNoFeature() {
        JavaClasses commandLine =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(it -> !it.contains("-tests.jar"))
                        .importPackages("io.tamada.cli");
        assertThat(commandLine).isNotEmpty();
        assertThat(
                        commandLine.stream()
                                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                                .filter(it -> isInFeature(it.getTargetClass()))
                                .map(Dependency::getDescription))
                .isEmpty();
    }

    /// A virtual thread does not inherit the feature's thread group, so its uncaught exception
    /// would halt the agent.
    @Test
    void aFeatureDoesNotStartVirtualThreads() {
        assertThat(
                        CLASSES.stream()
                                .filter(FeatureBoundariesTest::isInFeature)
                                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                                .filter(call ->
                                        call.getName().matches("ofVirtual|.*VirtualThread.*")))
                .isEmpty();
    }
}
