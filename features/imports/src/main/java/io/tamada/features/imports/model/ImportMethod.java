package io.tamada.features.imports.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/// How the rows arrive.
public enum ImportMethod {
    /// A dump from the snapshot of a slot, followed by logical replication.
    @JsonProperty("logical")
    LOGICAL,
    /// A dump of a running server, whose writes stop for that time.
    @JsonProperty("dump")
    DUMP,
    /// A dump that the operator has uploaded.
    @JsonProperty("file")
    FILE;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
