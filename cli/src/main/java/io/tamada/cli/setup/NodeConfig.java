package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.NodePoolerSettings;
import io.tamada.config.Secret;
import io.tamada.config.SettingTrees;
import io.tamada.core.net.HostPort;
import io.tamada.core.text.Quoting;
import io.tamada.dcs.codec.TlsNames;
import io.tamada.platform.os.VirtualIp;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.config.UserParameters;
import io.tamada.postgres.server.SessionSettings;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The configuration file of a [NodePlan].
final class NodeConfig {

    /// Parameters that the agent sets itself.
    private static final Set<String> MANAGED =
            Set.of(
                    "data_directory",
                    "config_file",
                    "cluster_name",
                    "listen_addresses",
                    "port",
                    "hba_file",
                    "ident_file",
                    "wal_log_hints",
                    "wal_keep_size");

    /// Parameters that name files of one machine.
    private static final Pattern PLACES = Pattern.compile(".*_(file|dir|directory|directories)");

    /// Before this version, the built-in default of `shared_buffers` is lower than initdb's value.
    private static final int FIRST_WITH_DEFAULTS_OF_INITDB = 15;

    private NodeConfig() {}

    /// Returns the configuration of a node whose data will be created by initdb or a base backup.
    static Map<String, Object> of(NodePlan plan, Path binDirectory, Path sockets) {
        SetupOptions options = plan.options();
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("scope", plan.cluster());
        file.put("name", plan.name());
        if (options.site != null) {
            file.put("site", options.site);
        }
        file.put(
                "restapi",
                Map.of(
                        "listen",
                        new HostPort(plan.listen(), options.apiPort).toString(),
                        "connect_address",
                        new HostPort(plan.address(), options.apiPort).toString(),
                        "certfile",
                        plan.certificate().toString(),
                        "cafile",
                        plan.caCertificate().toString(),
                        "authentication",
                        Map.of(
                                "username",
                                ClusterAccount.RESTAPI.defaultUser(plan.takenOver()),
                                "password",
                                plan.password(ClusterAccount.RESTAPI).reveal())));
        // Members verify each other's certificates only if they have a client certificate.
        file.put("ctl", Map.of("certfile", plan.certificate().toString()));
        if (!plan.etcd().isEmpty()) {
            file.put(
                    "etcd3",
                    Map.of("hosts", plan.etcd().stream().map(HostPort::toString).toList()));
        }
        // A joining node must not bootstrap a second cluster. With managed etcd, it cannot.
        if (plan.isFirst() || plan.etcd().isEmpty()) {
            file.put(
                    "bootstrap",
                    SettingTrees.overlaid(
                            new NewCluster(
                                            options.ttlOrDefault(),
                                            plan.synchronous(),
                                            plan.pooling())
                                    .bootstrap(plan.takenOver()),
                            Map.of(
                                    "dcs",
                                    Map.of(
                                            "postgresql",
                                            Map.of(
                                                    "pg_hba",
                                                    hba(
                                                            plan,
                                                            List.of(
                                                                    "local all all peer",
                                                                    "host all all samehost scram-sha-256",
                                                                    "hostssl all all all scram-sha-256")))))));
        }
        file.put("postgresql", postgresql(plan, binDirectory, sockets));
        file.put(
                "tamada",
                Map.of(
                        "node",
                        Map.of(
                                "secret",
                                plan.secret().reveal(),
                                "hosts",
                                plan.others(),
                                "etcd_client_port",
                                options.etcdPort,
                                "etcd_peer_port",
                                options.etcdPort + 1)));
        if (options.poolerPort != NodePoolerSettings.DEFAULT_PORT) {
            file = overlaid(file, "tamada", Map.of("pooler", Map.of("port", options.poolerPort)));
        }
        if (file.containsKey("bootstrap")
                && options.synchronous == null
                && plan.synchronous() == NewCluster.SyncPreset.QUORUM) {
            file =
                    overlaid(
                            file,
                            "bootstrap",
                            Map.of("dcs", Map.of("tamada", Map.of("automatic_node_count", true))));
        }
        if (file.containsKey("bootstrap") && plan.fastFailover()) {
            file =
                    overlaid(
                            file,
                            "bootstrap",
                            Map.of("dcs", Map.of("tamada", Map.of("fast_failover", true))));
        }
        VirtualIp shared = VirtualIpSetup.of(options);
        if (plan.isFirst() && shared != null) {
            Map<String, Object> address = Map.of("tamada", VirtualIpSetup.settings(shared));
            file = overlaid(file, "bootstrap", Map.of("dcs", address));
        }
        if (file.containsKey("bootstrap") && !plan.tlsNames().isEmpty()) {
            Map<String, Object> names = Map.of("tamada", Map.of(TlsNames.KEY, plan.tlsNames()));
            file = overlaid(file, "bootstrap", Map.of("dcs", names));
        }
        return file;
    }

    /// A witness keeps the section `postgresql`, because commands on it need the passwords, and
    /// because the data directory determines where the node keeps its own files.
    static Map<String, Object> ofWitness(NodePlan plan) {
        Map<String, Object> file = of(plan, plan.data(), plan.data());
        Map<String, Object> postgresql = new TreeMap<>(postgresql(plan, plan.data(), plan.data()));
        postgresql.keySet().removeAll(Set.of("bin_dir", "parameters"));
        file.put("postgresql", postgresql);
        file.remove("bootstrap");
        return overlaid(file, "tamada", Map.of("witness", true));
    }

    /// A node that runs without systemd has no journal, so it writes its log to a file.
    static void addLogDirectory(Map<String, Object> config, NodePlan plan, NodeService service) {
        if (service.unit() == null) {
            config.put("log", Map.of("dir", NodeDirectory.of(plan.data()).path().toString()));
        }
    }

    private static Map<String, Object> overlaid(
            Map<String, Object> file, String section, Map<String, Object> settings) {
        return SettingTrees.overlaid(file, Map.of(section, settings));
    }

    /// PostgreSQL splits a list of directories at commas that are not in double quotes.
    private static String listItem(Path directory) {
        String text = directory.toString();
        return text.contains(",") ? Quoting.identifier(text) : text;
    }

    private static Map<String, Object> postgresql(NodePlan plan, Path binDirectory, Path sockets) {
        int port = plan.options().port;
        return Map.of(
                "listen", new HostPort(plan.listen(), port).toString(),
                "connect_address", new HostPort(plan.address(), port).toString(),
                "data_dir", plan.data().toString(),
                "bin_dir", binDirectory.toString(),
                "pgpass", NodeDirectory.of(plan.data()).path().resolve("pgpass").toString(),
                "authentication",
                        Map.of(
                                "superuser",
                                login(
                                        plan,
                                        plan.superuser(),
                                        plan.password(ClusterAccount.SUPERUSER)),
                                "replication",
                                login(
                                        plan,
                                        NodePlan.REPLICATOR,
                                        plan.password(ClusterAccount.REPLICATION))),
                "parameters",
                        Map.of(
                                "unix_socket_directories",
                                listItem(sockets),
                                "ssl",
                                "on",
                                "ssl_cert_file",
                                plan.certificate().toString(),
                                "ssl_key_file",
                                plan.certificate().toString()));
    }

    /// A server that was taken over may have a certificate of another CA, or none at first.
    /// `pg_hba` still requires TLS for connections from other nodes.
    private static Map<String, Object> login(NodePlan plan, String user, Secret password) {
        Map<String, Object> login =
                new TreeMap<>(Map.of("username", user, "password", password.reveal()));
        if (!plan.takenOver()) {
            login.put("sslmode", "verify-ca");
            login.put("sslrootcert", plan.caCertificate().toString());
        }
        return login;
    }

    /// Returns the rules that the members need, followed by those for clients.
    static List<String> hba(NodePlan plan, List<String> clients) {
        return Stream.concat(
                        Stream.of(
                                "hostssl replication " + NodePlan.REPLICATOR + " all scram-sha-256",
                                "hostssl all %s,%s all scram-sha-256"
                                        .formatted(plan.superuser(), NodePlan.REPLICATOR)),
                        clients.stream())
                .toList();
    }

    /// Returns the configuration for taking over a running server. Its parameters and client
    /// authentication rules become those of the cluster, so that every node can replace it. Its
    /// replication slots are kept.
    static Map<String, Object> takingOver(
            NodePlan plan, RunningServer.ServerFacts server, Path sockets) {
        SortedMap<String, String> shared = new TreeMap<>(server.settings());
        shared.keySet().removeAll(MANAGED);
        shared.keySet().removeAll(ServerParameters.unusable(shared).keySet());
        // In the dynamic configuration, initdb's values would count as the user's and never be
        // tuned.
        if (SessionSettings.major(plan.data()) >= FIRST_WITH_DEFAULTS_OF_INITDB) {
            shared.entrySet().removeAll(UserParameters.OF_INITDB.entrySet());
        }
        SortedMap<String, String> own = new TreeMap<>(shared);
        own.keySet().removeIf(name -> !PLACES.matcher(name).matches());
        shared.keySet().removeAll(own.keySet());
        // Clients may verify the server's existing certificate, so it is kept, unless it is
        // Debian's self-signed default.
        if ("on".equals(shared.remove("ssl"))
                && !own.getOrDefault("ssl_cert_file", "").contains("snakeoil")) {
            own.putIfAbsent("ssl_cert_file", "server.crt");
            own.putIfAbsent("ssl_key_file", "server.key");
        } else {
            own.keySet().removeAll(Set.of("ssl_cert_file", "ssl_key_file"));
        }
        Map<String, Object> dynamic =
                Map.of(
                        "ignore_slots",
                                server.slots().stream().map(slot -> Map.of("name", slot)).toList(),
                        "postgresql",
                                Map.of(
                                        "parameters",
                                        shared,
                                        "pg_hba",
                                        hba(
                                                plan,
                                                GeneratedConfig.lines(
                                                        server.hba(), GeneratedConfig.HBA_TYPES)),
                                        "pg_ident",
                                        GeneratedConfig.lines(server.ident(), List.of())));
        return SettingTrees.overlaid(
                of(plan, Path.of(server.programs()), sockets),
                Map.of(
                        "bootstrap",
                        Map.of("dcs", dynamic),
                        "postgresql",
                        Map.of("config_dir", directory(server).toString(), "parameters", own)));
    }

    /// Returns the directory of a server's configuration files.
    static Path directory(RunningServer.ServerFacts server) {
        return Path.of(server.settings().getOrDefault("config_file", ""))
                .resolveSibling(".")
                .normalize();
    }
}
