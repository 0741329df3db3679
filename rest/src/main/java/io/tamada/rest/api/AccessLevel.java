package io.tamada.rest.api;

/// Who may call an endpoint. New endpoints use [#PUBLIC] or [#AUTHENTICATED]; [#TOKEN] is for a
/// machine that has no credentials yet. The other levels exist for the endpoints outside `/v1`.
public enum AccessLevel {
    /// Anyone who can connect, even if reads require a login. It is for the `GET` endpoints on
    /// which high availability, probes or the login itself depend.
    OPEN,

    /// Anyone who can connect or, if reads require a login, every role. It is valid only for `GET`
    /// endpoints that reveal no secret.
    PUBLIC,

    /// A client that passes the allowlist and presents an access token, the password or a client
    /// certificate. The endpoint also declares [RequiresRole].
    AUTHENTICATED,

    /// Anyone who can connect. The endpoint itself verifies a join token in the request.
    TOKEN,

    /// A client that passes the configured checks, as in Patroni. If none is configured, only the
    /// local machine and the cluster's members are accepted.
    OPERATOR,

    /// Like [#OPERATOR], and the request must carry the header [Caller#OPERATOR_HEADER], which a
    /// page of another origin cannot send.
    DASHBOARD,

    /// Another agent: a client with the password or, if none is configured, a member's address.
    MEMBER
}
