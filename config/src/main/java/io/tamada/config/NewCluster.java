package io.tamada.config;

import io.tamada.core.cluster.ClusterConfig.SyncSettings;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The initial settings of a cluster that `tamada setup`, `tamada node` or the demo creates.
///
/// @param ttl the lease duration in seconds. A failed leader is replaced when its lease expires.
public record NewCluster(int ttl, SyncPreset synchronous, boolean pooling) {

    /// The shortest ttl that tolerates a slow disk and an etcd election. See
    /// docs/reference/benchmarks.md for the measurement.
    public static final int DEFAULT_TTL = 5;

    /// The ttl for nodes on different continents.
    public static final int FAR_APART_TTL = 20;

    public static final int MIN_TTL = 3;
    public static final int MAX_TTL = 3600;

    private static final int AMPLE_RETRY_TIMEOUT = 5;

    /// The replication modes, as the option `--synchronous` of every command names them.
    public enum SyncPreset {
        OFF,
        ON,
        STRICT,
        QUORUM,
        /// Like [#ON], but commits wait for every standby. A new cluster cannot have this mode.
        ALL;

        /// Returns the mode with which a node of this cluster is set up. No mode describes a quorum
        /// that is strict.
        public static SyncPreset of(SyncSettings settings) {
            return switch (settings.mode()) {
                case OFF -> OFF;
                case QUORUM -> QUORUM;
                case ON -> settings.strict() ? STRICT : ON;
            };
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Returns the settings of a cluster with this many standbys after a change to this mode.
        public SyncSettings appliedTo(SyncSettings present, int standbys) {
            return this == OFF
                    ? present.withMode(SynchronousMode.OFF)
                    : present.withMode(this == QUORUM ? SynchronousMode.QUORUM : SynchronousMode.ON)
                            .withStrict(this == STRICT)
                            .withNodeCount(this == ALL ? standbys : 1);
        }
    }

    public int loopWait() {
        return Math.max(1, ttl / 4);
    }

    public int retryTimeout() {
        return Math.min((ttl - loopWait()) / 2, Math.max(AMPLE_RETRY_TIMEOUT, loopWait()));
    }

    /// Returns the section `bootstrap` for a node's configuration file.
    public Map<String, Object> bootstrap() {
        return bootstrap(false);
    }

    /// Returns the section `bootstrap`. A new server starts with `archive_mode` on and a command
    /// that discards WAL, so that backups can be set up without a restart.
    ///
    /// @param hasData whether the cluster begins with an existing server, whose own archive
    ///     settings must stay in effect, and which is not tuned.
    public Map<String, Object> bootstrap(boolean hasData) {
        return bootstrap(hasData, List.of());
    }

    /// Returns an initial dynamic configuration without `tamada.tuning`, for restored data.
    public static Map<?, ?> untuned(Map<?, ?> dynamic) {
        Map<Object, Object> own = new LinkedHashMap<>(SettingTrees.section(dynamic, "tamada"));
        Map<Object, Object> result = new LinkedHashMap<>(dynamic);
        if (own.remove("tuning") != null) {
            result.put("tamada", own);
        }
        return result;
    }

    /// @param databases the value of `tamada.databases`.
    public Map<String, Object> bootstrap(boolean hasData, List<String> databases) {
        Map<String, String> parameters = new TreeMap<>();
        parameters.put("wal_log_hints", "on");
        parameters.put("password_encryption", "scram-sha-256");
        if (!hasData) {
            parameters.put("archive_mode", "on");
            parameters.put("archive_command", ManagedArchiveCommand.NONE);
        }
        Map<String, Object> dynamic = new LinkedHashMap<>();
        dynamic.put("ttl", ttl);
        dynamic.put("loop_wait", loopWait());
        dynamic.put("retry_timeout", retryTimeout());
        dynamic.put("maximum_lag_on_failover", 1_048_576);
        dynamic.put("check_timeline", true);
        dynamic.put("failsafe_mode", true);
        Map<String, Object> own = new TreeMap<>();
        Map<String, Object> poolers = new TreeMap<>(Map.of("reset_sessions", true));
        if (pooling) {
            poolers.put("enabled", true);
        }
        own.put("pooling", poolers);
        if (!databases.isEmpty()) {
            own.put("databases", databases);
        }
        if (!hasData) {
            own.put("tuning", Map.of("enabled", true));
        }
        dynamic.put("tamada", own);
        switch (synchronous) {
            case OFF -> {}
            case ON, ALL -> dynamic.put("synchronous_mode", true);
            case STRICT -> {
                dynamic.put("synchronous_mode", true);
                dynamic.put("synchronous_mode_strict", true);
            }
            case QUORUM -> dynamic.put("synchronous_mode", "quorum");
        }
        dynamic.put(
                "postgresql",
                Map.of("use_pg_rewind", true, "use_slots", true, "parameters", parameters));
        return Map.of(
                "dcs", dynamic, "initdb", List.of(Map.of("encoding", "UTF8"), "data-checksums"));
    }
}
