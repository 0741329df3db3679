package io.tamada.cli.locationapi;

/// What is wrong with the answers; each has been seen of real platforms, or is what one would fear.
public enum ResponseFault {
    NONE,
    /// Well-formed, and without any row.
    EMPTY,
    /// The last row is missing.
    PARTIAL,
    /// The rows of the moment at which the lie began.
    STALE,
    /// A page for people instead of JSON.
    HTML,
    /// Status 500.
    FAILURE,
    /// Status 200, and an error inside.
    ERROR_INSIDE,
    /// The answer takes longer than anybody should wait.
    SLOW,
    /// Rows of another application.
    WRONG_NAME,
    /// Every row twice.
    DUPLICATES,
    /// Every row at an address where nobody is.
    MOVED,
    /// The answer ends in the middle.
    TORN
}
