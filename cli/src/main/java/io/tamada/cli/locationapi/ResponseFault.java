package io.tamada.cli.locationapi;

/// A fault in the responses. Each one has been observed on real platforms or is plausible there.
public enum ResponseFault {
    NONE,
    /// The response is well-formed but has no rows.
    EMPTY,
    /// The last row is missing.
    PARTIAL,
    /// The rows are those of the moment at which the fault was injected.
    STALE,
    /// The response is an HTML page instead of JSON.
    HTML,
    /// The status is 500.
    FAILURE,
    /// The status is 200, but the body reports an error.
    ERROR_INSIDE,
    /// The response is delayed beyond any reasonable timeout.
    SLOW,
    /// The rows belong to another application.
    WRONG_NAME,
    /// Every row appears twice.
    DUPLICATES,
    /// Every row has an address that no node uses.
    MOVED,
    /// The response is truncated.
    TORN
}
