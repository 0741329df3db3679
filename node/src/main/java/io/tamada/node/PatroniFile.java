package io.tamada.node;

import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.SettingTrees;
import io.tamada.config.YamlText;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.core.text.Quoting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Renders the node's settings as a Patroni configuration file. The agent runs with this file, and
/// `tamada list` and `patronictl -c` use it to find the cluster.
final class PatroniFile {

    private static final String HEAD =
            """
            # Written by `tamada node` from environment variables, at startup and after address changes.
            # Changes to this file are lost. PATRONI_* environment variables override it.
            """;

    /// The map of system users that may connect over the Unix socket as `postgres` without a
    /// password. See [#hba].
    private static final String IDENT_MAP = "node";

    private PatroniFile() {}

    /// @param host the address at which other nodes reach this node.
    /// @param user the account that the agent runs as.
    static String render(
            ContainerSettings settings,
            MemberName name,
            String host,
            EtcdEndpoints store,
            String user) {
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("scope", settings.node().application());
        file.put("name", name.value());
        file.put("restapi", restApi(settings, host));
        file.put("etcd3", store.section());
        file.put("bootstrap", bootstrap(settings));
        file.put("postgresql", postgresql(settings, host, user));
        file.put("tamada", tamada(settings));
        return HEAD
                + YamlText.block(
                        settings.tls()
                                ? SettingTrees.overlaid(file, tls(settings.directory()))
                                : file);
    }

    private static Map<String, Object> tls(NodeDirectory directory) {
        String certificate = directory.certificate().toString();
        String ca = directory.caCertificate().toString();
        Map<String, String> verified = Map.of("sslmode", "verify-ca", "sslrootcert", ca);
        return Map.of(
                "restapi", Map.of("certfile", certificate, "cafile", ca),
                // Members verify each other's certificates only if they have a client certificate.
                "ctl", Map.of("certfile", certificate),
                "tamada", Map.of("plain_health_checks", true),
                "postgresql",
                        Map.of(
                                "authentication",
                                Map.of("superuser", verified, "replication", verified),
                                "parameters",
                                Map.of(
                                        "ssl",
                                        "on",
                                        "ssl_cert_file",
                                        certificate,
                                        "ssl_key_file",
                                        certificate)));
    }

    private static Map<String, Object> bootstrap(ContainerSettings settings) {
        FirstDatabase first = settings.firstDatabase();
        String declared = settings.hasData() ? null : first.declaredName();
        Map<String, Object> section =
                new TreeMap<>(
                        settings.cluster()
                                .bootstrap(
                                        settings.hasData(),
                                        declared == null ? List.of() : List.of(declared)));
        if (settings.restore() != null) {
            section.putAll(InitialRestore.bootstrapMethod(settings.configuration()));
            // Restored data is tuned only on request.
            section.put("dcs", NewCluster.untuned(SettingTrees.section(section, "dcs")));
        } else if (first.isWanted()) {
            section.put("post_bootstrap", first.hook(settings.node(), settings.sockets()));
        }
        return SettingTrees.overlaid(section, Map.of("dcs", settings.clusterConfig()));
    }

    private static Map<String, Object> tamada(ContainerSettings settings) {
        Map<String, Object> section = new TreeMap<>();
        section.put("secret_file", settings.secretFile().toString());
        Map<String, String> initial = new TreeMap<>();
        settings.initialBackup().forEach((key, value) -> initial.put(key, value.reveal()));
        if (!initial.isEmpty()) {
            section.put("backup", Map.of("initial", initial));
        }
        return section;
    }

    private static Map<String, Object> restApi(ContainerSettings settings, String host) {
        int port = settings.node().ports().api();
        return Map.of(
                "listen",
                new HostPort(settings.node().listen(), port).toString(),
                "connect_address",
                new HostPort(host, port).toString(),
                "authentication",
                Map.of(
                        "username",
                        settings.logins().apiUser(),
                        "password",
                        settings.logins().apiPassword().reveal()));
    }

    private static Map<String, Object> postgresql(
            ContainerSettings settings, String host, String user) {
        int port = settings.node().ports().postgres();
        NodeSettings.NodePaths places = settings.node().places();
        return Map.of(
                "listen",
                new HostPort(settings.node().listen(), port).toString(),
                "connect_address",
                new HostPort(host, port).toString(),
                "data_dir",
                places.data().toString(),
                "pgpass",
                places.volume().resolve("pgpass").toString(),
                "use_unix_socket",
                true,
                "authentication",
                Map.of(
                        "superuser",
                        login("postgres", settings.logins().superuser().reveal()),
                        "replication",
                        login("replicator", settings.logins().replication().reveal())),
                "parameters",
                Map.of("unix_socket_directories", settings.sockets().toString()),
                "pg_hba",
                hba(settings.tls() ? "hostssl" : "host"),
                "pg_ident",
                List.of(IDENT_MAP + " root postgres", IDENT_MAP + " " + user + " postgres"));
    }

    private static Map<String, String> login(String user, String password) {
        return Map.of("username", user, "password", password);
    }

    /// `docker exec NODE psql -U postgres` connects over the Unix socket, as root or as the node's
    /// own user. Both could read the password anyway, so only other users must supply one. An
    /// existing volume may contain MD5 password hashes, and the method `md5` accepts both MD5 and
    /// SCRAM.
    private static List<String> hba(String remote) {
        return List.of(
                "local all postgres peer map=" + IDENT_MAP,
                "local all all md5",
                remote + " replication replicator all scram-sha-256",
                remote + " all all all md5");
    }

    /// Quotes the words of a command that the agent runs.
    static String commandLine(Object... words) {
        return Stream.of(words)
                .map(word -> Quoting.shellWord(word.toString()))
                .collect(Collectors.joining(" "));
    }
}
