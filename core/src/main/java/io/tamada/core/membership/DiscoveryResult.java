package io.tamada.core.membership;

import java.util.List;

/// What one source said about where the nodes are. It may lead us to a node and authorises none.
public sealed interface DiscoveryResult {

    /// The source, as it is named in the configuration; never with a secret in it.
    String source();

    /// A well-formed list for this application, of a reasonable size. It is trusted only if it also
    /// contains a live node.
    record Listed(String source, List<Location> locations) implements DiscoveryResult {
        public Listed {
            locations = List.copyOf(locations);
        }
    }

    /// No answer, or none that can be believed. It changes nothing.
    record Unusable(String source, String reason) implements DiscoveryResult {}

    /// @param host as listed, without its port: the port there belongs to the platform.
    /// @param expireAtEpochMillis until when the platform keeps the row without news; zero when it
    ///     does not say.
    record Location(String host, long expireAtEpochMillis) {}
}
