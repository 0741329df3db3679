package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.NewCluster.SyncPreset;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.config.SettingTrees;
import io.tamada.config.YamlDocument;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipSettings.Founding;
import io.tamada.core.net.HostPort;
import io.tamada.node.ContainerSettings.Logins;
import io.tamada.node.NodeSettings.DiscoverySettings;
import io.tamada.node.NodeSettings.Etcd;
import io.tamada.node.NodeSettings.NodePaths;
import io.tamada.node.NodeSettings.NodePorts;
import io.tamada.node.NodeSettings.Proxy;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds [ContainerSettings] from environment variables. This class defines the names of the
/// variables.
final class NodeEnvironment {

    /// The public location API of the hosting platform whose variable names this class uses.
    private static final String DEFAULT_API = "https://api.runonflux.io";

    static final String DEFAULT_DATA = "/var/lib/postgresql/data";

    private static final String NAME_FORM = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";
    private static final String NAME_EXPECTED =
            "up to 63 letters, digits, dots, dashes and underscores";
    private static final int DEFAULT_FOUNDERS = 3;
    private static final int MAX_FOUNDERS = 99;

    /// The rest of each name after the second underscore is a key of `tamada.backup.initial`.
    /// The variables of the second repository have `SECOND_` at that place.
    private static final List<String> BACKUP_VARIABLES =
            List.of(
                    "TAMADA_BACKUP_REPOSITORY",
                    "TAMADA_BACKUP_S3_ENDPOINT",
                    "TAMADA_BACKUP_S3_REGION",
                    "TAMADA_BACKUP_S3_URI_STYLE",
                    "TAMADA_BACKUP_S3_CA_FILE",
                    "TAMADA_BACKUP_S3_KEY",
                    "TAMADA_BACKUP_S3_SECRET",
                    "TAMADA_BACKUP_S3_KEY_TYPE",
                    "TAMADA_BACKUP_AZURE_KEY_TYPE",
                    "TAMADA_BACKUP_AZURE_ENDPOINT",
                    "TAMADA_BACKUP_AZURE_URI_STYLE",
                    "TAMADA_BACKUP_AZURE_CA_FILE",
                    "TAMADA_BACKUP_AZURE_KEY",
                    "TAMADA_BACKUP_PASSPHRASE");

    private static final List<String> RESTORE_VARIABLES =
            List.of(
                    "RESTORE_FROM",
                    "RESTORE_CLUSTER",
                    "RESTORE_AT",
                    "RESTORE_BASE_BACKUP",
                    "RESTORE_SET",
                    "RESTORE_S3_ENDPOINT",
                    "RESTORE_S3_REGION",
                    "RESTORE_S3_URI_STYLE",
                    "RESTORE_S3_CA_FILE",
                    "RESTORE_S3_KEY",
                    "RESTORE_S3_SECRET",
                    "RESTORE_S3_KEY_TYPE",
                    "RESTORE_AZURE_KEY_TYPE",
                    "RESTORE_AZURE_ENDPOINT",
                    "RESTORE_AZURE_URI_STYLE",
                    "RESTORE_AZURE_CA_FILE",
                    "RESTORE_AZURE_KEY",
                    "RESTORE_PASSPHRASE");

    private final Variables variables;

    private NodeEnvironment(Map<String, String> environment) {
        this.variables = new Variables(environment);
    }

    sealed interface EnvironmentResult {
        record Loaded(ContainerSettings settings) implements EnvironmentResult {}

        /// @param errors one line for each error.
        record Refused(List<String> errors) implements EnvironmentResult {}
    }

    static EnvironmentResult read(Map<String, String> environment) {
        NodeEnvironment reader = new NodeEnvironment(environment);
        ContainerSettings settings = reader.settings();
        List<String> errors = reader.variables.errors();
        return errors.isEmpty()
                ? new EnvironmentResult.Loaded(settings)
                : new EnvironmentResult.Refused(errors);
    }

    private ContainerSettings settings() {
        String application = variables.matching("APP_NAME", NAME_FORM, NAME_EXPECTED);
        Proxy proxy = proxy();
        NodePorts ports =
                new NodePorts(
                        variables.port("POSTGRES_PORT", 5432),
                        variables.port("PATRONI_API_PORT", 8008),
                        variables.port("ETCD_CLIENT_PORT", 2379),
                        variables.port("ETCD_PEER_PORT", 2380));
        distinct(ports, proxy);
        Etcd etcd = etcd();
        boolean leavesOnStop = variables.flag("LEAVE_ON_STOP", false);
        if (etcd.isExternal()) {
            needsOwnEtcd("HAPROXY", proxy != null);
            needsOwnEtcd("LEAVE_ON_STOP", leavesOnStop);
        }
        Passwords passwords = passwords();
        Secret cluster = clusterSecret(passwords);
        DiscoverySettings sources = sources();
        NodePaths places = places();
        return new ContainerSettings(
                new NodeSettings(
                        application == null ? "myapp-postgres" : application,
                        host("NODE_HOST"),
                        variables.text("LISTEN_ADDRESS", "*").strip().equals("*")
                                ? "*"
                                : Objects.requireNonNullElse(host("LISTEN_ADDRESS"), "*"),
                        ports,
                        cluster,
                        sources,
                        etcd,
                        places,
                        proxy,
                        leavesOnStop),
                variables.matching("NODE_NAME", NAME_FORM, NAME_EXPECTED),
                logins(passwords, cluster),
                variables.path("PATRONI_CONFIG_FILE", "/etc/patroni/patroni.yml"),
                variables.path("POSTGRES_SOCKETS", "/var/run/postgresql"),
                newCluster(sources, etcd),
                places.hasData(),
                initialBackup(),
                firstDatabase(places),
                tls(places),
                // A node that has data does not use these variables, and starts even if they are
                // invalid.
                places.hasData() ? Map.of() : clusterConfig(),
                places.hasData() ? null : restore());
    }

    /// The setting determines the type of the CA, so nodes that differ in it do not trust each
    /// other. A node with data keeps its setting, and [IgnoredVariables] warns about the variable.
    private boolean tls(NodePaths places) {
        boolean wanted = variables.flag("TLS_ENABLED", false);
        try {
            Path ca = new NodeDirectory(places.volume()).caCertificate();
            boolean before =
                    PemFiles.certificates(ca).getFirst().getPublicKey() instanceof ECPublicKey;
            if (places.hasData()) {
                return before;
            } else if (wanted != before) {
                variables.wrong(
                        "TLS_ENABLED",
                        Boolean.toString(wanted),
                        before + ", the value with which this node was created");
            }
        } catch (TlsFileException _) {
            // The node has no CA certificate yet.
        }
        return wanted;
    }

    private Map<String, Object> clusterConfig() {
        String name = "CLUSTER_CONFIG";
        if (YamlDocument.parse(variables.text(name, "{}"), name)
                instanceof YamlDocument.YamlResult.Read(Map<?, ?> settings)) {
            return SettingTrees.overlaid(settings, Map.of());
        }
        variables.wrong(name, "other text", "a mapping in YAML or JSON, such as {ttl: 10}");
        return Map.of();
    }

    private @Nullable InitialRestore restore() {
        Map<String, String> values = new TreeMap<>();
        for (String name : RESTORE_VARIABLES) {
            Secret value = variables.secret(name);
            if (value != null) {
                values.put(name, value.reveal());
            }
        }
        if (!values.isEmpty() && !values.containsKey("RESTORE_FROM")) {
            variables.wrong(
                    "RESTORE_FROM",
                    "nothing",
                    "a backup repository, because these variables are set: "
                            + String.join(", ", values.keySet()));
        }
        return values.isEmpty() ? null : new InitialRestore(values);
    }

    private FirstDatabase firstDatabase(NodePaths places) {
        // A node that has data does not use these variables, and starts even if they are invalid.
        Variables given = places.hasData() ? variables.withoutErrors() : variables;
        // The hook reads the password itself. It is checked here, where an error is easy to see.
        var _ = given.secret("POSTGRES_PASSWORD");
        return new FirstDatabase(
                given.text("POSTGRES_DB"),
                given.text("POSTGRES_USER"),
                given.path("POSTGRES_INITDB_SCRIPTS", "/docker-entrypoint-initdb.d"));
    }

    /// The agent reads these variables itself and validates them, but it does not know their
    /// `_FILE` forms. The values are therefore also written into its configuration file.
    private Map<String, Secret> initialBackup() {
        Map<String, Secret> section = new TreeMap<>();
        for (String name : BACKUP_VARIABLES) {
            for (String variable : List.of(name, name.replace("_BACKUP_", "_BACKUP_SECOND_"))) {
                Secret value = variables.secret(variable);
                if (value != null) {
                    section.put(variable.split("_", 3)[2].toLowerCase(Locale.ROOT), value);
                }
            }
        }
        return section;
    }

    /// The default TTL is longer with the default location API, because that platform distributes
    /// its nodes around the world.
    private NewCluster newCluster(DiscoverySettings sources, Etcd etcd) {
        boolean farApart = !etcd.isExternal() && sources.apis().contains(URI.create(DEFAULT_API));
        return new NewCluster(
                (int)
                        variables.number(
                                "CLUSTER_TTL",
                                farApart ? NewCluster.FAR_APART_TTL : NewCluster.DEFAULT_TTL,
                                NewCluster.MIN_TTL,
                                NewCluster.MAX_TTL,
                                "the number of seconds after which a failed leader is replaced"),
                switch (variables.choice(
                        "SYNCHRONOUS_MODE", "false", "false", "true", "strict", "quorum")) {
                    case "true" -> SyncPreset.ON;
                    case "strict" -> SyncPreset.STRICT;
                    case "quorum" -> SyncPreset.QUORUM;
                    default -> SyncPreset.OFF;
                },
                variables.flag("POOLING_ENABLED", false));
    }

    /// Rejects an option that would have no effect with an external etcd.
    private void needsOwnEtcd(String name, boolean wanted) {
        if (wanted) {
            variables.wrong(
                    name,
                    "true together with ETCD_HOSTS",
                    "false, because this option requires managed etcd");
        }
    }

    private @Nullable String host(String name) {
        List<HostPort> host = variables.hosts(name, 1);
        if (host.size() > 1) {
            variables.wrong(name, host.size() + " hosts", "one");
        }
        return host.isEmpty() ? null : host.getFirst().host();
    }

    /// Rejects duplicate ports. A port conflict would otherwise appear only in the log of the
    /// second program, where it is easily missed.
    private void distinct(NodePorts ports, @Nullable Proxy proxy) {
        Map<Integer, String> taken = new TreeMap<>();
        Map<String, Integer> all = new LinkedHashMap<>();
        all.put("POSTGRES_PORT", ports.postgres());
        all.put("PATRONI_API_PORT", ports.api());
        all.put("ETCD_CLIENT_PORT", ports.etcdClient());
        all.put("ETCD_PEER_PORT", ports.etcdPeer());
        if (proxy != null) {
            all.put("HAPROXY_WRITE_PORT", proxy.writePort());
            all.put("HAPROXY_READ_PORT", proxy.readPort());
            all.put("HAPROXY_STATISTICS_PORT", proxy.statisticsPort());
        }
        all.forEach((name, port) -> {
            String other = taken.putIfAbsent(port, name);
            if (other != null) {
                variables.wrong(name, port + ", which is " + other + " as well", "another port");
            }
        });
    }

    private record Passwords(Secret superuser, Secret replication) {}

    private Passwords passwords() {
        return new Passwords(
                variables.required(
                        "POSTGRES_SUPERUSER_PASSWORD", "the password of the user postgres"),
                variables.required(
                        "POSTGRES_REPLICATION_PASSWORD", "the password of the user replicator"));
    }

    private Secret clusterSecret(Passwords passwords) {
        Secret cluster = variables.secret("CLUSTER_SECRET");
        if (cluster != null && cluster.reveal().length() < ClusterSecret.SHORTEST) {
            variables.wrong(
                    "CLUSTER_SECRET",
                    cluster.reveal().length() + " characters",
                    "at least " + ClusterSecret.SHORTEST);
        }
        // The derived secret is the same on every node, and computing it requires both passwords.
        return cluster == null
                ? passwords.superuser().derived("cluster " + passwords.replication().reveal())
                : cluster;
    }

    private Logins logins(Passwords passwords, Secret cluster) {
        Secret api = variables.secret("RESTAPI_PASSWORD");
        return new Logins(
                passwords.superuser(),
                passwords.replication(),
                Objects.requireNonNullElse(
                        variables.matching(
                                "RESTAPI_USERNAME",
                                "[^\\s\\p{Cntrl}:]+",
                                "a user name without spaces, line breaks or colons"),
                        "tamada"),
                api == null ? cluster.derived("restapi") : api);
    }

    private DiscoverySettings sources() {
        List<URI> apis = new ArrayList<>();
        for (String text : variables.list("LOCATION_API_URLS")) {
            URI url = url(text);
            if (url == null) {
                variables.wrong(
                        "LOCATION_API_URLS",
                        "'" + withoutSecrets(text) + "'",
                        "URLs such as " + DEFAULT_API);
            } else {
                apis.add(url);
            }
        }
        List<String> hosts = variables.hosts("LOCATIONS", 1).stream().map(HostPort::host).toList();
        List<String> names =
                variables.hosts("LOCATION_DNS", 1).stream().map(HostPort::host).toList();
        if (apis.isEmpty() && hosts.isEmpty() && names.isEmpty()) {
            apis.add(URI.create(DEFAULT_API));
        }
        return new DiscoverySettings(apis, hosts, names);
    }

    private static @Nullable URI url(String text) {
        try {
            URI url = new URI(text);
            String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
            boolean usable = scheme.equals("http") || scheme.equals("https");
            return usable && url.getHost() != null && url.getRawQuery() == null ? url : null;
        } catch (URISyntaxException malformed) {
            return null;
        }
    }

    /// Masks the credentials in a URL. The match is greedy because a password may contain any
    /// character, including characters that should have been escaped.
    static String withoutSecrets(String url) {
        return url.replaceAll("//.*@", "//***@");
    }

    private Etcd etcd() {
        return new Etcd(
                variables.hosts("ETCD_HOSTS", 2379),
                variables.flag("ETCD_VOTE", true),
                Founding.AGREED,
                (int)
                        variables.number(
                                "MIN_NODES",
                                DEFAULT_FOUNDERS,
                                1,
                                MAX_FOUNDERS,
                                "the number of nodes that must be present to bootstrap a new cluster"),
                variables.duration("REMOVE_SILENT_AFTER", MembershipSettings.DEFAULT_REMOVAL_DELAY),
                !variables.flag("MEMBERSHIP_DRY_RUN", false));
    }

    private NodePaths places() {
        Path data = variables.path("PGDATA", DEFAULT_DATA);
        return new NodePaths(data, volume(data));
    }

    /// Returns the directory that must persist when the container is recreated.
    static Path volume(Path data) {
        Path above = data.getParent();
        return above == null ? data : above;
    }

    private @Nullable Proxy proxy() {
        return variables.flag("HAPROXY", false)
                ? new Proxy(
                        variables.port("HAPROXY_WRITE_PORT", 5000),
                        variables.port("HAPROXY_READ_PORT", 5001),
                        variables.port("HAPROXY_STATISTICS_PORT", 8404))
                : null;
    }
}
