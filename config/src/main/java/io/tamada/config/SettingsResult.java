package io.tamada.config;

import java.util.List;

/// The result of reading the settings. Each error or warning is one line for the operator that
/// gives the location, the key, what was found and what was expected.
public sealed interface SettingsResult {

    List<String> warnings();

    /// Also refuses a file with an [UnsupportedSetting]. Use this to validate a file, and not to
    /// start an agent.
    default SettingsResult strict() {
        if (!(this instanceof Loaded loaded)) {
            return this;
        }
        List<String> errors =
                loaded.settings().bootstrap().unsupported().stream().map(Object::toString).toList();
        return errors.isEmpty()
                ? this
                : new Refused(
                        errors, warnings().stream().filter(it -> !errors.contains(it)).toList());
    }

    record Loaded(AgentSettings settings, List<String> warnings) implements SettingsResult {}

    record Refused(List<String> errors, List<String> warnings) implements SettingsResult {}
}
