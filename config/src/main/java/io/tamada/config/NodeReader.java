package io.tamada.config;

import io.tamada.core.net.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads `tamada.node`, and puts in what follows from it where the file does not say it: passwords,
/// which are the same on every node, and where the nodes' etcd is.
final class NodeReader {

    private static final String SECTION = "tamada.node";
    private static final String CLIENT_PORT = "etcd_client_port";
    private static final int USUAL_CLIENT_PORT = 2379;
    private static final int USUAL_PEER_PORT = 2380;
    private static final int HIGHEST_PORT = 65_535;

    private NodeReader() {}

    /// Null where the section is absent.
    static TamadaSettings.@Nullable Node read(Section tamada, boolean runsEtcd) {
        if (!tamada.has("node")) {
            return null;
        }
        Section section = tamada.section("node");
        TamadaSettings.Node node =
                new TamadaSettings.Node(
                        secret(section),
                        hosts(section),
                        section.flag("vote", true),
                        section.integer(CLIENT_PORT, USUAL_CLIENT_PORT, 1, HIGHEST_PORT),
                        section.integer("etcd_peer_port", USUAL_PEER_PORT, 1, HIGHEST_PORT),
                        runsEtcd);
        section.warnAboutTheRest();
        return node;
    }

    private static Secret secret(Section section) {
        Secret secret = section.secret("secret");
        YamlValue value = section.value("secret");
        int length = secret == null ? 0 : secret.reveal().length();
        if (value == null) {
            section.missing("secret", "the cluster's secret, the same on every node");
        } else if (secret != null && length < TamadaSettings.Node.MINIMUM_SECRET_LENGTH) {
            section.problems()
                    .error(
                            value.origin(),
                            section.key("secret"),
                            length + " characters",
                            "at least " + TamadaSettings.Node.MINIMUM_SECRET_LENGTH);
        }
        return secret == null ? new Secret("") : secret;
    }

    private static List<String> hosts(Section section) {
        List<String> hosts = new ArrayList<>();
        for (String text : section.texts("hosts")) {
            HostPort host = HostPort.parse(text, 0);
            if (host == null || host.port() != 0 || host.host().equals("*")) {
                section.wrongBelow("hosts", "a list of hosts without ports, such as [10.0.0.1]");
            } else {
                hosts.add(host.host());
            }
        }
        return hosts;
    }

    /// Others have to find it, and it cannot tell where from.
    static void needsAddress(Section restapi, HostPort published) {
        if (Addresses.isEverywhere(published)) {
            restapi.missing(
                    "connect_address", "where other nodes reach this one, because it is a node");
        }
    }

    /// Whether the nodes run an etcd of their own.
    static boolean runsEtcd(YamlValue.Mapping tree) {
        return at(tree, SECTION) instanceof YamlValue.Mapping
                && at(tree, "etcd3") == null
                && at(tree, EtcdReader.OLDER_NAME) == null;
    }

    static YamlValue.Mapping completed(YamlValue.Mapping tree) {
        if (!(at(tree, SECTION) instanceof YamlValue.Mapping node)) {
            return tree;
        }
        YamlValue.Mapping all = tree;
        if (node.entries().get("secret") instanceof YamlValue.Scalar secret) {
            for (String user : List.of("superuser", "replication")) {
                all = password(all, "postgresql.authentication." + user, user, secret);
            }
            for (String known :
                    List.of("postgresql.authentication.rewind", "restapi.authentication")) {
                if (at(tree, known) != null) {
                    String purpose = known.startsWith("restapi") ? "restapi" : "rewind";
                    all = password(all, known, purpose, secret);
                }
            }
        }
        return runsEtcd(tree) ? with(all, "etcd3", etcd(tree, node)) : all;
    }

    private static YamlValue.Mapping password(
            YamlValue.Mapping tree, String login, String purpose, YamlValue.Scalar secret) {
        if (at(tree, login + ".password") != null) {
            return tree;
        }
        String made = new Secret(Section.line(secret.text())).derived(purpose).reveal();
        return with(tree, login + ".password", new YamlValue.Scalar(secret.origin(), made, made));
    }

    /// As the node has last written it down; before that, its own member on this machine.
    private static YamlValue etcd(YamlValue.Mapping tree, YamlValue.Mapping node) {
        if (at(tree, "postgresql.data_dir") instanceof YamlValue.Scalar data) {
            Path file = NodeDirectory.of(Path.of(data.text())).etcdSection();
            YamlValue.Mapping written =
                    Files.isReadable(file) ? new YamlReader(new Problems()).file(file) : null;
            if (written != null && at(written, "etcd3") instanceof YamlValue.Mapping section) {
                return section;
            }
        }
        String port =
                node.entries().get(CLIENT_PORT) instanceof YamlValue.Scalar given
                        ? given.text()
                        : Integer.toString(USUAL_CLIENT_PORT);
        String host = "127.0.0.1:" + port;
        return new YamlValue.Mapping(
                node.origin(), Map.of("host", new YamlValue.Scalar(node.origin(), host, host)));
    }

    private static YamlValue.Mapping with(YamlValue.Mapping tree, String path, YamlValue value) {
        return tree.overlaidWith(Environment.tree(path, value, value.origin()));
    }

    /// Null where there is nothing, or a key without a value.
    private static @Nullable YamlValue at(YamlValue.Mapping tree, String path) {
        YamlValue value = tree;
        for (String key : path.split("\\.", -1)) {
            value = value instanceof YamlValue.Mapping(_, var entries) ? entries.get(key) : null;
        }
        return value instanceof YamlValue.Scalar(_, Object scalar, _) && scalar == null
                ? null
                : value;
    }
}
