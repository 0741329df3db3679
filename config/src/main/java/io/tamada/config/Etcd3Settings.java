package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.net.HostPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The store: `etcd3` in the file.
///
/// @param hosts client endpoints; at least one where `search` has no domain.
/// @param username null: no authentication.
/// @param cacert path of the authorities' PEM file; null: the system's.
/// @param cert path of the client certificate.
/// @param key path of the client key; null where `cert` holds it too.
/// @param search how others are found.
/// @param byOlderName whether the section is `etcd`, which means etcd's older API to Patroni.
@RecordBuilder
public record Etcd3Settings(
        List<HostPort> hosts,
        Protocol protocol,
        @Nullable String username,
        @Nullable Secret password,
        @Nullable String cacert,
        @Nullable String cert,
        @Nullable String key,
        Search search,
        boolean byOlderName)
        implements Etcd3SettingsBuilder.With {

    /// @param domain `srv`: has SRV records of etcd's endpoints.
    /// @param suffix `srv_suffix`.
    /// @param members whether etcd is asked for its other members: not behind a proxy.
    public record Search(@Nullable String domain, @Nullable String suffix, boolean members) {

        /// Only the endpoints that are named.
        public static final Search NONE = new Search(null, null, false);
    }

    /// How the endpoints are spoken to.
    public enum Protocol {
        HTTP,
        HTTPS
    }

    public Etcd3Settings {
        hosts = List.copyOf(hosts);
    }
}
