package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions;
import io.tamada.command.ShellWord;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.platform.http.UrlText;
import io.tamada.platform.os.VirtualIp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The text that `tamada setup` prints at its end: how to connect, which replication mode the
/// cluster has, whether it has backups, and how to add the next node.
///
/// @param servers the PostgreSQL servers of the other members.
/// @param config the dynamic configuration of the cluster.
/// @param backups the lines about backups.
record ClosingText(
        NodePlan plan,
        AgentSettings settings,
        NodeService service,
        List<HostPort> servers,
        ClusterConfig config,
        List<String> backups) {

    /// Returns the text for a node that has joined with a token. The expansion is still changing
    /// the settings, and the cluster secret is not to be shown.
    List<String> linesDuringExpansion() {
        return List.of(
                "",
                "The expansion continues by itself. To see its state, run:",
                "  " + service.command("expand"));
    }

    /// Returns the text for a node of a standby cluster, where no database can be created.
    List<String> linesOfStandby() {
        return List.of(
                "",
                "This cluster is a read-only standby of another one.",
                "To add a node to it, see:     " + service.command("node join-command"),
                "To check both regions, run:   " + service.command("cluster region"),
                "To get its addresses, run:    " + service.command("db url NAME"));
    }

    /// @param servers the number of members.
    static List<String> ofWitness(NodeService service, ClusterConfig config, int servers) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "",
                                "This node is a witness. It runs no PostgreSQL, and has no copy of the data."));
        if (servers < 2) {
            lines.add(
                    "A failover needs a standby. To add one, see: "
                            + service.command("node join-command"));
        } else if (!config.automaticFailover()) {
            lines.add(
                    "Automatic failover is off. To turn it on, run: "
                            + service.command("expand ha"));
        }
        lines.add("To check the cluster, run: " + service.command("doctor"));
        return lines;
    }

    /// The join line is the last line, where scripts expect it.
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        HostPort api = settings.rest().connectAddress();
        lines.add("");
        lines.add("Cluster status:  " + service.command("list"));
        lines.add("Dashboard:       https://%s/ui".formatted(api));
        lines.add("CA certificate:  " + ca() + " (copy it to the clients)");
        VirtualIp shared = plan.isFirst() ? VirtualIpSetup.of(plan.options()) : null;
        lines.add(
                shared != null
                        ? "Virtual IP:      %s (in the URLs that `%s` prints)"
                                .formatted(shared.host(), service.command("db create NAME"))
                        : "HAProxy:         %s config haproxy --check-plain --from %s --ca-file %s"
                                .formatted(
                                        NodeService.program(),
                                        ShellWord.of("https://" + api),
                                        ShellWord.of(ca())));
        lines.add("");
        lines.addAll(connecting());
        lines.add("");
        lines.addAll(ReplicationNotice.lines(config.synchronous(), service));
        if (config.fastFailover()) {
            lines.addAll(ReplicationNotice.FAST_FAILOVER_ON);
        }
        if (!backups.isEmpty()) {
            lines.add("");
            lines.addAll(backups);
        }
        if (plan.takesOver()) {
            lines.add("");
            lines.add(
                    "PostgreSQL must be restarted once before another node can join. At"
                            + " a convenient time, run:");
            lines.add("  " + service.command("restart --member " + plan.name() + " --yes"));
        }
        JoinLine join = new JoinLine(settings, service, /* showsPasswords= */ false);
        lines.add("");
        lines.add(
                "A cluster of three nodes tolerates the failure of one node. One of them can be a witness (--witness).");
        if (shared == null) {
            lines.add(
                    "To add pooling, replicas and HAProxy in steps, see `%s`."
                            .formatted(service.command("expand")));
        }
        lines.addAll(join.requirements());
        lines.add(
                ("To add a node, run the following command on the new machine. Keep"
                                + " it private, because it\ncontains the cluster secret. `%s` prints"
                                + " it again.")
                        .formatted(service.command("node join-command")));
        lines.add("  " + join.text());
        return lines;
    }

    private Path ca() {
        return DcsOptions.caCertificateOf(service.file());
    }

    private List<String> connecting() {
        List<String> lines = new ArrayList<>();
        boolean isRestored = plan.options().restores();
        if (!isRestored) {
            lines.add("When all nodes have joined, create a database and get its URL:");
            lines.add("  " + service.command("db create NAME"));
        }
        lines.add(
                "%s, with the password that `%s` prints:"
                        .formatted(
                                isRestored
                                        ? "To check the restored data"
                                        : "To connect as the superuser",
                                service.command("rotate show superuser")));
        lines.add("  psql " + ShellWord.of(superuserUrl()));
        if (hasOwnCertificate()) {
            lines.add(
                    "The server keeps its own certificate. Add that certificate's CA to the file in sslrootcert.");
        } else if (plan.takenOver() && !plan.isFirst()) {
            lines.add(
                    "If the first node has its own certificate, add its CA to the file in sslrootcert.");
        }
        return lines;
    }

    private boolean hasOwnCertificate() {
        String file = settings.postgresql().parameters().get("ssl_cert_file");
        return !plan.certificate().toString().equals(file);
    }

    private String superuserUrl() {
        List<String> hosts =
                Stream.concat(servers.stream(), Stream.of(settings.postgresql().connectAddress()))
                        .map(HostPort::toString)
                        .distinct()
                        .toList();
        // A client gains nothing by giving up quickly on the only node.
        int timeoutMillis = hosts.size() == 1 ? 30_000 : 2500;
        return "postgresql://%s@%s/postgres?target_session_attrs=read-write&connect_timeout=3&tcp_user_timeout=%d&keepalives_idle=1&keepalives_interval=1&sslmode=verify-full&sslrootcert=%s"
                .formatted(
                        UrlText.path(ClusterAccount.SUPERUSER.user(settings)),
                        String.join(",", hosts),
                        timeoutMillis,
                        UrlText.path(ca().toString()));
    }
}
