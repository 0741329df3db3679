package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.SynchronousValues;
import io.tamada.config.NewCluster;
import io.tamada.config.NodePoolerSettings;
import io.tamada.features.api.SetupExtension;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `tamada setup`. On a terminal, the user is prompted for missing values.
final class SetupOptions {

    static final String SECRET_VARIABLE = "TAMADA_SECRET";
    static final String HERE = "here";
    static final int DEFAULT_PORT = 5432;
    static final int DEFAULT_API_PORT = 8008;

    /// The default is not 2379, because Debian's etcd package starts its own server on that port.
    static final int DEFAULT_ETCD_PORT = 2479;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "Name of the cluster. Default: main; with --restore-from, the only cluster in the repository.")
    @Nullable String cluster;

    @Option(
            names = "--join",
            paramLabel = "HOSTS",
            description =
                    "Join a running cluster through these nodes, separated by commas; one is enough. The cluster secret is read from $TAMADA_SECRET, or fetched with the token in $TAMADA_JOIN_TOKEN. Default: create a new cluster.")
    @Nullable String join;

    @Option(
            names = "--standby-of",
            paramLabel = "HOST",
            description =
                    "Create a standby region of the cluster that has a node at HOST. `tamada cluster region add` prints the whole command, with the token that it needs. Default: create an independent cluster.")
    @Nullable String standbyOf;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description = "With --standby-of, the name of the new region. Default: none.")
    @Nullable String region;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of this node. Default: the host name.")
    @Nullable String name;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description =
                    "Host name or IP address at which the other nodes reach this node. Default: an address of this machine.")
    @Nullable String address;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description =
                    "Data center, availability zone or region of this machine. With several sites, a synchronous commit is stored in two of them. Default: none.")
    @Nullable String site;

    @Option(
            names = "--witness",
            description =
                    "With --join, add a node that votes in etcd and runs no PostgreSQL. With it, two database nodes fail over automatically. Default: add a standby.")
    boolean witness;

    @Option(
            names = "--etcd",
            paramLabel = "here|HOSTS",
            description =
                    "Addresses of an external etcd, or `here` for an etcd that the nodes manage. Default: here.")
    @Nullable String etcd;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Data directory of PostgreSQL. Default: that of the server that is"
                            + " taken over; otherwise tamada/CLUSTER in the home directory of"
                            + " postgres, or in ~/.local/share for users other than root.")
    @Nullable Path data;

    @Option(
            names = "--bin-dir",
            paramLabel = "DIR",
            description =
                    "Directory of the PostgreSQL binaries. Default: with --join, those of the cluster's version; otherwise those in PATH, or the newest installed version.")
    @Nullable Path binDirectory;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port of PostgreSQL. Default: 5432.")
    int port = DEFAULT_PORT;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            description =
                    "Port of the REST API, which must be the same on every node. Default: 8008.")
    int apiPort = DEFAULT_API_PORT;

    @Option(
            names = "--etcd-port",
            paramLabel = "PORT",
            description =
                    "Client port of the managed etcd. The peer port is PORT+1. Default: 2479.")
    int etcdPort = DEFAULT_ETCD_PORT;

    @Option(
            names = "--superuser-password",
            paramLabel = "PASSWORD",
            arity = "0..1",
            interactive = true,
            preprocessor = PasswordValue.class,
            prompt = "Password of the superuser: ",
            description =
                    "Password of the PostgreSQL superuser. Without a value, setup"
                            + " prompts for it. Default: derived from the cluster secret.")
    @Nullable String superuserPassword;

    @Option(
            names = "--replication-password",
            paramLabel = "PASSWORD",
            arity = "0..1",
            interactive = true,
            preprocessor = PasswordValue.class,
            prompt = "Password of the replication role: ",
            description =
                    "Password of the replication role. Without a value, setup prompts"
                            + " for it. Default: derived from the cluster secret.")
    @Nullable String replicationPassword;

    @Option(
            names = "--api-password",
            paramLabel = "PASSWORD",
            arity = "0..1",
            interactive = true,
            preprocessor = PasswordValue.class,
            prompt = "Password of the REST API: ",
            description =
                    "Password of the REST API. Without a value, setup prompts for it."
                            + " Default: derived from the cluster secret.")
    @Nullable String apiPassword;

    @Option(
            names = "--tls-name",
            paramLabel = "NAME",
            description =
                    "Additional host name or IP address for the certificate of every"
                            + " node of a new cluster, such as the name of a proxy. Can be"
                            + " repeated. Default: none.")
    List<String> tlsNames = new ArrayList<>();

    @Option(
            names = "--virtual-ip",
            paramLabel = "ADDRESS/PREFIX",
            description =
                    "Unused IPv4 address in the nodes' subnet, such as 192.0.2.10/24, at which applications reach a new cluster. It turns pooling on. A joining node uses the address of its cluster. Default: none.")
    @Nullable String virtualIp;

    @Option(
            names = "--synchronous",
            paramLabel = "MODE",
            converter = SynchronousValues.NewClusterValues.class,
            completionCandidates = SynchronousValues.NewClusterValues.class,
            description =
                    SynchronousValues.HELP
                            + " A joining node uses the mode of its cluster. Default: quorum, or off for a server that is taken over.")
    NewCluster.@Nullable SyncPreset synchronous;

    @Option(
            names = "--fast-failover",
            description =
                    "Replace an unreachable primary of a new cluster without waiting for its lease. Requires synchronous replication. Until it learns of the takeover, a former primary can still answer reads, and accept commits that do not wait for a standby. Default: off.")
    boolean fastFailover;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description =
                    "Lease duration of a new cluster: a failed leader is replaced after"
                            + " this time. Use 20 for nodes on different continents. Default: 5.")
    @Nullable Integer ttl;

    @Option(
            names = "--taken-over",
            description =
                    "With --join or --standby-of, states that the cluster was created by taking over an"
                            + " existing server. `tamada node join-command` adds this option when it"
                            + " is needed. Default: off.")
    boolean takenOver;

    @Option(
            names = "--pooling",
            description = "Run PgBouncer on every node of a new cluster. Default: off.")
    boolean pooling;

    @Option(
            names = "--pooler-port",
            paramLabel = "PORT",
            description =
                    "Port of the read-write pooler. The read-only pooler uses PORT+1. Default: 6432.")
    int poolerPort = NodePoolerSettings.DEFAULT_PORT;

    @Mixin SetupExtension extension = SetupExtension.create();

    int ttlOrDefault() {
        return ttl == null ? NewCluster.DEFAULT_TTL : ttl;
    }

    /// Whether the cluster is created as the standby region of another one.
    boolean isStandbyRegion() {
        return standbyOf != null;
    }

    /// Whether the cluster is created from a backup.
    boolean restores() {
        return extension.providesData();
    }

    @Nullable String password(ClusterAccount account) {
        return switch (account) {
            case SUPERUSER -> superuserPassword;
            case REPLICATION -> replicationPassword;
            case RESTAPI -> apiPassword;
        };
    }
}
