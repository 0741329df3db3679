package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.SettingTrees;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.YamlDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The configuration file of a new node before it is installed, and what the agent reads from it.
record NodeDraft(NodePlan plan, String text, AgentSettings settings, DcsSettings store) {

    /// @param environment its `PATRONI_*` variables become part of the file.
    /// @param scratch a private directory.
    /// @throws CommandException if the agent would refuse the file, or would read another value
    ///     than was given.
    static NodeDraft of(
            NodePlan plan,
            Map<String, Object> config,
            Map<String, String> environment,
            Path scratch)
            throws CommandException, IOException {
        Map<String, String> overrides = new HashMap<>(environment);
        // The plan has these passwords already, unless an option or an answer has replaced them.
        for (ClusterAccount account : ClusterAccount.values()) {
            overrides.remove(account.passwordVariable());
        }
        // The secrets of a repository belong in the secret store, not in the file.
        overrides
                .keySet()
                .removeIf(name -> name.startsWith(plan.options().extension.variablePrefix()));
        String text =
                GeneratedConfig.text(
                        SettingTrees.overlaid(config, YamlDocument.ofEnvironment(overrides)),
                        List.of());
        Path file = Files.writeString(scratch.resolve("draft.yml"), text);
        AgentSettings settings =
                switch (SettingsReader.read(file, overrides)) {
                    case SettingsResult.Loaded(var loaded, _) -> loaded;
                    case SettingsResult.Refused(var errors, _) -> throw refused(errors, file);
                };
        for (ClusterAccount account : ClusterAccount.values()) {
            if (!plan.password(account).equals(account.password(settings))) {
                throw CommandException.invalid(
                        account.option,
                        "an invisible character that the configuration file cannot hold",
                        "a password without it");
            }
        }
        same("--cluster", plan.cluster(), settings.scope(), "PATRONI_SCOPE");
        same(
                "--data-dir",
                plan.data(),
                settings.postgresql().dataDirectory(),
                "PATRONI_POSTGRESQL_DATA_DIR");
        return switch (DcsSettings.read(file, null, overrides)) {
            case DcsSettings.DcsSettingsResult.Loaded(var store) ->
                    new NodeDraft(plan, text, settings, store);
            case DcsSettings.DcsSettingsResult.Refused(var errors) -> throw refused(errors, file);
        };
    }

    /// The CA and the directories that `setup` creates depend on these values.
    private static void same(String option, Object planned, Object read, String variable)
            throws CommandException {
        if (!planned.equals(read)) {
            throw CommandException.invalid(
                    option,
                    "that the agent would use '%s' instead of '%s'".formatted(read, planned),
                    "a value without surrounding spaces, and no other value in " + variable);
        }
    }

    private static CommandException refused(List<String> errors, Path file) {
        return CommandException.usage(
                String.join("\n", errors).replace(file.toString(), "the new configuration"));
    }
}
