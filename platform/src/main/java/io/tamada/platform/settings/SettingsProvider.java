package io.tamada.platform.settings;

import java.util.List;

/// Adds settings to the schema. Implementations are found with [java.util.ServiceLoader]. A feature
/// does not implement this interface itself: `features/api` registers one provider that collects
/// the settings of all features.
public interface SettingsProvider {

    /// Returns settings of either scope. Every key must begin with `tamada.`.
    List<SettingDefinition<?>> settings();
}
