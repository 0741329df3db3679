/// Reads and validates the settings of one agent. They come from a YAML file in the format of
/// Patroni, which environment variables override, and are returned as immutable records.
///
/// [io.tamada.config.NodeSchema] and one `...Schema` class for each large section declare the
/// settings. The matching `...Reader` class reads them by their definitions, and applies the rules
/// that involve several settings. The settings of features are read generically into
/// [io.tamada.config.NodeValues]. Every value carries its origin, so that an error names the file,
/// the line and the key.
@NullMarked
package io.tamada.config;

import org.jspecify.annotations.NullMarked;
