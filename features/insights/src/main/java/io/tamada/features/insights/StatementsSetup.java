package io.tamada.features.insights;

import io.tamada.command.ShellWord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Explains how to enable `pg_stat_statements`.
///
/// @param steps the steps that remain, in order.
record StatementsSetup(String reason, List<StatementsSetupStep> steps) {

    private static final String NAME = "pg_stat_statements";

    /// One step of the setup.
    ///
    /// @param command a shell command or an SQL statement.
    record StatementsSetupStep(String description, @Nullable String command) {}

    /// @param libraries the value of `shared_preload_libraries` after the next restart.
    /// @param database the database in which the agent runs its queries.
    record ExtensionState(
            boolean isInstalled,
            boolean isLoaded,
            boolean isCreated,
            String libraries,
            String database) {}

    /// Returns null if the extension is usable.
    static @Nullable StatementsSetup of(ExtensionState state) {
        List<StatementsSetupStep> steps = new ArrayList<>();
        if (!state.isInstalled()) {
            steps.add(
                    new StatementsSetupStep(
                            "Install the contrib package of this PostgreSQL version on every node. Without it, the server cannot start with the library.",
                            null));
        }
        if (!state.isLoaded() && !state.libraries().contains(NAME)) {
            String libraries = state.libraries().isBlank() ? NAME : state.libraries() + "," + NAME;
            steps.add(
                    new StatementsSetupStep(
                            "Add the library to shared_preload_libraries.",
                            "tamada config edit --pg "
                                    + ShellWord.of("shared_preload_libraries=" + libraries)));
        }
        if (!state.isLoaded()) {
            steps.add(
                    new StatementsSetupStep(
                            "Restart PostgreSQL on all members.", "tamada restart --rolling"));
        }
        if (!state.isCreated()) {
            steps.add(
                    new StatementsSetupStep(
                            onPrimary("Create", state.database()),
                            "CREATE EXTENSION " + NAME + ";"));
        }
        return steps.isEmpty()
                ? null
                : new StatementsSetup("The extension " + NAME + " is not enabled.", steps);
    }

    /// `pg_upgrade` keeps the old version of an extension, whose view has other columns.
    static StatementsSetup outdated(String database) {
        return new StatementsSetup(
                "The extension " + NAME + " is older than version 1.8.",
                List.of(
                        new StatementsSetupStep(
                                onPrimary("Update", database),
                                "ALTER EXTENSION " + NAME + " UPDATE;")));
    }

    private static String onPrimary(String verb, String database) {
        return "%s the extension as a superuser, in the database %s of the primary."
                .formatted(verb, database);
    }
}
