package io.tamada.chaos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The packages of the module `agent` in one order: each sees only those that stand before it.
class AgentPackagesTest {

    private static final List<String> ORDER =
            List.of(
                    "agent.settings",
                    "agent.log",
                    "agent.companion",
                    "agent.locations",
                    "agent.cluster",
                    "agent.guard",
                    "agent.fencing",
                    "agent.journal",
                    "agent.release",
                    "agent.etcd",
                    "agent.run",
                    "agent.incident",
                    "agent.pooler",
                    "agent.events",
                    "agent.monitoring",
                    "agent",
                    "agent.node",
                    "agent.demo");

    private static final JavaClasses AGENT =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("io.tamada.agent");

    private static String named(String name) {
        return "io.tamada." + name;
    }

    @Test
    void everyPackageHasItsPlaceInTheOrder() {
        assertThat(AGENT.stream().map(JavaClass::getPackageName).collect(Collectors.toSet()))
                .containsExactlyInAnyOrderElementsOf(
                        ORDER.stream().map(AgentPackagesTest::named).toList());
    }

    @Test
    void noPackageSeesOneThatStandsAfterIt() {
        for (int i = 0; i < ORDER.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(named(ORDER.get(i)))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            ORDER.subList(i + 1, ORDER.size()).stream()
                                    .map(AgentPackagesTest::named)
                                    .toArray(String[]::new))
                    .check(AGENT);
        }
    }
}
