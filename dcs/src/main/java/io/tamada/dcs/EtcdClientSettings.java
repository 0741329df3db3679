package io.tamada.dcs;

import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How etcd is reached: the `etcd3` section of the configuration.
///
/// @param endpoints those that are named; none where they are found (`search`), or known to
///     somebody else (`EtcdConnection.follow`).
/// @param cacert PEM file of the authorities that may sign etcd's certificates; null means those
///     that Java trusts.
/// @param cert PEM file of our client certificate, with `key` its private key in PKCS #8.
/// @param search how endpoints are found that are not named here.
public record EtcdClientSettings(
        List<HostPort> endpoints,
        EtcdProtocol protocol,
        @Nullable String username,
        @Nullable String password,
        @Nullable Path cacert,
        @Nullable Path cert,
        @Nullable Path key,
        EndpointDiscovery search) {

    /// Where etcd listens unless somebody says otherwise.
    public static final int DEFAULT_PORT = 2379;

    public enum EtcdProtocol {
        HTTP,
        HTTPS
    }

    /// @param domain has SRV records of etcd's endpoints; null: none is asked.
    /// @param suffix tells several clusters of one domain apart.
    /// @param members whether etcd itself is asked for its other members.
    public record EndpointDiscovery(
            @Nullable String domain, @Nullable String suffix, boolean members) {

        /// Only the endpoints that are named.
        public static final EndpointDiscovery NONE = new EndpointDiscovery(null, null, false);
    }

    public EtcdClientSettings {
        endpoints = List.copyOf(endpoints);
        if ((username == null) != (password == null)) {
            throw new IllegalArgumentException("username and password must be set together");
        }
        if ((cert == null) != (key == null)) {
            throw new IllegalArgumentException("cert and key must be set together");
        }
    }

    /// The named endpoints and no others.
    public EtcdClientSettings(
            List<HostPort> endpoints,
            EtcdProtocol protocol,
            @Nullable String username,
            @Nullable String password,
            @Nullable Path cacert,
            @Nullable Path cert,
            @Nullable Path key) {
        this(endpoints, protocol, username, password, cacert, cert, key, EndpointDiscovery.NONE);
    }

    /// Plain connections without a user.
    public static EtcdClientSettings plain(List<HostPort> endpoints) {
        return new EtcdClientSettings(endpoints, EtcdProtocol.HTTP, null, null, null, null, null);
    }

    /// Without the password.
    @Override
    public String toString() {
        return "EtcdClientSettings["
                + protocol
                + " "
                + endpoints
                + (search.domain() == null ? "" : " of " + search.domain())
                + (username == null ? "" : " as " + username)
                + (cacert == null ? "" : " cacert " + cacert)
                + (cert == null ? "" : " cert " + cert)
                + "]";
    }
}
