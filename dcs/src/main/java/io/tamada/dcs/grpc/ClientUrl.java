package io.tamada.dcs.grpc;

import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An address under which a member of etcd wants to be asked, such as `https://10.0.0.1:2379`.
record ClientUrl(EtcdProtocol protocol, HostPort address) {

    /// Null for what is no such address: a Unix socket, or nonsense.
    static @Nullable ClientUrl parse(String text) {
        EtcdProtocol protocol =
                text.startsWith("http://")
                        ? EtcdProtocol.HTTP
                        : text.startsWith("https://") ? EtcdProtocol.HTTPS : null;
        HostPort address = HostPort.ofUrl(text, EtcdClientSettings.DEFAULT_PORT);
        return protocol == null || address == null ? null : new ClientUrl(protocol, address);
    }

    /// Those that can be asked in this way: a password is not sent in clear because one member says
    /// so. An address of all interfaces is none to connect to.
    static List<HostPort> addresses(List<String> urls, EtcdProtocol protocol) {
        List<HostPort> addresses = new ArrayList<>();
        for (String text : urls) {
            ClientUrl url = parse(text);
            if (url != null
                    && url.protocol == protocol
                    && !url.isWildcard()
                    && !addresses.contains(url.address)) {
                addresses.add(url.address);
            }
        }
        return addresses;
    }

    /// Whether it says where a server listens, not where it is found.
    private boolean isWildcard() {
        return address.host().equals("0.0.0.0") || address.host().equals("::");
    }
}
