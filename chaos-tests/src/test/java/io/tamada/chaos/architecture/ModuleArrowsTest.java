package io.tamada.chaos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the modules depend on each other in one direction only, and that each library is
/// used in one place, so that replacing the library changes only that place.
@Tag("slow")
class ModuleArrowsTest {

    /// The root packages of the modules. A module may depend only on those that precede it.
    private static final List<String> MODULES =
            List.of(
                    "core",
                    "platform",
                    "dcs",
                    "rest",
                    "haproxy",
                    "postgres",
                    "config",
                    "node",
                    "command",
                    "demo",
                    "features",
                    "agent",
                    "cli");

    private static final JavaClasses ALL = imported();

    private static JavaClasses imported() {
        // The insides of the libraries and of the JDK are not asked about, and there are many.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(it -> !it.contains("-tests.jar"))
                .importPackages(MODULES.stream().map("io.tamada."::concat).toList());
    }

    /// A rule over classes that were not found would hold for ever.
    @ParameterizedTest
    @FieldSource("MODULES")
    void everyModuleIsLookedAt(String module) {
        long found =
                ALL.stream()
                        .filter(type ->
                                type.getPackageName().startsWith("io.tamada." + module)
                                        && !type.getSimpleName().equals("package-info"))
                        .count();
        assertThat(found).isPositive();
    }

    @Test
    void theCoreSeesNoOtherModuleAndNoLibrary() {
        noClasses()
                .that()
                .resideInAPackage("io.tamada.core..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages("io.tamada.core..", "java..", "org.jspecify..")
                .check(ALL);
    }

    @Test
    void theCertificatesSeeNoOtherModuleAndNoLibrary() {
        noClasses()
                .that()
                .resideInAPackage("io.tamada.platform.tls..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        "io.tamada.platform.tls..", "java..", "javax..", "org.jspecify..")
                .check(ALL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dcs", "rest", "haproxy", "postgres"})
    void theModulesAroundTheCoreDoNotSeeEachOther(String module) {
        List<String> others = new ArrayList<>();
        for (String other : List.of("dcs", "rest", "haproxy", "postgres", "agent", "cli")) {
            if (!other.equals(module)) {
                others.add("io.tamada." + other + "..");
            }
        }
        noClasses()
                .that()
                .resideInAPackage("io.tamada." + module + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(others.toArray(String[]::new))
                .check(ALL);
    }

    @Test
    void noModuleDependsOnALaterOne() {
        for (int i = 0; i < MODULES.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage("io.tamada." + MODULES.get(i) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            MODULES.stream()
                                    .skip(i + 1L)
                                    .map(later -> "io.tamada." + later + "..")
                                    .toArray(String[]::new))
                    .check(ALL);
        }
    }

    /// Each package of these modules sees only those below it; the one on top counts, too.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.tamada.platform",
                "io.tamada.postgres",
                "io.tamada.config",
                "io.tamada.node",
                "io.tamada.features",
                "io.tamada.agent",
                "io.tamada.cli"
            })
    void thePackagesOfAModuleHaveNoCycles(String module) {
        slices().assignedFrom(new PackagesOf(module)).should().beFreeOfCycles().check(ALL);
    }

    @Test
    void onlyDcsSeesEtcd() {
        onlyIn(List.of("io.tamada.dcs.."), "io.grpc..", "io.etcd..", "com.google.protobuf..");
    }

    @Test
    void onlyRestFeaturesAndTheWiringSeeMicronaut() {
        onlyIn(
                List.of("io.tamada.rest..", "io.tamada.features..", "io.tamada.agent.run.."),
                "io.micronaut..");
    }

    @Test
    void nettyIsSeenOnlyByThoseWhoSpeakOverIt() {
        onlyIn(
                List.of(
                        "io.tamada.platform.http..",
                        "io.tamada.rest..",
                        "io.tamada.dcs..",
                        "io.tamada.agent.run.."),
                "io.netty..");
    }

    @Test
    void thereIsOneHttpClient() {
        onlyIn(List.of(), "java.net.http..");
        noClasses().should().dependOnClassesThat().areAssignableTo(URLConnection.class).check(ALL);
    }

    @Test
    void nobodySeesVertx() {
        onlyIn(List.of(), "io.vertx..");
    }

    @Test
    void onlyPostgresControlAndTheDemoSpeakSql() {
        onlyIn(
                List.of("io.tamada.postgres..", "io.tamada.demo.."),
                "java.sql..",
                "javax.sql..",
                "org.postgresql..");
    }

    @Test
    void onlyTheSettingsReadYaml() {
        onlyIn(List.of("io.tamada.config.."), "org.snakeyaml..", "org.yaml..");
    }

    @Test
    void onlyCommandsSeeTheCommandLineLibrary() {
        onlyIn(
                List.of(
                        "io.tamada.command..",
                        "io.tamada.demo..",
                        "io.tamada.features..",
                        "io.tamada.cli.."),
                "picocli..");
    }

    @Test
    void foreignFunctionsAreCalledInOnePlace() {
        onlyIn(List.of("io.tamada.platform.os.."), "java.lang.foreign..");
    }

    @Test
    void processesAreStartedOnlyByThoseWhoLookAfterThem() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.tamada.postgres..",
                        "io.tamada.agent.guard..",
                        "io.tamada.agent.release..",
                        "io.tamada.cli.editor..",
                        "io.tamada.node.etcd..",
                        "io.tamada.platform.process..",
                        "io.tamada.platform.supervision..",
                        "io.tamada.demo..")
                .should()
                .dependOnClassesThat()
                .areAssignableTo(ProcessBuilder.class)
                .orShould()
                .callMethodWhere(
                        new DescribedPredicate<JavaMethodCall>("Runtime.exec") {
                            @Override
                            public boolean test(JavaMethodCall call) {
                                return call.getTargetOwner().isEquivalentTo(Runtime.class)
                                        && call.getName().equals("exec");
                            }
                        })
                .check(ALL);
    }

    /// Fields that nobody has set would be null whatever their types say; a copy has them all. Only
    /// the record itself makes its first one so.
    @Test
    void noRecordIsBuiltFromNothing() {
        noClasses()
                .should()
                .callMethodWhere(
                        new DescribedPredicate<JavaMethodCall>("Builder.builder()") {
                            @Override
                            public boolean test(JavaMethodCall call) {
                                String builder = call.getTargetOwner().getName();
                                return builder.matches("io[.]tamada[.].*Builder")
                                        && !builder.equals(
                                                call.getOriginOwner().getName() + "Builder")
                                        && call.getName().equals("builder")
                                        && call.getTarget().getRawParameterTypes().isEmpty();
                            }
                        })
                .check(ALL);
    }

    @Test
    void noNameHidesWhatAClassDoes() {
        for (String suffix : List.of("Impl", "Manager", "Helper", "Util", "Utils", "Handler")) {
            noClasses().should().haveSimpleNameEndingWith(suffix).check(ALL);
        }
    }

    private record PackagesOf(String root) implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            return name.equals(root) || name.startsWith(root + ".")
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the packages of " + root;
        }
    }

    private static void onlyIn(List<String> places, String... libraries) {
        List<String> allowed = new ArrayList<>(places);
        Collections.addAll(allowed, libraries);
        noClasses()
                .that()
                .resideOutsideOfPackages(allowed.toArray(String[]::new))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries)
                .check(ALL);
    }
}
