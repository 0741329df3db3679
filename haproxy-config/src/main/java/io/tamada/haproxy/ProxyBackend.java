package io.tamada.haproxy;

/// The backends of the configuration. Each has a server for every slot; the health check
/// alone decides which of them take connections.
public enum ProxyBackend {
    PRIMARY("primary", "/primary"),
    REPLICAS("replicas", "/replica"),
    POOLERS("poolers", "/pooler"),
    READ_POOLERS("read_poolers", "/pooler/read-only");

    private final String label;
    private final String checkPath;

    ProxyBackend(String label, String checkPath) {
        this.label = label;
        this.checkPath = checkPath;
    }

    /// Its name in the configuration file and on the runtime socket.
    String label() {
        return label;
    }

    /// The REST path that answers 200 where this backend's connections may go.
    String checkPath() {
        return checkPath;
    }

    /// Whether it is there only with pooling.
    boolean isPooled() {
        return this == POOLERS || this == READ_POOLERS;
    }
}
