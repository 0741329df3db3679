package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The part of the configuration that both poolers of this node share.
///
/// @param certificate null if the server has no TLS.
/// @param tlsStamps change when a TLS file is renewed, after which the poolers have to reload.
/// @param hasRulesByRole whether `pg_hba.conf` of a server depends on its role.
record PoolerConfig(
        PgBouncerRelease release,
        PoolerSettings settings,
        List<String> listen,
        InstanceSettings.DatabaseRole role,
        PooledServer.ServerAccess server,
        @Nullable Path certificate,
        List<String> tlsStamps,
        boolean hasRulesByRole) {

    String ini(Path directory, int port, PoolRoute route) {
        boolean sessionMode = settings.mode() == ClusterPoolingSettings.PoolMode.SESSION;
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
        all.put("pool_mode", settings.mode().label());
        // PgBouncer counts the console connection of the agent as a client.
        all.put("max_client_conn", Math.min(settings.maxClients(), Integer.MAX_VALUE - 1) + 1);
        all.putAll(PoolLimits.configured(settings).settings());
        all.put("reserve_pool_timeout", 1);
        if (release.preparesStatements()) {
            all.put("max_prepared_statements", 200);
        }
        // With `options` in this list, PgBouncer 1.20 and later still apply the parameters that
        // they track. track_extra_parameters keeps its default: it has no effect on parameters that
        // the server does not report, a tracked default_transaction_read_only stays on after it was
        // reset on the server, and a tracked search_path is unsafe with auth_user (CVE-2025-12819).
        List<String> ignored = new ArrayList<>(List.of("extra_float_digits", "options"));
        // Some drivers send the parameters of a URL that they do not know to the server.
        Collections.addAll(
                ignored,
                "tcp_user_timeout",
                "keepalives_idle",
                "keepalives_interval",
                "keepalives_count");
        ignored.addAll(settings.ignoredParameters());
        all.put("ignore_startup_parameters", String.join(",", ignored));
        boolean resetsAlways = settings.resetsAfterTransactions();
        all.put(
                "server_reset_query",
                resetsAlways
                        ? route.resetAfterTransaction(release)
                        : route.resetQuery(sessionMode));
        all.put("server_reset_query_always", resetsAlways || route.protectsPrimary() ? 1 : 0);
        all.put("server_login_retry", "0.1");
        all.put("dns_max_ttl", 2);
        all.put("dns_nxdomain_ttl", 1);
        all.put("tcp_keepidle", 30);
        all.put("tcp_keepintvl", 10);
        all.put("tcp_keepcnt", 3);
        all.put("log_connections", 0);
        all.put("log_disconnections", 0);
        all.put("log_stats", 0);
        tls(all);
        if (release.forwardsCancels()) {
            all.put("peer_id", route.peers().ownId());
        }
        StringBuilder text =
                new StringBuilder(
                        """
                        ; The agent writes this file; `tamada pooling` changes it.
                        [databases]
                        %sconnect_query=%s
                        [pgbouncer]
                        """
                                .formatted(
                                        pointingAt(route.target().server()),
                                        Quoting.standardString(
                                                route.connectQuery(server.slots()))));
        all.forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
        // Before 1.21, passwords are looked up in the database of each client. At this limit
        // PgBouncer closes the idle lookup connection of another database.
        text.append(
                "[users]\n%s = max_user_connections=%d\n"
                        .formatted(role.name(), server.slots().forNewPools()));
        if (release.forwardsCancels()) {
            text.append("[peers]\n");
            route.peers()
                    .addresses()
                    .forEach((id, peer) ->
                            text.append(
                                    "%d = host=%s port=%d\n"
                                            .formatted(id, peer.host(), peer.port())));
        }
        return text.toString();
    }

    static String pointingAt(Upstream target) {
        return "* = host=" + target.host() + " port=" + target.port() + " ";
    }

    private void tls(Map<String, Object> all) {
        PooledServer.ServerTls files = server.tls();
        all.put("client_tls_sslmode", certificate == null ? "disable" : "prefer");
        if (files != null && certificate != null) {
            all.put("client_tls_cert_file", certificate);
            all.put("client_tls_key_file", certificate);
            // Without this setting, PgBouncer needs the system's CA certificates, which a minimal
            // system lacks.
            all.put("client_tls_ca_file", Objects.requireNonNullElse(files.caFile(), certificate));
            all.put("client_tls_protocols", files.needsVersion13() ? "tlsv1.3" : "secure");
        }
        all.put("server_tls_sslmode", role.options().getOrDefault("sslmode", "prefer"));
        String authority = role.options().get("sslrootcert");
        if (authority != null) {
            all.put("server_tls_ca_file", authority);
        }
        all.put("; renewed", tlsStamps);
    }

    String users() {
        return "\"%s\" \"%s\"\n".formatted(role.name(), role.password());
    }

    /// A client has to pass the rules of this node and those of the server that it will reach. If
    /// the rules depend on the role, those of this node may be meant for another role.
    String hba(PoolRoute route) {
        ClientRules target = route.targetRules();
        ClientRules rules = server.rules();
        if (target != null) {
            rules = hasRulesByRole ? target : rules.intersect(target);
        }
        return "# The agent derives this file from pg_hba.conf.\n"
                + rules.rejecting(role.name()).text();
    }

    /// The limits that an operator should know of.
    ///
    /// @param poolsInUse the number of pairs of user and database that this pooler serves.
    List<String> warnings(int members, int poolsInUse) {
        List<String> warnings = new ArrayList<>();
        if (settings.mode() == ClusterPoolingSettings.PoolMode.SESSION) {
            warnings.add("in session mode, a switchover or a restart disconnects every client");
        } else if (!settings.resetsSessions()) {
            warnings.add(
                    "the session state of one client, such as the search path of pg_dump, can reach"
                            + " other clients: run tamada config pooling --reset-sessions");
        }
        warnings.addAll(release.limitations(settings.mode()));
        long perPool = (long) settings.poolSize() + settings.reserve();
        long pools = Math.max(1, poolsInUse);
        long wanted = members * Math.min(pools * perPool, settings.maxClients());
        int available = server.slots().growthLimit();
        if (wanted > available) {
            long fittingSize = available / (Math.max(1, members) * pools) - settings.reserve();
            String alternative =
                    fittingSize < 1
                            ? ""
                            : ", or run tamada config pooling --pool-size " + fittingSize;
            warnings.add(
                    ("the pools in use can need more than the %d connections that max_connections leaves to the poolers"
                                    + " (up to %d for each user and database on each of %d nodes), and clients then wait:"
                                    + " raise max_connections%s")
                            .formatted(available, perPool, members, alternative));
        }
        return warnings;
    }
}
