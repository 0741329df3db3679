package io.tamada.agent.pooler;

import io.tamada.core.cluster.PoolingSettings;
import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.pooler.HbaRule;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.PostgresSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// All that the files of this node's poolers are made of, but where each points.
///
/// @param certificateTime changes with a renewal, after which the poolers have to read it again.
record PoolerConfig(
        PgBouncerRelease release,
        PoolingSettings settings,
        List<String> listen,
        PostgresSettings.Role role,
        PooledServer.Access server,
        String certificateTime) {

    /// @param guard what each new server connection runs first.
    String ini(Path directory, int port, Upstream target, String guard) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("listen_addr", String.join(",", listen));
        all.put("listen_port", port);
        all.put("unix_socket_dir", directory);
        all.put("unix_socket_mode", "0700");
        all.put("auth_type", "hba");
        all.put("auth_hba_file", "hba.conf");
        all.put("auth_file", "users.txt");
        all.put("auth_user", role.name());
        all.put("auth_query", PoolerRole.LOOK_UP);
        if (release.hasAuthDatabase()) {
            all.put("auth_dbname", server.database());
        }
        all.put("pool_mode", settings.mode().word());
        all.put("default_pool_size", settings.poolSize());
        all.put("max_client_conn", settings.maxClients());
        all.put("reserve_pool_size", settings.reserve());
        all.put("reserve_pool_timeout", 1);
        if (release.preparesStatements()) {
            all.put("max_prepared_statements", 200);
        }
        all.put("ignore_startup_parameters", "extra_float_digits,options");
        all.put("server_login_retry", "0.1");
        all.put("server_idle_timeout", 60);
        all.put("dns_max_ttl", 2);
        all.put("dns_nxdomain_ttl", 1);
        all.put("tcp_keepidle", 30);
        all.put("tcp_keepintvl", 10);
        all.put("tcp_keepcnt", 3);
        all.put("log_connections", 0);
        all.put("log_disconnections", 0);
        all.put("log_stats", 0);
        tls(all);
        StringBuilder text =
                new StringBuilder(
                        """
            ; The agent writes this file; `tamada pooling` changes it.
            [databases]
            %sconnect_query='%s'
            [pgbouncer]
            """
                                .formatted(pointingAt(target), guard));
        all.forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
        return text.toString();
    }

    static String pointingAt(Upstream target) {
        return "* = host=" + target.host() + " port=" + target.port() + " ";
    }

    private void tls(Map<String, Object> all) {
        PooledServer.Tls files = server.tls();
        all.put("client_tls_sslmode", files == null ? "disable" : "prefer");
        if (files != null) {
            all.put("client_tls_cert_file", files.certificate());
            all.put("client_tls_key_file", files.key());
            // Without it PgBouncer needs the system's authorities, which a small system lacks.
            all.put("client_tls_ca_file", files.authority());
            all.put("; renewed", certificateTime);
        }
        all.put("server_tls_sslmode", role.options().getOrDefault("sslmode", "prefer"));
        String authority = role.options().get("sslrootcert");
        if (authority != null) {
            all.put("server_tls_ca_file", authority);
        }
    }

    String users() {
        return "\"%s\" \"%s\"\n".formatted(role.name(), role.password());
    }

    String hba() {
        return Stream.concat(
                        Stream.of(new HbaRule("host", "all", role.name(), "all", "", "reject")),
                        server.rules().stream())
                .flatMap(rule -> rule.forPgBouncer().stream())
                .collect(
                        Collectors.joining("\n", "# The agent makes this of pg_hba.conf.\n", "\n"));
    }

    /// What will hurt, for whoever turns pooling on.
    List<String> warnings(int members) {
        List<String> warnings = new ArrayList<>();
        if (settings.mode() == PoolingSettings.Mode.SESSION) {
            warnings.add("in session mode a switchover or a restart ends every session");
        } else if (!release.preparesStatements()) {
            warnings.add(
                    ("PgBouncer %s cannot pool prepared statements, which JDBC and other drivers use by default:"
                                    + " install 1.21 or later, or turn them off (JDBC: prepareThreshold=0)")
                            .formatted(release.version()));
        }
        long wanted = members * ((long) settings.poolSize() + settings.reserve());
        if (wanted > server.connections()) {
            warnings.add(
                    "%d poolers may open %d connections for each user and database, and the server takes %d: raise max_connections, or lower default_pool_size"
                            .formatted(members, wanted, server.connections()));
        }
        return warnings;
    }
}
