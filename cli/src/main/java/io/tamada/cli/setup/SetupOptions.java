package io.tamada.cli.setup;

import io.tamada.agent.settings.NewCluster;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// What `tamada setup` may be told. A person at a terminal is asked for what is missing.
final class SetupOptions {

    static final String SECRET_VARIABLE = "TAMADA_SECRET";
    static final String HERE = "here";
    static final int USUAL_PORT = 5432;
    static final int USUAL_API_PORT = 8008;

    /// Not 2379: Debian's package of etcd starts one of its own there.
    static final int USUAL_ETCD_PORT = 2479;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "The cluster's name; default: main.")
    @Nullable String cluster;

    @Option(
            names = "--join",
            paramLabel = "HOSTS",
            description =
                    "Other nodes, by commas; one is enough. The cluster's secret comes from $TAMADA_SECRET. Without it a new cluster begins.")
    @Nullable String join;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "This node's name; default: the host name.")
    @Nullable String name;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "Where the other nodes reach this one.")
    @Nullable String address;

    @Option(
            names = "--etcd",
            paramLabel = "here|HOSTS",
            description = "here (default): the nodes run it. Or the addresses of one that you run.")
    @Nullable String etcd;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "PostgreSQL's data directory.")
    @Nullable Path data;

    @Option(
            names = "--bin-dir",
            paramLabel = "DIR",
            description = "PostgreSQL's programs; default: those in PATH, or the newest.")
    @Nullable Path programs;

    @Option(names = "--port", paramLabel = "PORT", description = "Of PostgreSQL; default: 5432.")
    int port = USUAL_PORT;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            description = "Of the REST API, the same on every node; default: 8008.")
    int apiPort = USUAL_API_PORT;

    @Option(
            names = "--etcd-port",
            paramLabel = "PORT",
            description = "The nodes' etcd takes it and the next; default: 2479.")
    int etcdPort = USUAL_ETCD_PORT;

    @Option(
            names = "--superuser-password",
            paramLabel = "PASSWORD",
            arity = "0..1",
            interactive = true,
            description = "Asked for when no value follows; default: one is made.")
    @Nullable String superuserPassword;

    @Option(
            names = "--replication-password",
            paramLabel = "PASSWORD",
            arity = "0..1",
            interactive = true,
            description = "Likewise.")
    @Nullable String replicationPassword;

    @Option(
            names = "--synchronous",
            paramLabel = "MODE",
            description =
                    "Whom commits of a new cluster wait for: off (default), on, strict or quorum.")
    NewCluster.Synchronous synchronous = NewCluster.Synchronous.OFF;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description =
                    "When a new cluster replaces a dead leader; default: 5. Take 20 across continents.")
    int ttl = NewCluster.USUAL_TTL;

    @Option(
            names = "--taken-over",
            description = "With --join: the first node has taken a server over.")
    boolean takenOver;

    @Option(
            names = "--pooling",
            description = "A new cluster runs PgBouncer on every node, on ports 6432 and 6433.")
    boolean pooling;
}
