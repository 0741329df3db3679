package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.Etcd3Settings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.YamlText;
import io.tamada.core.net.HostPort;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Writes the `etcd3` section to a separate file, from which the agent and the commands read it.
/// The user's configuration file, which has no such section, is never modified.
record EtcdSection(AgentSettings agent, NodeDirectory place, EtcdEndpoints.EtcdTlsFiles tls)
        implements ConfigurationWriter.ConfigurationTarget {

    private static final String HEAD =
            "# The agent rewrites this file whenever the etcd members change."
                    + " Do not edit it.\n";

    @Override
    public AgentSettings write(String host, List<HostPort> etcd) throws IOException {
        DurableFiles.replace(
                place.etcdSection(),
                HEAD + YamlText.block(Map.of("etcd3", new EtcdEndpoints(etcd, tls).section())));
        return agent.withEtcd3(
                new Etcd3Settings(
                        etcd,
                        Etcd3Settings.UrlScheme.HTTPS,
                        null,
                        null,
                        tls.caFile(),
                        tls.identity(),
                        null,
                        new Etcd3Settings.SearchSettings(null, null, true),
                        false));
    }
}
