/// The settings schema. A [io.tamada.platform.settings.SettingDefinition] declares one setting of a
/// node's configuration file or of the dynamic configuration: its key, type, default and
/// description, and when a change takes effect. Validation, the check for unknown keys, environment
/// variables and the reference page are all derived from these definitions.
/// [io.tamada.platform.settings.ClusterSettings] declares the built-in settings of the dynamic
/// configuration, and `NodeSchema` in the module `config` declares those of the file.
///
/// This package reads no documents. The module `config` reads the node's file, and `dcs` reads the
/// dynamic configuration. A feature declares its settings in its own module, and they reach the
/// schema through a [io.tamada.platform.settings.SettingsProvider].
@NullMarked
package io.tamada.platform.settings;

import org.jspecify.annotations.NullMarked;
