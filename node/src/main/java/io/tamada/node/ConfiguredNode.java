package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.TamadaSettings;
import io.tamada.core.membership.EtcdUrls;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipSettings.Founding;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.net.HostPort;
import io.tamada.node.etcd.ClusterSecret.Signatures;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs an agent whose configuration file has the section `tamada.node` as a node with managed
/// etcd.
public final class ConfiguredNode {

    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredNode.class);

    /// With this many voting members, etcd tolerates the loss of one machine.
    private static final int VOTES_WANTED = 3;

    private ConfiguredNode() {}

    /// @param file the configuration file, or null if the settings come from the environment alone.
    /// @return the exit code of the process.
    public static int run(
            AgentSettings agent,
            TamadaSettings.Node node,
            @Nullable Path file,
            AgentRunner runner) {
        Path data = agent.postgresql().dataDirectory();
        NodeDirectory place = NodeDirectory.of(data);
        NodeSettings settings = settings(agent, node, place);
        try {
            new StateDirectory(InstanceSettings.stateDirectoryOf(data)).create();
            Files.createDirectories(place.path());
            NodeSecret secret =
                    new NodeSecret(settings, node.caNameIn(agent.scope()), Signatures.P256, file);
            NodeCertificates certificates = secret.certificates();
            NodeAddress address = ConfigurationWriter.guess(settings, null);
            CertificateNameWatch names =
                    CertificateNameWatch.started(certificates, address.host(), agent);
            if (!node.runsEtcd()) {
                return runner.run(agent, file, null, secret, names::observed);
            }
            VolumeFiles files = new VolumeFiles(place.path());
            PreviousRunState last = PreviousRunState.of(files, files.identity());
            ConfigurationWriter writer =
                    new ConfigurationWriter(
                            settings,
                            new EtcdSection(
                                    agent, place, EtcdEndpoints.EtcdTlsFiles.of(certificates)));
            AgentSettings begun =
                    writer.write(
                            address,
                            last == null
                                    ? List.of(EtcdUrls.client(address, /* tls= */ true))
                                    : last.urls());
            return NodeProcess.run(
                    new NodeProcess.Parts(settings, files, secret, begun, names::observed),
                    writer,
                    file,
                    runner);
        } catch (IOException failure) {
            LOG.error("{}", FileFailure.text(failure));
            return 1;
        } catch (InterruptedException told) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private static NodeSettings settings(
            AgentSettings agent, TamadaSettings.Node node, NodeDirectory place) {
        HostPort api = agent.rest().connectAddress();
        return new NodeSettings(
                agent.scope(),
                api.host(),
                "*",
                new NodeSettings.NodePorts(
                        agent.postgresql().connectAddress().port(),
                        api.port(),
                        node.etcdClientPort(),
                        node.etcdPeerPort()),
                node.secret(),
                new NodeSettings.DiscoverySettings(List.of(), node.hosts(), List.of()),
                new NodeSettings.Etcd(
                        List.of(),
                        node.vote(),
                        Files.exists(place.begin()) ? Founding.THIS_NODE : Founding.ANOTHER_NODE,
                        VOTES_WANTED,
                        MembershipSettings.NEVER,
                        /* changes= */ true),
                new NodeSettings.NodePaths(agent.postgresql().dataDirectory(), place.path()),
                null,
                /* leaveOnStop= */ false);
    }
}
