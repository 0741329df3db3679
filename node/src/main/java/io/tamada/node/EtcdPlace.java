package io.tamada.node;

import io.tamada.core.net.HostPort;
import io.tamada.node.etcd.NodeCertificates;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where etcd is, and what it asks for.
///
/// @param tls null where it speaks without TLS.
record EtcdPlace(List<HostPort> hosts, @Nullable Tls tls) {

    EtcdPlace {
        hosts = List.copyOf(hosts);
    }

    /// Paths of PEM files.
    ///
    /// @param identity certificate and key.
    record Tls(String authorities, String identity) {

        static Tls of(NodeCertificates certificates) {
            return new Tls(certificates.authority().toString(), certificates.identity().toString());
        }
    }

    /// The section `etcd3` of a Patroni file.
    Map<String, Object> section() {
        Map<String, Object> section = new LinkedHashMap<>();
        section.put("hosts", hosts.stream().map(HostPort::toString).toList());
        if (tls != null) {
            section.put("protocol", "https");
            section.put("cacert", tls.authorities());
            section.put("cert", tls.identity());
        }
        return section;
    }
}
