package io.tamada.haproxy;

/// What came of a call to the runtime socket.
public sealed interface RuntimeResponse {

    /// HAProxy's own words; empty for most changes.
    record Text(String text) implements RuntimeResponse {}

    /// The call failed or was refused. It may have been carried out if it only timed out.
    record Failed(String reason) implements RuntimeResponse {}
}
