package io.tamada.haproxy;

import org.jspecify.annotations.Nullable;

/// The backends of the configuration. Each has a server for every slot; the health check
/// alone decides which of them take connections.
public enum ProxyBackend {
    PRIMARY("primary", "/primary"),
    REPLICAS("replicas", "/replica"),
    POOLERS("poolers", "/pooler"),
    READ_POOLERS("read_poolers", "/pooler/read-only"),
    LOCAL_REPLICAS("local_replicas", "/replica"),
    LOCAL_READ_POOLERS("local_read_poolers", "/pooler/read-only");

    private final String label;
    private final String checkPath;

    ProxyBackend(String label, String checkPath) {
        this.label = label;
        this.checkPath = checkPath;
    }

    /// The backend of this name, or null if Tamada generates none of that name.
    static @Nullable ProxyBackend labelled(String label) {
        for (ProxyBackend backend : values()) {
            if (backend.label.equals(label)) {
                return backend;
            }
        }
        return null;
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
        return this == POOLERS || this == READ_POOLERS || this == LOCAL_READ_POOLERS;
    }

    /// Whether it has only the members of the proxy's site, and exists only if the proxy has one.
    boolean isLocal() {
        return this == LOCAL_REPLICAS || this == LOCAL_READ_POOLERS;
    }
}
