package io.tamada.node;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.node.etcd.AdditionalNames;
import io.tamada.platform.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.List;

/// Finds the names under which clients reach the HAProxy of each node. HAProxy passes TLS through
/// to any server, so the certificate of every server must have all of them.
public final class ProxyNames {

    private String lastConfig = "";
    private boolean isRouting;

    /// Returns no names unless the agents run HAProxy.
    public synchronized List<String> in(ClusterView view) {
        ClusterConfig config = view.config();
        if (config != null && !config.json().equals(lastConfig)) {
            lastConfig = config.json();
            isRouting = ClusterConfigCodec.values(config).get(ClusterSettings.ROUTING_ENABLED);
        }
        if (!isRouting) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (Member member : view.members()) {
            names.add(member.name().value());
            HostPort server = HostPort.ofUrl(member.connUrl(), 5432);
            if (server != null) {
                names.add(server.host());
            }
        }
        return AdditionalNames.usable(names);
    }
}
