package io.tamada.features.pooler;

import java.util.Locale;

/// The two poolers of a member, in the order of their ports.
public enum PoolerAccess {
    READ_WRITE("/pooler"),
    READ_ONLY("/pooler/read-only");

    private final String path;

    PoolerAccess(String path) {
        this.path = path;
    }

    /// The path of the pooler's health check.
    String path() {
        return path;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
