package io.tamada.dcs.grpc;

import io.tamada.core.net.HostPort;
import io.tamada.dcs.DnsRecords;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;

/// etcd's endpoints as a domain's SRV records name them.
final class ServiceRecords {

    /// Priority, weight, port, target.
    private static final int FIELDS = 4;

    /// In the order in which they are asked; the first that has records counts. Records of
    /// `_etcd-server` name ports that only members of etcd speak to.
    private static final List<Service> SERVICES =
            List.of(
                    new Service("_etcd-client-ssl", EtcdProtocol.HTTPS),
                    new Service("_etcd-client", EtcdProtocol.HTTP),
                    new Service("_etcd-ssl", EtcdProtocol.HTTPS),
                    new Service("_etcd", EtcdProtocol.HTTP));

    private record Service(String name, EtcdProtocol protocol) {}

    /// @param endpoints at least one.
    record ResolvedEndpoints(EtcdProtocol protocol, List<HostPort> endpoints) {}

    private final @Nullable String resolver;

    /// @param resolver `dns://host:port`; null: those of the machine.
    ServiceRecords(@Nullable String resolver) {
        this.resolver = resolver;
    }

    /// @param secureOnly whether endpoints without TLS do not count: DNS is no proof of anything.
    /// @throws NamingException in words for the log, also when there are no records.
    ResolvedEndpoints lookUp(String domain, @Nullable String suffix, boolean secureOnly)
            throws NamingException {
        for (Service service : SERVICES) {
            if (secureOnly && service.protocol() != EtcdProtocol.HTTPS) {
                continue;
            }
            String name = service.name() + (suffix == null ? "" : "-" + suffix) + "._tcp." + domain;
            List<HostPort> endpoints = endpoints(name);
            if (!endpoints.isEmpty()) {
                return new ResolvedEndpoints(service.protocol(), endpoints);
            }
        }
        throw new NameNotFoundException(
                "no SRV records such as _etcd-client%s._tcp.%s"
                        .formatted(suffix == null ? "" : "-" + suffix, domain));
    }

    private List<HostPort> endpoints(String name) throws NamingException {
        List<HostPort> endpoints = new ArrayList<>();
        for (String record : DnsRecords.of(resolver, name, "SRV")) {
            String[] fields = record.split(" ", -1);
            if (fields.length == FIELDS && !fields[3].equals(".")) {
                String target = fields[3].replaceAll("\\.$", "") + ":" + fields[2];
                HostPort endpoint = HostPort.parse(target, EtcdClientSettings.DEFAULT_PORT);
                if (endpoint != null) {
                    endpoints.add(endpoint);
                }
            }
        }
        return endpoints;
    }
}
