package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.net.HostPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `etcd3`, which configures the connection to the DCS.
///
/// @param hosts the client endpoints; at least one unless `search` has a domain.
/// @param username null if no authentication is used.
/// @param cacert the PEM file with the CA certificates; null for those of the system.
/// @param cert the path of the client certificate.
/// @param key the path of the client key; null if it is in `cert`.
/// @param search how further endpoints are discovered.
/// @param byOlderName whether the section is named `etcd`, which selects etcd's v2 API in Patroni.
@RecordBuilder
public record Etcd3Settings(
        List<HostPort> hosts,
        UrlScheme protocol,
        @Nullable String username,
        @Nullable Secret password,
        @Nullable String cacert,
        @Nullable String cert,
        @Nullable String key,
        SearchSettings search,
        boolean byOlderName)
        implements Etcd3SettingsBuilder.With {

    /// @param domain the setting `srv`, a domain whose SRV records list etcd's endpoints.
    /// @param suffix the setting `srv_suffix`.
    /// @param members whether etcd is queried for its other members; false behind a proxy.
    public record SearchSettings(
            @Nullable String domain, @Nullable String suffix, boolean members) {

        /// Disables discovery, so that only the configured endpoints are used.
        public static final SearchSettings NONE = new SearchSettings(null, null, false);
    }

    /// The protocol for connections to the endpoints.
    public enum UrlScheme {
        HTTP,
        HTTPS
    }

    public Etcd3Settings {
        hosts = List.copyOf(hosts);
    }
}
