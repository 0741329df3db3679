package io.tamada.features.api;

import org.jspecify.annotations.Nullable;

/// The ports at which a node routes clients to the primary and to the standbys.
///
/// @param pooled whether they are those of the poolers, and not of HAProxy.
/// @param writable whether the write port leads to a server at present.
public record ClientPorts(int write, int read, boolean pooled, boolean writable) {

    /// Implemented by the feature that runs the poolers.
    public interface PoolerPorts {

        /// Returns null unless a pooler of this node accepts clients on all its addresses.
        @Nullable ClientPorts poolerPorts();
    }

    /// Implemented by the feature that runs HAProxy.
    public interface ProxyPorts {

        /// Returns null unless the HAProxy of this node accepts clients on all its addresses.
        @Nullable ClientPorts proxyPorts();

        /// Returns the write port of [#proxyPorts], or zero unless every node is to run HAProxy.
        /// This method does not wait for HAProxy.
        int directPort();
    }

    /// Whether a program that listens on this host also gets clients of an address that is added
    /// later.
    public static boolean isWildcard(String host) {
        return host.equals("*") || host.equals("0.0.0.0");
    }
}
