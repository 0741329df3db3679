package io.tamada.demo;

import io.tamada.config.NewCluster;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Renders the configuration of one demo node as a Patroni YAML file with explanatory comments.
record NodeYaml(
        String scope,
        String name,
        int restPort,
        int postgresPort,
        int etcdPort,
        Path directory,
        Path postgresBin,
        DemoSecrets secrets,
        boolean pooling,
        boolean fastFailover,
        int poolerPort,
        @Nullable Path repository,
        boolean clusters,
        boolean hasApiPassword,
        String provisioner,
        DemoPorts.RoutingPorts routing) {

    String render() {
        NewCluster times =
                new NewCluster(NewCluster.DEFAULT_TTL, NewCluster.SyncPreset.OFF, pooling);
        return """
        # One node of the demo, in Patroni's format. docs/reference/settings.md describes every key.

        # The scope is the cluster name, and is the same on all members. Each has its own name.
        scope: %1$s
        name: %2$s

        # Health checks, status and commands. HAProxy polls /primary and /replica here.
        restapi:
          listen: 127.0.0.1:%3$d
          connect_address: 127.0.0.1:%3$d%17$s

        # etcd holds the leader lock. In production, use three etcd members on three machines.
        etcd3:
          hosts:
            - 127.0.0.1:%4$d

        # This node's poolers use this port (read-write) and the next one (read-only).
        tamada:
          pooler: {port: %15$d}%16$s
          # The ports of this node's own HAProxy, which `tamada expand replicas` turns on.
          routing: {write_port: %18$d, read_port: %19$d, statistics_port: %20$d}
          # `tamada expand` and `tamada shrink` run this command to add and remove nodes.
          provisioner: %21$s

        bootstrap:
          # Read once, by the node that creates the cluster, and then stored in etcd.
          dcs:
            # The leader must renew its lease within ttl seconds, or another node takes over.
            # A failed node is detected within this time, and a crash of PostgreSQL immediately.
            ttl: %11$d
            loop_wait: %12$d
            retry_timeout: %13$d
            # A standby that lags by more than this many bytes is not promoted. With asynchronous
            # replication, this limits what a failover can lose.
            maximum_lag_on_failover: 1048576
            # A standby that is not on the cluster's timeline is not promoted either.
            check_timeline: true%23$s
            # Whether PgBouncer runs on every node. `tamada config pooling on` enables it later.
            tamada:
              pooling: {enabled: %14$b, default_pool_size: 8}
              fast_failover: %22$b
            postgresql:
              # A former primary that has diverged from the new one rejoins with pg_rewind.
              use_pg_rewind: true
              use_slots: true
              parameters:
                # pg_rewind needs this or data checksums; the demo enables both.
                wal_log_hints: "on"
                hot_standby: "on"
                wal_level: replica
                max_wal_senders: 10
                max_replication_slots: 10
                max_connections: 50
                wal_keep_size: 64MB
                # WAL is discarded until backups are set up, which then needs no restart.
                archive_mode: "on"
                archive_command: "true"
          # The initdb options for the first node. The other nodes are cloned from it.
          initdb:
            - encoding: UTF8
            - data-checksums

        postgresql:
          listen: 127.0.0.1:%5$d
          connect_address: 127.0.0.1:%5$d
          data_dir: %6$s/data
          bin_dir: %7$s
          # The agent writes this file, so that no password appears on a command line.
          pgpass: %6$s/pgpass
          authentication:
            superuser:
              username: postgres
              password: %8$s
            replication:
              username: replicator
              password: %9$s
            # The role that pg_rewind connects as. It does not have to be a superuser.
            rewind:
              username: rewinder
              password: %10$s
          # These values are small enough for three servers on a laptop.
          parameters:
            unix_socket_directories: %6$s
            password_encryption: scram-sha-256
            shared_buffers: 32MB
            max_wal_size: 256MB
          # All users authenticate with a password, and can connect only from this machine.
          pg_hba:
            - local   all          all                      scram-sha-256
            - host    all          all         127.0.0.1/32 scram-sha-256
            - host    replication  replicator  127.0.0.1/32 scram-sha-256
        """
                .formatted(
                        scope,
                        name,
                        restPort,
                        etcdPort,
                        postgresPort,
                        directory,
                        postgresBin,
                        secrets.superuser(),
                        secrets.replication(),
                        secrets.rewind(),
                        times.ttl(),
                        times.loopWait(),
                        times.retryTimeout(),
                        pooling,
                        poolerPort,
                        backupSection() + nodeSection(),
                        hasApiPassword
                                ? "\n  authentication: {username: tamada, password: %s}"
                                        .formatted(secrets.api())
                                : "",
                        routing.write(),
                        routing.read(),
                        routing.statistics(),
                        provisioner,
                        fastFailover,
                        fastFailover ? "\n    synchronous_mode: true" : "");
    }

    private String nodeSection() {
        return clusters
                ? "\n  # This secret encrypts the secrets of the dedicated clusters in etcd.\n  node: {secret: %s}"
                        .formatted(secrets.cluster())
                : "";
    }

    private String backupSection() {
        return repository == null
                ? ""
                : "\n  # The leader sets up backups to this directory, which all nodes share."
                        + "\n  backup: {initial: {repository: %s}}".formatted(repository);
    }
}
