package io.tamada.config;

import java.util.List;

/// The result of reading the settings. Each error or warning is one line for the operator that
/// gives the location, the key, what was found and what was expected.
public sealed interface SettingsResult {

    List<String> warnings();

    record Loaded(AgentSettings settings, List<String> warnings) implements SettingsResult {}

    record Refused(List<String> errors, List<String> warnings) implements SettingsResult {}
}
