package io.tamada.features.insights;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class StatementsSetupTest {

    private static List<String> commands(
            boolean isInstalled, boolean isLoaded, boolean isCreated, String libraries) {
        StatementsSetup setup =
                StatementsSetup.of(
                        new StatementsSetup.ExtensionState(
                                isInstalled, isLoaded, isCreated, libraries, "postgres"));
        return setup == null
                ? List.of()
                : setup.steps().stream()
                        .map(step -> Objects.requireNonNullElse(step.command(), step.description()))
                        .toList();
    }

    @Test
    void theOtherLibrariesStayLoaded() {
        assertThat(commands(true, false, false, "auto_explain"))
                .containsExactly(
                        "tamada config edit --pg 'shared_preload_libraries=auto_explain,pg_stat_statements'",
                        "tamada restart --rolling",
                        "CREATE EXTENSION pg_stat_statements;");
    }

    @Test
    void onlyTheRemainingStepsAreListed() {
        assertThat(commands(false, false, false, "").getFirst()).startsWith("Install");
        assertThat(commands(true, false, true, "pg_stat_statements"))
                .containsExactly("tamada restart --rolling");
        assertThat(commands(true, true, true, "pg_stat_statements")).isEmpty();
    }
}
