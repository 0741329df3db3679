package io.tamada.haproxy;

/// How connections are distributed over the standbys and over the poolers.
///
/// A client cancels a query on a new connection, and only the server that runs the query can act on
/// that request. Only [#SOURCE] sends both connections to the same server.
public enum ReadBalance {
    /// All connections from one client address go to the same server.
    SOURCE("source"),
    /// Each server in turn. Suits short sessions of similar cost.
    ROUND_ROBIN("roundrobin"),
    /// The server with the fewest connections. Suits long sessions, such as those of connection
    /// pools: a standby that comes back is filled first.
    LEAST_CONNECTIONS("leastconn");

    private final String algorithm;

    ReadBalance(String algorithm) {
        this.algorithm = algorithm;
    }

    /// The argument of HAProxy's `balance` directive.
    public String algorithm() {
        return algorithm;
    }
}
