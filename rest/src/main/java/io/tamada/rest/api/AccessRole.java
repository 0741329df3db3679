package io.tamada.rest.api;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a client may do. Each role includes those before it.
public enum AccessRole {
    /// Reads the status and the metrics.
    VIEWER,
    /// Also switches over, restarts, backs up and reads logs.
    OPERATOR,
    /// Also reads passwords, changes the configuration, restores and destroys.
    ADMIN;

    /// Returns null if the text names no role.
    public static @Nullable AccessRole parse(String text) {
        return Stream.of(values())
                .filter(role -> role.name().equalsIgnoreCase(text.strip()))
                .findFirst()
                .orElse(null);
    }

    public boolean includes(AccessRole other) {
        return compareTo(other) >= 0;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
