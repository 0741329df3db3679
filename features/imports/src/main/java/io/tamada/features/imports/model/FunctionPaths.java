package io.tamada.features.imports.model;

import com.fasterxml.jackson.annotation.JsonProperty;

/// Says which functions get a search path for the time of a restore, which has none.
public enum FunctionPaths {
    @JsonProperty("all")
    ALL,
    /// An index needs a function in SQL that is not immutable to be inlined, which a search path
    /// would prevent.
    @JsonProperty("except_inlined")
    EXCEPT_INLINED,
    /// The script has a search path of its own, which its functions expect.
    @JsonProperty("none")
    NONE
}
