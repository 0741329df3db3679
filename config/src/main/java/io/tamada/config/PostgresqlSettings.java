package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.cluster.SettingsByRole;
import io.tamada.core.net.HostPort;
import io.tamada.postgres.hooks.Scripts;
import io.tamada.postgres.hooks.Scripts.ReplicaMethod;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The section `postgresql`, which configures the local PostgreSQL instance.
///
/// @param connectAddress the address that is published in the member key.
/// @param proxyAddress the address of an external connection pooler; it is only published.
/// @param binaryDirectory the directory of the executables; null to search for it.
/// @param binaryNames alternative names of executables, keyed by their standard names.
/// @param configDirectory the directory of `postgresql.conf`; the data directory by default.
/// @param database the database to which the agent connects.
/// @param hba the lines of `pg_hba.conf`; null if the file does not set them.
/// @param ident the lines of `pg_ident.conf`; null if the file does not set them.
/// @param byRole the settings by role that the file sets.
/// @param passfile where the password file is written; null for the default location.
/// @param baseBackupOptions the options of pg_basebackup in command-line form.
/// @param customConf a file that is included instead of `postgresql.base.conf`.
/// @param scripts the user's commands, except for the bootstrap command.
@RecordBuilder
public record PostgresqlSettings(
        ListenAddresses listen,
        HostPort connectAddress,
        @Nullable HostPort proxyAddress,
        Path dataDirectory,
        @Nullable Path binaryDirectory,
        Map<String, String> binaryNames,
        Path configDirectory,
        String database,
        DatabaseLogin superuser,
        DatabaseLogin replication,
        @Nullable DatabaseLogin rewind,
        SortedMap<String, String> parameters,
        @Nullable List<String> hba,
        @Nullable List<String> ident,
        SettingsByRole byRole,
        @Nullable Path passfile,
        boolean useUnixSocket,
        boolean useUnixSocketForReplication,
        List<String> baseBackupOptions,
        SortedMap<String, String> recoveryConf,
        @Nullable Path customConf,
        int stopAndStartTimeoutSeconds,
        Overrides overrides,
        Scripts scripts)
        implements PostgresqlSettingsBuilder.With {

    /// The addresses PostgreSQL listens on; the first one is used for local connections.
    public record ListenAddresses(List<String> hosts, int port) {
        public ListenAddresses {
            hosts = List.copyOf(hosts);
        }
    }

    /// A database role as which the agent connects.
    ///
    /// @param username null for the default, which for the superuser is the operating system user.
    /// @param tls libpq's connection parameters, such as `sslmode`, by name.
    /// @param sslPassword the password of the client key.
    public record DatabaseLogin(
            @Nullable String username,
            @Nullable Secret password,
            SortedMap<String, String> tls,
            @Nullable Secret sslPassword) {
        public DatabaseLogin {
            tls = Collections.unmodifiableSortedMap(new TreeMap<>(tls));
        }

        DatabaseLogin withPassword(Secret other) {
            return new DatabaseLogin(username, other, tls, sslPassword);
        }
    }

    /// The dynamic settings that this member's file overrides. A value is null if it is not set.
    public record Overrides(
            @Nullable Boolean usePgRewind,
            @Nullable Boolean removeDataDirectoryOnRewindFailure,
            @Nullable Boolean removeDataDirectoryOnDivergedTimelines) {}

    /// The parameters that must be equal on all members or are derived from other settings. Patroni
    /// reads them only from the dynamic configuration and ignores a member's own values.
    static final Set<String> CLUSTER_WIDE =
            Collections.unmodifiableSet(
                    new java.util.TreeSet<>(
                            List.of(
                                    "listen_addresses",
                                    "port",
                                    "cluster_name",
                                    "wal_level",
                                    "hot_standby",
                                    "max_connections",
                                    "max_wal_senders",
                                    "wal_keep_segments",
                                    "wal_keep_size",
                                    "max_prepared_transactions",
                                    "max_locks_per_transaction",
                                    "track_commit_timestamp",
                                    "max_replication_slots",
                                    "max_worker_processes",
                                    "wal_log_hints")));

    public PostgresqlSettings {
        binaryNames = Collections.unmodifiableMap(new TreeMap<>(binaryNames));
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        recoveryConf = Collections.unmodifiableSortedMap(new TreeMap<>(recoveryConf));
        hba = hba == null ? null : List.copyOf(hba);
        ident = ident == null ? null : List.copyOf(ident);
        baseBackupOptions = List.copyOf(baseBackupOptions);
    }

    /// Merges this member's settings into the dynamic ones as Patroni does: the file takes
    /// precedence, except for `use_slots` and the cluster-wide parameters.
    ///
    /// @param remote the upstream of a standby cluster; null for any other cluster.
    public PostgresSection over(PostgresSection dynamic, @Nullable RemoteSource remote) {
        SortedMap<String, String> merged = new TreeMap<>(dynamic.parameters());
        parameters.forEach((name, value) -> {
            if (!CLUSTER_WIDE.contains(name)) {
                merged.put(name, value);
            }
        });
        return dynamic.with()
                .usePgRewind(either(overrides.usePgRewind(), dynamic.usePgRewind()))
                .removeDataDirectoryOnRewindFailure(
                        either(
                                overrides.removeDataDirectoryOnRewindFailure(),
                                dynamic.removeDataDirectoryOnRewindFailure()))
                .removeDataDirectoryOnDivergedTimelines(
                        either(
                                overrides.removeDataDirectoryOnDivergedTimelines(),
                                dynamic.removeDataDirectoryOnDivergedTimelines()))
                .parameters(merged)
                .hba(hba == null ? dynamic.hba() : hba)
                .ident(ident == null ? dynamic.ident() : ident)
                .byRole(byRole.over(withoutClusterWide(dynamic.byRole())))
                .recoveryConf(recoveryConf.isEmpty() ? dynamic.recoveryConf() : recoveryConf)
                .customConf(customConf == null ? dynamic.customConf() : customConf.toString())
                .copiesWithoutLeader(
                        scripts.replicaMethods(remote).stream()
                                .anyMatch(ReplicaMethod::needsNoLeader))
                .build();
    }

    private static SettingsByRole withoutClusterWide(SettingsByRole dynamic) {
        Map<ConfiguredRole, Map<String, String>> kept = new TreeMap<>();
        dynamic.parameters()
                .forEach((role, values) -> {
                    Map<String, String> own = new TreeMap<>(values);
                    own.keySet().removeAll(CLUSTER_WIDE);
                    kept.put(role, own);
                });
        return new SettingsByRole(kept, dynamic.hba(), dynamic.ident());
    }

    /// Returns the settings after a reload. A new listen address takes effect only when the agent
    /// restarts.
    PostgresqlSettings reloadedInto(PostgresqlSettings running) {
        return listen.equals(running.listen)
                ? this
                : withListen(running.listen).withConnectAddress(running.connectAddress);
    }

    PostgresqlSettings over(DynamicPostgresql dynamic) {
        return withBaseBackupOptions(
                        baseBackupOptions.isEmpty() ? dynamic.basebackup() : baseBackupOptions)
                .withScripts(scripts.over(dynamic.scripts()));
    }

    private static boolean either(@Nullable Boolean own, boolean dynamic) {
        return own == null ? dynamic : own;
    }
}
