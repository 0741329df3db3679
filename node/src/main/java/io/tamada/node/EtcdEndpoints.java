package io.tamada.node;

import io.tamada.core.net.HostPort;
import io.tamada.node.etcd.NodeCertificates;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The client addresses of etcd and the TLS files that are needed to connect to it.
///
/// @param tls null if etcd does not use TLS.
record EtcdEndpoints(List<HostPort> hosts, @Nullable EtcdTlsFiles tls) {

    EtcdEndpoints {
        hosts = List.copyOf(hosts);
    }

    /// The paths of the PEM files.
    ///
    /// @param identity the file that holds both the certificate and its private key.
    record EtcdTlsFiles(String caFile, String identity) {

        static EtcdTlsFiles of(NodeCertificates certificates) {
            return new EtcdTlsFiles(
                    certificates.caCertificate().toString(), certificates.identity().toString());
        }
    }

    /// Returns the `etcd3` section of a Patroni configuration file.
    Map<String, Object> section() {
        Map<String, Object> section = new LinkedHashMap<>();
        section.put("hosts", hosts.stream().map(HostPort::toString).toList());
        if (tls != null) {
            section.put("protocol", "https");
            section.put("cacert", tls.caFile());
            section.put("cert", tls.identity());
        }
        return section;
    }
}
