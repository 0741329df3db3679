package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The Patroni configuration file of a container, which the node generates completely.
final class WrittenPatroniFile implements ConfigurationWriter.ConfigurationTarget {

    private final ContainerSettings settings;
    private final MemberName name;
    private final EtcdEndpoints.EtcdTlsFiles tls;
    private final Map<String, String> environment;

    /// @param tls the TLS files for the managed etcd.
    WrittenPatroniFile(
            ContainerSettings settings,
            MemberName name,
            EtcdEndpoints.EtcdTlsFiles tls,
            Map<String, String> environment) {
        this.settings = settings;
        this.name = name;
        this.tls = tls;
        this.environment = Map.copyOf(environment);
    }

    /// Writes the initial file from the environment alone, before node discovery, and loads it.
    ///
    /// @throws IOException if the file cannot be written.
    SettingsResult begin(String host) throws IOException {
        settings.writeSecretFile();
        InitialRestore.store(settings.restore(), settings.node().places().data());
        if (settings.firstDatabase().isWanted()) {
            settings.firstDatabase().install(settings.node());
        }
        NodeSettings.Etcd etcd = settings.node().etcd();
        return renew(
                host,
                etcd.isExternal()
                        ? new EtcdEndpoints(etcd.hosts(), null)
                        : nodes(List.of(new HostPort(host, settings.node().ports().etcdClient()))));
    }

    private EtcdEndpoints nodes(List<HostPort> hosts) {
        return new EtcdEndpoints(hosts, tls);
    }

    private SettingsResult renew(String host, EtcdEndpoints etcd) throws IOException {
        DurableFiles.replace(
                place(settings.configuration()),
                PatroniFile.render(settings, name, host, etcd, System.getProperty("user.name")));
        return SettingsReader.read(settings.configuration(), environment);
    }

    /// Follows a symbolic link, because the link may be in a directory that is not writable, as it
    /// is in the container image.
    private static Path place(Path file) throws IOException {
        return Files.isSymbolicLink(file)
                ? file.resolveSibling(Files.readSymbolicLink(file))
                : file;
    }

    @Override
    public AgentSettings write(String host, List<HostPort> etcd) throws IOException {
        return switch (renew(host, nodes(etcd))) {
            case SettingsResult.Loaded(AgentSettings loaded, _) -> loaded;
            case SettingsResult.Refused(var errors, _) ->
                    throw new IllegalStateException(
                            "the generated configuration file is invalid: "
                                    + String.join("; ", errors));
        };
    }
}
