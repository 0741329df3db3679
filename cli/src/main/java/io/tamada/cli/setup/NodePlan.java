package io.tamada.cli.setup;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.agent.settings.NewCluster;
import io.tamada.agent.settings.NodeDirectory;
import io.tamada.agent.settings.Secret;
import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/// A node as `tamada setup` will make it.
///
/// @param others where other nodes are; empty for the first one.
/// @param etcd empty where the nodes run it.
/// @param takenOver whether the cluster has begun with a server that was there before.
/// @param options for what nobody is asked about.
@RecordBuilder
record NodePlan(
        String cluster,
        String name,
        String address,
        List<String> others,
        List<HostPort> etcd,
        Path data,
        Secret secret,
        Secret superuserPassword,
        boolean takenOver,
        boolean pooling,
        SetupOptions options)
        implements NodePlanBuilder.With {

    static final String REPLICATOR = "tamada_replicator";

    boolean isFirst() {
        return others.isEmpty();
    }

    String superuser() {
        return takenOver ? "tamada" : "postgres";
    }

    Secret replicationPassword() {
        return options.replicationPassword == null
                ? secret.derived("replication")
                : new Secret(options.replicationPassword);
    }

    /// Nodes on addresses of the loopback share one machine, and so its ports.
    String listen() {
        return new HostPort(address, 0).isLoopback() ? address : "*";
    }

    Path authority() {
        return NodeDirectory.of(data).tls().resolve("authority.pem");
    }

    Path certificate() {
        return authority().resolveSibling("node.pem");
    }

    /// What to type on the next node. Passwords that somebody has chosen are asked for there.
    String nextNode(String program) {
        StringJoiner line = new StringJoiner(" ");
        line.add(
                "%s=%s %s setup --cluster %s --join %s"
                        .formatted(
                                SetupOptions.SECRET_VARIABLE,
                                secret.reveal(),
                                program,
                                cluster,
                                address));
        if (!etcd.isEmpty()) {
            line.add(
                    "--etcd '"
                            + etcd.stream().map(HostPort::toString).collect(Collectors.joining(","))
                            + "'");
        }
        unusual(line, "--port", options.port, SetupOptions.USUAL_PORT);
        unusual(line, "--api-port", options.apiPort, SetupOptions.USUAL_API_PORT);
        unusual(line, "--etcd-port", options.etcdPort, SetupOptions.USUAL_ETCD_PORT);
        unusual(line, "--ttl", options.ttl, NewCluster.USUAL_TTL);
        if (options.synchronous != NewCluster.Synchronous.OFF) {
            line.add("--synchronous " + options.synchronous.name().toLowerCase(Locale.ROOT));
        }
        if (takenOver) {
            line.add("--taken-over");
        }
        if (!superuserPassword.equals(secret.derived("superuser"))) {
            line.add("--superuser-password");
        }
        if (options.replicationPassword != null) {
            line.add("--replication-password");
        }
        return line.toString();
    }

    private static void unusual(StringJoiner line, String option, int value, int usual) {
        if (value != usual) {
            line.add(option + " " + value);
        }
    }
}
