package io.tamada.core.cluster;

import java.util.Locale;

/// A role that can have its own `parameters`, `pg_hba` and `pg_ident`.
public enum ConfiguredRole {
    PRIMARY,
    REPLICA,
    STANDBY_LEADER;

    /// Returns the key of this role's variant of a setting, such as `pg_hba_primary`.
    public String keyOf(String general) {
        return general + "_" + label();
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
