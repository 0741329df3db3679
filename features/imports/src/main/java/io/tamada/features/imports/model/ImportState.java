package io.tamada.features.imports.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;

/// What an import is doing.
public enum ImportState {
    @JsonProperty("preparing")
    PREPARING,
    @JsonProperty("dumping")
    DUMPING,
    @JsonProperty("restoring")
    RESTORING,
    @JsonProperty("catching_up")
    CATCHING_UP,
    @JsonProperty("comparing")
    COMPARING,
    /// The copy is verified and follows the source, until the operator finishes the import.
    @JsonProperty("in_step")
    IN_STEP,
    @JsonProperty("finishing")
    FINISHING,
    /// Applications can use the database, and the import is cleaning up.
    @JsonProperty("open")
    OPEN,
    @JsonProperty("finished")
    FINISHED,
    /// The import has failed or was cancelled, and is removing what it has created.
    @JsonProperty("undoing")
    UNDOING,
    @JsonProperty("cancelled")
    CANCELLED,
    @JsonProperty("failed")
    FAILED;

    public boolean hasEnded() {
        return this == FINISHED || this == CANCELLED || this == FAILED;
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
