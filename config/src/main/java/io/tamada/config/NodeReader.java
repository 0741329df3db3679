package io.tamada.config;

import io.tamada.core.net.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads `tamada.node`, and derives the settings that the file omits: the passwords, which are the
/// same on every node, and the endpoints of the managed etcd.
final class NodeReader {

    private static final String SECTION = "tamada.node";

    private NodeReader() {}

    /// Returns null if the section is absent.
    static TamadaSettings.@Nullable Node read(Section tamada, boolean runsEtcd) {
        if (!tamada.has("node")) {
            return null;
        }
        Section section = tamada.section("node");
        TamadaSettings.Node node =
                new TamadaSettings.Node(
                        secret(section),
                        section.find(TamadaSchema.NODE_CA_NAME),
                        hosts(section),
                        section.get(TamadaSchema.NODE_VOTE),
                        section.get(TamadaSchema.ETCD_CLIENT_PORT),
                        section.get(TamadaSchema.ETCD_PEER_PORT),
                        runsEtcd);
        section.warnAboutTheRest();
        return node;
    }

    private static Secret secret(Section section) {
        Secret secret = section.secret(TamadaSchema.NODE_SECRET);
        YamlValue value = section.value(TamadaSchema.NODE_SECRET);
        int length = secret == null ? 0 : secret.reveal().length();
        if (value == null) {
            section.missing(
                    TamadaSchema.NODE_SECRET,
                    "the cluster secret, which is the same on every node");
        } else if (secret != null && length < TamadaSettings.Node.MINIMUM_SECRET_LENGTH) {
            section.problems()
                    .error(
                            value.origin(),
                            section.key(TamadaSchema.NODE_SECRET.name()),
                            length + " characters",
                            "at least " + TamadaSettings.Node.MINIMUM_SECRET_LENGTH);
        }
        return secret == null ? new Secret("") : secret;
    }

    private static List<String> hosts(Section section) {
        List<String> hosts = new ArrayList<>();
        for (String text : section.texts(TamadaSchema.NODE_HOSTS)) {
            HostPort host = HostPort.parse(text, 0);
            if (host == null || host.port() != 0 || host.host().equals("*")) {
                section.wrongBelow(
                        TamadaSchema.NODE_HOSTS.name(),
                        "a list of hosts without ports, such as [10.0.0.1]");
            } else {
                hosts.add(host.host());
            }
        }
        return hosts;
    }

    /// A node must publish a specific address, because other nodes connect to it.
    static void needsAddress(Section restapi, HostPort published) {
        if (Addresses.isEverywhere(published)) {
            restapi.missing(
                    RestSchema.CONNECT_ADDRESS,
                    "the address at which other nodes reach this node, because tamada.node is set");
        }
    }

    /// Whether the file describes a node with a managed etcd.
    static boolean runsEtcd(YamlValue.Mapping tree) {
        return at(tree, SECTION) instanceof YamlValue.Mapping
                && at(tree, EtcdSchema.SECTION) == null
                && at(tree, EtcdSchema.OLDER_SECTION.key()) == null;
    }

    static YamlValue.Mapping completed(YamlValue.Mapping tree) {
        if (!(at(tree, SECTION) instanceof YamlValue.Mapping node)) {
            return tree;
        }
        YamlValue.Mapping all = tree;
        if (node.entries().get(TamadaSchema.NODE_SECRET.name())
                instanceof YamlValue.Scalar secret) {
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
        return runsEtcd(tree) ? with(all, EtcdSchema.SECTION, etcd(tree, node)) : all;
    }

    private static YamlValue.Mapping password(
            YamlValue.Mapping tree, String login, String purpose, YamlValue.Scalar secret) {
        if (at(tree, login + ".password") != null) {
            return tree;
        }
        String made = new Secret(Section.line(secret.text())).derived(purpose).reveal();
        return with(tree, login + ".password", new YamlValue.Scalar(secret.origin(), made, made));
    }

    /// Returns the section that the node last wrote, or else the address of its own etcd member.
    private static YamlValue etcd(YamlValue.Mapping tree, YamlValue.Mapping node) {
        if (at(tree, PostgresqlSchema.DATA_DIR.key()) instanceof YamlValue.Scalar data) {
            Path file = NodeDirectory.of(Path.of(data.text())).etcdSection();
            YamlValue.Mapping written =
                    Files.isReadable(file) ? new YamlReader(new Problems()).file(file) : null;
            if (written != null
                    && at(written, EtcdSchema.SECTION) instanceof YamlValue.Mapping section) {
                return section;
            }
        }
        String port =
                node.entries().get(TamadaSchema.ETCD_CLIENT_PORT.name())
                                instanceof YamlValue.Scalar given
                        ? given.text()
                        : TamadaSchema.ETCD_CLIENT_PORT.requireDefault().toString();
        String host = "127.0.0.1:" + port;
        return new YamlValue.Mapping(
                node.origin(),
                Map.of(EtcdSchema.HOST.name(), new YamlValue.Scalar(node.origin(), host, host)));
    }

    private static YamlValue.Mapping with(YamlValue.Mapping tree, String path, YamlValue value) {
        return tree.overlaidWith(Environment.tree(path, value, value.origin()));
    }

    /// Returns null if the key is absent or has no value.
    static @Nullable YamlValue at(YamlValue.Mapping tree, String path) {
        YamlValue value = tree;
        for (String key : path.split("\\.", -1)) {
            value = value instanceof YamlValue.Mapping(_, var entries) ? entries.get(key) : null;
        }
        return value instanceof YamlValue.Scalar(_, Object scalar, _) && scalar == null
                ? null
                : value;
    }
}
