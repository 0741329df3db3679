package io.tamada.platform.settings;

/// The form of a setting's value, which determines how an environment variable is parsed.
public enum ValueShape {
    /// The text is used as it is, so that a password such as 0123 does not become a number.
    TEXT,
    /// A number or a Boolean value, according to the rules of YAML.
    SCALAR,
    /// A YAML list, with or without its brackets.
    LIST,
    /// A YAML mapping, with or without its braces.
    MAPPING
}
