package io.tamada.platform.settings;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.platform.os.VirtualIp;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Declares the built-in settings of the dynamic configuration. Their defaults are those of
/// [ClusterConfig#DEFAULTS], on which the decision core and the simulator run.
public final class ClusterSettings {

    private static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.CLUSTER);
    private static final ClusterConfig DEFAULTS = ClusterConfig.DEFAULTS;

    public static final SettingDefinition<Duration> TTL =
            CATALOG.declare("ttl", SettingType.POSITIVE_DURATION)
                    .withDefault(DEFAULTS.ttl())
                    .describedAs(
                            """
                            Sets the lifetime of the leader lock. A leader that fails without
                            releasing the lock is replaced after this time at the latest. The value
                            is raised to 20 seconds while any member runs Patroni. See
                            [Timeouts](../concepts/failover.md#timeouts-and-the-rto).
                            """);

    public static final SettingDefinition<Duration> LOOP_WAIT =
            CATALOG.declare("loop_wait", SettingType.POSITIVE_DURATION)
                    .withDefault(DEFAULTS.loopWait())
                    .describedAs(
                            """
                            Sets the longest time between two cycles of the HA loop. If `loop_wait +
                            2 * retry_timeout` exceeds `ttl`, the agent lowers these two values
                            until they fit.
                            """);

    public static final SettingDefinition<Duration> RETRY_TIMEOUT =
            CATALOG.declare("retry_timeout", SettingType.POSITIVE_DURATION)
                    .withDefault(DEFAULTS.retryTimeout())
                    .describedAs(
                            """
                            Sets how long the leader retries a failed renewal of its lease before it
                            demotes the primary. With `failsafe_mode`, the primary can keep running
                            for longer.
                            """);

    public static final SettingDefinition<Long> MAXIMUM_LAG_ON_FAILOVER =
            CATALOG.declare("maximum_lag_on_failover", SettingType.SIZE)
                    .withDefault(DEFAULTS.maximumLagOnFailoverBytes())
                    .describedAs(
                            """
                            Sets how far a standby may be behind the last known WAL position of the
                            leader and still be promoted automatically. The limit does not apply in
                            synchronous mode.
                            """);

    public static final SettingDefinition<Long> MAXIMUM_LAG_ON_SYNCNODE =
            CATALOG.declare("maximum_lag_on_syncnode", SettingType.SIZE_OR_UNLIMITED)
                    .withDefault(DEFAULTS.synchronous().maximumLagOnSyncnodeBytes())
                    .describedAs(
                            """
                            Sets how far a synchronous standby may lag before another standby
                            replaces it. A value of 0 or less disables the limit.
                            """);

    public static final SettingDefinition<Duration> PRIMARY_START_TIMEOUT =
            CATALOG.declare("primary_start_timeout", SettingType.DURATION)
                    .withDefault(DEFAULTS.primaryStartTimeout())
                    .describedAs(
                            """
                            Sets how long a crashed primary may take to start again before the
                            leader releases the leader lock. With 0, the leader releases the lock
                            immediately if a standby can take over.
                            """);

    public static final SettingDefinition<Duration> PRIMARY_STOP_TIMEOUT =
            CATALOG.declare("primary_stop_timeout", SettingType.DURATION)
                    .withDefault(DEFAULTS.primaryStopTimeout())
                    .describedAs(
                            """
                            Sets how long a fast shutdown of the primary may take in synchronous
                            mode before the agent forces the server to stop. The value 0 disables
                            this limit.
                            """);

    public static final SettingDefinition<Duration> MASTER_START_TIMEOUT =
            CATALOG.add(PRIMARY_START_TIMEOUT.underOlderName("master_start_timeout"));

    public static final SettingDefinition<Duration> MASTER_STOP_TIMEOUT =
            CATALOG.add(PRIMARY_STOP_TIMEOUT.underOlderName("master_stop_timeout"));

    public static final SettingDefinition<Integer> MAX_TIMELINES_HISTORY =
            CATALOG.declare("max_timelines_history", SettingType.integerFrom(0))
                    .withDefault(DEFAULTS.maxTimelinesHistory())
                    .describedAs(
                            """
                            Sets how many entries of the timeline history are kept in etcd. With 0,
                            all entries are kept.
                            """);

    public static final SettingDefinition<Integer> SYNCHRONOUS_NODE_COUNT =
            CATALOG.declare("synchronous_node_count", SettingType.integerFrom(0))
                    .withDefault(DEFAULTS.synchronous().nodeCount())
                    .describedAs(
                            """
                            Sets how many standbys a commit waits for in synchronous mode. The value
                            0 is treated as 1.
                            """);

    public static final SettingDefinition<Duration> MEMBER_SLOTS_TTL =
            CATALOG.declare("member_slots_ttl", SettingType.DURATION)
                    .withDefault(DEFAULTS.slots().memberTtl())
                    .describedAs(
                            """
                            Sets how long the replication slot of an absent member is kept. With 0,
                            the slot is not kept.
                            """);

    public static final SettingDefinition<Boolean> CHECK_TIMELINE =
            CATALOG.declare("check_timeline", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.checkTimeline())
                    .describedAs(
                            """
                            Prevents the promotion of a standby whose timeline is older than the
                            timeline of the cluster.
                            """);

    public static final SettingDefinition<SynchronousMode> SYNCHRONOUS_MODE =
            CATALOG.declare(
                            "synchronous_mode",
                            new SettingType.CustomType<SynchronousMode>(
                                    "`off`, `on`, `quorum`", ValueShape.SCALAR))
                    .withDefault(DEFAULTS.synchronous().mode())
                    .describedAs(
                            """
                            Enables [synchronous replication](../concepts/replication.md). With
                            `on`, a commit waits for standbys that the leader has chosen. With
                            `quorum`, it waits for any `synchronous_node_count` standbys. The
                            setting is ignored in a standby cluster.
                            """);

    public static final SettingDefinition<Boolean> SYNCHRONOUS_MODE_STRICT =
            CATALOG.declare("synchronous_mode_strict", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.synchronous().strict())
                    .describedAs(
                            """
                            Makes commits wait when no synchronous standby is available. Otherwise,
                            the primary continues without one.
                            """);

    public static final SettingDefinition<Boolean> FAILSAFE_MODE =
            CATALOG.declare("failsafe_mode", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.failsafeMode())
                    .describedAs(
                            """
                            Lets the primary keep accepting writes while [etcd is
                            unreachable](../concepts/failover.md#failsafe-mode), provided that all other members
                            acknowledge it over the REST API.
                            """);

    public static final SettingDefinition<Duration> PRIMARY_RACE_BACKOFF =
            CATALOG.declare("primary_race_backoff", SettingType.DURATION)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs(
                            """
                            Tamada accepts and ignores this setting of Patroni. The leader election
                            always begins immediately.
                            """);

    public static final SettingDefinition<String> SYNCHRONOUS_CROSS_SITE =
            CATALOG.declare("synchronous_cross_site", SettingType.TEXT)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs(
                            """
                            Tamada [refuses](patroni-differences.md#refused-settings) this setting
                            of Patroni unless its value describes what Tamada does anyway. Use
                            `tamada.sites.synchronous`.
                            """);

    public static final List<SettingDefinition<Boolean>> MANAGE_STANDBY_SLOTS =
            Stream.of("manage_synchronized_standby_slots", "dynamic_synchronized_standby_slots")
                    .map(name ->
                            CATALOG.declare(name, SettingType.BOOLEAN)
                                    .takesEffect(SettingEffect.NONE)
                                    .describedAs(
                                            "Tamada [refuses](patroni-differences.md#refused-settings) this setting of Patroni unless it is false."))
                    .toList();

    public static final SettingDefinition<Boolean> PAUSE =
            CATALOG.declare("pause", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.pause())
                    .describedAs(
                            """
                            Disables automatic failover and the management of PostgreSQL. [`tamada
                            cluster pause`](../how-to/maintenance.md) writes this setting. It cannot be
                            enabled in `bootstrap.dcs`.
                            """);

    public static final SettingDefinition<Void> STANDBY_CLUSTER =
            CATALOG.declare("standby_cluster", SettingType.MAPPING)
                    .describedAs(
                            """
                            Makes this cluster a [standby cluster](../concepts/replication.md),
                            which replicates from another cluster. The mapping must contain `host`,
                            `port` or `restore_command`.
                            """);

    public static final SettingDefinition<String> STANDBY_HOST =
            CATALOG.declare("standby_cluster.host", SettingType.TEXT)
                    .describedAs(
                            """
                            Specifies the server of the source cluster. If several hosts are
                            separated by commas, the primary is searched for among them. If only
                            `port` is set, the host is `localhost`.
                            """);

    public static final SettingDefinition<Integer> STANDBY_PORT =
            CATALOG.declare(
                            "standby_cluster.port",
                            new SettingType.CustomType<Integer>("port", ValueShape.SCALAR))
                    .withDefault(5432)
                    .describedAs("Specifies the port of the source cluster.");

    public static final SettingDefinition<String> STANDBY_RESTORE_COMMAND =
            CATALOG.declare("standby_cluster.restore_command", SettingType.TEXT)
                    .protect()
                    .describedAs(
                            """
                            Specifies the command with which the members fetch WAL from the archive
                            of the source cluster.
                            """);

    public static final SettingDefinition<String> STANDBY_SLOT =
            CATALOG.declare("standby_cluster.primary_slot_name", SettingType.TEXT)
                    .describedAs(
                            """
                            Specifies the replication slot on the source cluster from which the
                            standby leader streams.
                            """);

    public static final SettingDefinition<String> STANDBY_CLEANUP_COMMAND =
            CATALOG.declare("standby_cluster.archive_cleanup_command", SettingType.TEXT)
                    .protect()
                    .describedAs(
                            """
                            Sets the PostgreSQL parameter `archive_cleanup_command` in a standby
                            cluster.
                            """);

    public static final SettingDefinition<String> STANDBY_APPLY_DELAY =
            CATALOG.declare("standby_cluster.recovery_min_apply_delay", SettingType.TEXT)
                    .describedAs(
                            """
                            Sets the PostgreSQL parameter `recovery_min_apply_delay` of the standby
                            leader.
                            """);

    public static final SettingDefinition<List<String>> STANDBY_REPLICA_METHODS =
            CATALOG.declare("standby_cluster.create_replica_methods", SettingType.TEXT_LIST)
                    .withDerivedDefault("`[basebackup]`")
                    .protect()
                    .describedAs(
                            """
                            Replaces `postgresql.create_replica_methods` while the cluster is a
                            standby cluster. The methods are still defined under `postgresql`.
                            """);

    public static final SettingDefinition<Boolean> USE_PG_REWIND =
            CATALOG.declare("postgresql.use_pg_rewind", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.postgres().usePgRewind())
                    .describedAs(
                            """
                            Lets a member whose timeline has diverged from the leader's
                            [rejoin](../concepts/rejoin.md) by running `pg_rewind`.
                            """);

    public static final SettingDefinition<Boolean> USE_SLOTS =
            CATALOG.declare("postgresql.use_slots", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.postgres().useSlots())
                    .describedAs(
                            "Enables the management of [replication slots](../concepts/slots.md).");

    public static final SettingDefinition<Boolean> REMOVE_ON_REWIND_FAILURE =
            CATALOG.declare(
                            "postgresql.remove_data_directory_on_rewind_failure",
                            SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.postgres().removeDataDirectoryOnRewindFailure())
                    .describedAs(
                            """
                            Lets a member replace its data directory with a new clone when
                            `pg_rewind` has failed.
                            """);

    public static final SettingDefinition<Boolean> REMOVE_ON_DIVERGED_TIMELINES =
            CATALOG.declare(
                            "postgresql.remove_data_directory_on_diverged_timelines",
                            SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.postgres().removeDataDirectoryOnDivergedTimelines())
                    .describedAs(
                            """
                            Lets a member replace its data directory with a new clone when its
                            timeline has diverged from the leader's and it cannot use `pg_rewind`.
                            """);

    public static final SettingDefinition<List<String>> PG_HBA =
            CATALOG.declare("postgresql.pg_hba", SettingType.TEXT_LIST)
                    .protect()
                    .describedAs(
                            """
                            Specifies the lines of `pg_hba.conf`. The agent adds [a line for its own
                            connections](../how-to/passwords-and-certificates.md).
                            """);

    public static final SettingDefinition<List<String>> PG_IDENT =
            CATALOG.declare("postgresql.pg_ident", SettingType.TEXT_LIST)
                    .protect()
                    .describedAs("Specifies the lines of `pg_ident.conf`.");

    public static final SettingDefinition<Void> RECOVERY_CONF =
            CATALOG.declare("postgresql.recovery_conf", SettingType.MAPPING)
                    .describedAs(
                            """
                            Sets parameters that apply only while the server is a standby, such as
                            `restore_command` and `recovery_min_apply_delay`.
                            """);

    public static final SettingDefinition<String> CUSTOM_CONF =
            CATALOG.declare("postgresql.custom_conf", SettingType.NAME)
                    .protect()
                    .describedAs(
                            """
                            Specifies a file that the generated `postgresql.conf` includes instead
                            of `postgresql.base.conf`.
                            """);

    static {
        CATALOG.declare("postgresql.use_unix_socket", SettingType.BOOLEAN)
                .takesEffect(SettingEffect.NONE)
                .describedAs("This setting takes effect only in a node's file.");
        CATALOG.declare("postgresql.use_unix_socket_repl", SettingType.BOOLEAN)
                .takesEffect(SettingEffect.NONE)
                .describedAs("This setting takes effect only in a node's file.");
    }

    public static final SettingDefinition<Duration> PG_CTL_TIMEOUT =
            CATALOG.declare("postgresql.pg_ctl_timeout", SettingType.DURATION)
                    .withDefault(Duration.ofSeconds(60))
                    .takesEffect(SettingEffect.NONE)
                    .describedAs(
                            """
                            Tamada accepts and ignores this setting of Patroni. A start is limited
                            by `primary_start_timeout` and `tamada.rejoin_patience`.
                            """);

    public static final SettingDefinition<Void> PARAMETERS =
            CATALOG.declare("postgresql.parameters", SettingType.MAPPING)
                    .describedAs(
                            """
                            Sets parameters of PostgreSQL on all members. The agent reloads the
                            server after a change. If a parameter needs a restart of the server,
                            `tamada list` shows `Pending restart`.
                            """);

    static {
        protectParameters(
                "runs a command",
                "archive_command",
                "archive_cleanup_command",
                "restore_command",
                "recovery_end_command",
                "ssl_passphrase_command");
        protectParameters(
                "determines which code the server loads",
                "archive_library",
                "shared_preload_libraries",
                "session_preload_libraries",
                "local_preload_libraries",
                "oauth_validator_libraries",
                "jit_provider",
                "dynamic_library_path",
                "extension_control_path");
        protectParameters("determines who may connect", "hba_file", "ident_file");
        protectParameters(
                "determines where the server writes files",
                "log_directory",
                "log_filename",
                "external_pid_file");
    }

    public static final Map<ConfiguredRole, SettingDefinition<Void>> PARAMETERS_BY_ROLE =
            byRole(PARAMETERS, "Adds to `postgresql.parameters`, and overrides its values,");

    public static final Map<ConfiguredRole, SettingDefinition<List<String>>> PG_HBA_BY_ROLE =
            byRole(PG_HBA, "Replaces `postgresql.pg_hba`");

    public static final Map<ConfiguredRole, SettingDefinition<List<String>>> PG_IDENT_BY_ROLE =
            byRole(PG_IDENT, "Replaces `postgresql.pg_ident`");

    public static final SettingDefinition<Void> CALLBACKS =
            CATALOG.declare("postgresql.callbacks", SettingType.MAPPING)
                    .protect()
                    .describedAs(
                            """
                            Specifies [commands that run in the background](../how-to/hooks.md) when
                            the state of the server changes. Each command receives the action, the
                            role and the name of the cluster as arguments.
                            """);

    public static final List<SettingDefinition<String>> CALLBACK_COMMANDS =
            List.of(
                    callback("on_start", "the server has started"),
                    callback("on_stop", "the server has stopped"),
                    callback("on_restart", "the server was restarted on request"),
                    callback("on_reload", "the server has reloaded its configuration"),
                    callback("on_role_change", "the server was promoted or demoted"));

    public static final SettingDefinition<String> BEFORE_STOP =
            CATALOG.declare("postgresql.before_stop", SettingType.TEXT)
                    .protect()
                    .describedAs(
                            """
                            Specifies a command that runs before a fast shutdown of the server. The
                            shutdown proceeds regardless of the result, after 10 seconds at the
                            latest.
                            """);

    public static final SettingDefinition<String> PRE_PROMOTE =
            CATALOG.declare("postgresql.pre_promote", SettingType.TEXT)
                    .protect()
                    .describedAs(
                            """
                            Specifies a command that runs after a standby has acquired the leader
                            lock and before it is promoted. If the command fails, the member
                            releases the lock and remains a standby.
                            """);

    public static final SettingDefinition<List<String>> REPLICA_METHODS =
            CATALOG.declare("postgresql.create_replica_methods", SettingType.TEXT_LIST)
                    .withDerivedDefault("`[basebackup]`")
                    .protect()
                    .describedAs(
                            """
                            Lists the [methods for creating a standby](../how-to/hooks.md) in the
                            order in which they are tried. `basebackup` runs `pg_basebackup`. Any
                            other name refers to a mapping of that name under `postgresql`. Without
                            this list, `tamada.backup.clone_method` applies.
                            """);

    public static final SettingDefinition<List<String>> REPLICA_METHOD =
            CATALOG.add(REPLICA_METHODS.underOlderName("create_replica_method"));

    public static final SettingDefinition<Void> BASEBACKUP =
            CATALOG.declare(
                            "postgresql.basebackup",
                            SettingType.custom("list of options", ValueShape.LIST))
                    .protect()
                    .describedAs(
                            """
                            Specifies additional options of `pg_basebackup`, such as `checkpoint:
                            fast`. Options that the agent sets itself are ignored with a warning.
                            """);

    public static final SettingDefinition<String> METHOD_COMMAND =
            CATALOG.declare("postgresql.*.command", SettingType.TEXT)
                    .withDerivedDefault("the name of the method")
                    .protect()
                    .describedAs(
                            """
                            Specifies the command of a method for creating a standby. The other keys
                            of the mapping are passed to the command as options.
                            """);

    public static final SettingDefinition<Boolean> METHOD_KEEP_DATA =
            CATALOG.declare("postgresql.*.keep_data", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Keeps the existing contents of the data directory when this method for
                            creating a standby runs.
                            """);

    public static final SettingDefinition<Boolean> METHOD_NO_PARAMS =
            CATALOG.declare("postgresql.*.no_params", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Omits the arguments `--scope`, `--role`, `--datadir` and `--connstring`
                            when the command of this method runs.
                            """);

    public static final SettingDefinition<Boolean> METHOD_NO_LEADER =
            CATALOG.declare("postgresql.*.no_leader", SettingType.BOOLEAN)
                    .withDerivedDefault("`false`")
                    .describedAs(
                            """
                            Lets this method create a standby while the cluster has no leader.
                            """);

    public static final SettingDefinition<Void> SLOTS =
            CATALOG.declare("slots", SettingType.MAPPING)
                    .describedAs(
                            """
                            Defines [permanent replication slots](../concepts/slots.md). Each key is
                            the name of a slot, which consists of up to 63 lowercase letters, digits
                            and underscores.
                            """);

    public static final SettingDefinition<String> SLOT_DATABASE =
            CATALOG.declare("slots.*.database", SettingType.TEXT)
                    .describedAs("Specifies the database of a logical slot.");

    public static final SettingDefinition<String> SLOT_PLUGIN =
            CATALOG.declare("slots.*.plugin", SettingType.TEXT)
                    .describedAs("Specifies the output plugin of a logical slot.");

    public static final SettingDefinition<String> SLOT_TYPE =
            CATALOG.declare("slots.*.type", SettingType.words("physical", "logical"))
                    .withDerivedDefault(
                            "`logical` if `database` and `plugin` are set, otherwise `physical`")
                    .describedAs("Specifies the type of the slot.");

    public static final SettingDefinition<String> SLOT_CLUSTER_TYPE =
            CATALOG.declare("slots.*.cluster_type", SettingType.words("primary", "standby"))
                    .describedAs(
                            """
                            Restricts the slot to a primary cluster or to a standby cluster. By
                            default, the slot exists in both.
                            """);

    /// The keys under which slots can be defined. The first one that is not empty is used.
    public static final List<SettingDefinition<Void>> SLOT_KEYS =
            List.of(
                    olderSlots("permanent_replication_slots"),
                    olderSlots("permanent_slots"),
                    SLOTS);

    public static final SettingDefinition<Void> IGNORE_SLOTS =
            CATALOG.declare("ignore_slots", SettingType.custom("list of mappings", ValueShape.LIST))
                    .describedAs(
                            """
                            Lists slots that are managed by other software, so that the agent does
                            not drop them. A slot matches an entry if it has all the properties that
                            the entry specifies.
                            """);

    public static final SettingDefinition<String> IGNORED_NAME =
            CATALOG.declare("ignore_slots.*.name", SettingType.TEXT)
                    .describedAs("Matches the name of a slot.");

    public static final SettingDefinition<String> IGNORED_DATABASE =
            CATALOG.declare("ignore_slots.*.database", SettingType.TEXT)
                    .describedAs("Matches the database of a logical slot.");

    public static final SettingDefinition<String> IGNORED_PLUGIN =
            CATALOG.declare("ignore_slots.*.plugin", SettingType.TEXT)
                    .describedAs("Matches the output plugin of a logical slot.");

    public static final SettingDefinition<String> IGNORED_TYPE =
            CATALOG.declare("ignore_slots.*.type", SettingType.words("physical", "logical"))
                    .describedAs("Matches the type of a slot.");

    public static final SettingDefinition<Duration> STORAGE_TIMEOUT =
            CATALOG.declare("tamada.storage_timeout", SettingType.DURATION)
                    .withDefault(DEFAULTS.storageTimeout())
                    .describedAs(
                            """
                            Sets how long [the storage of the
                            primary](../concepts/storage-failures.md) may refuse or delay writes
                            before the leader steps down. The value 0 disables the timeout.
                            """);

    public static final SettingDefinition<Duration> SLOT_WAL_TIME =
            CATALOG.declare("tamada.slot_wal_time", SettingType.DURATION)
                    .withDefault(DEFAULTS.slots().budget().time())
                    .describedAs(
                            """
                            Sets how long [an idle replication slot](../concepts/slots.md) may
                            retain more than one WAL segment before it is dropped. The value 0
                            disables the limit.
                            """);

    public static final SettingDefinition<Void> SLOT_WAL_BUDGET =
            CATALOG.declare(
                            "tamada.slot_wal_budget",
                            SettingType.custom("size or percentage", ValueShape.SCALAR))
                    .describedAs(
                            """
                            Sets how much WAL [an idle replication slot](../concepts/slots.md) may
                            retain before it is dropped. A percentage refers to the free disk space
                            plus the WAL that the slot retains. By default, there is no limit.
                            """);

    public static final SettingDefinition<Duration> REJOIN_TIMEOUT =
            CATALOG.declare("tamada.rejoin_patience", SettingType.POSITIVE_DURATION)
                    .withDefault(DEFAULTS.rejoin().progressTimeout())
                    .describedAs(
                            """
                            Sets how long a start, a clone, a rewind or the receipt of WAL may make
                            no progress. The agent then cancels it and tries [the next rejoin
                            method](../concepts/rejoin.md).
                            """);

    public static final SettingDefinition<Boolean> REBUILD_STANDBY =
            CATALOG.declare("tamada.rebuild_standby", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.rejoin().rebuildStandby())
                    .describedAs(
                            """
                            Lets the agent re-clone a standby that cannot continue from its own
                            data, provided that the standby has no data that the leader lacks.
                            """);

    public static final SettingDefinition<Long> REBUILD_LAG =
            CATALOG.declare("tamada.rebuild_lag", SettingType.SIZE)
                    .withDefault(DEFAULTS.rejoin().rebuildLagBytes())
                    .describedAs(
                            """
                            Makes the agent re-clone a standby that lags by more than this amount
                            and has not reduced its lag for `tamada.rejoin_patience`. A suitable
                            value is `1GB`. The value 0 disables the limit.
                            """);

    public static final SettingDefinition<Long> DIVERGED_WAL_MAX_SIZE =
            CATALOG.declare("tamada.diverged_wal_max_size", SettingType.SIZE)
                    .withDefault(DEFAULTS.divergedWal().maxBytes())
                    .describedAs(
                            """
                            Limits the [diverged WAL](../concepts/rejoin.md#diverged-wal) that each
                            member keeps when it is rewound or re-cloned. With the value 0, none is
                            kept, and lost transactions are not reported.
                            """);

    public static final SettingDefinition<Duration> DIVERGED_WAL_MAX_AGE =
            CATALOG.declare("tamada.diverged_wal_max_age", SettingType.POSITIVE_DURATION)
                    .withDefault(DEFAULTS.divergedWal().maxAge())
                    .describedAs(
                            """
                            Sets how long a member keeps
                            [diverged WAL](../concepts/rejoin.md#diverged-wal), from which lost
                            transactions can be restored.
                            """);

    public static final SettingDefinition<Boolean> RESTART_IN_PLACE =
            CATALOG.declare("tamada.restart_in_place", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.restartsInPlace())
                    .describedAs(
                            """
                            Restarts a crashed primary in [synchronous
                            mode](../concepts/replication.md) instead of failing over to a
                            synchronous standby immediately.
                            """);

    public static final SettingDefinition<Boolean> AUTOMATIC_NODE_COUNT =
            CATALOG.declare("tamada.automatic_node_count", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.synchronous().followsMembership())
                    .describedAs(
                            """
                            Makes a synchronous commit wait for two standbys while five or more data
                            nodes are running, and otherwise for one. See [how many failures a
                            cluster tolerates](../concepts/replication.md#how-many-failures-a-cluster-tolerates).
                            `synchronous_node_count` overrides this setting.
                            """);

    public static final SettingDefinition<Boolean> AUTOMATIC_FAILOVER =
            CATALOG.declare("tamada.automatic_failover", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.automaticFailover())
                    .describedAs(
                            """
                            Lets a standby replace a failed leader. If this is off, the standbys
                            [wait for the leader or for `tamada failover`](../how-to/grow-and-shrink.md#without-automatic-failover).
                            Patroni and earlier releases of Tamada ignore this setting.
                            """);

    public static final SettingDefinition<Boolean> TUNING_ENABLED =
            CATALOG.declare("tamada.tuning.enabled", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.postgres().tuning().enabled())
                    .describedAs(
                            """
                            Makes each member [size the parameters](../how-to/tuning.md) that you have not set to
                            its node. New clusters of `tamada setup`, containers and the Helm chart have it on.
                            `tamada config tune` turns it on and restarts the servers.
                            """);

    /// The memory of a node. The minimum catches a number that was meant as megabytes.
    public static final SettingType<String> NODE_MEMORY =
            SettingType.checkedText(
                    "size",
                    "a size of at least 256MB, such as 4GB",
                    text -> megabytes(text) >= 256);

    public static final SettingDefinition<String> TUNING_MEMORY =
            CATALOG.declare("tamada.tuning.memory", NODE_MEMORY)
                    .withDerivedDefault("measured")
                    .describedAs(
                            """
                            Specifies the memory for which each member is tuned, including its agent, etcd and
                            poolers. A lower limit of the machine, the cgroup or the node's file takes precedence.
                            """);

    public static final SettingDefinition<String> TUNING_REQUESTED_AT =
            CATALOG.declare("tamada.tuning.requested_at", SettingType.TEXT)
                    .describedAs(
                            """
                            Records when `tamada config tune` was last run. Any change makes the members measure
                            their nodes again.
                            """);

    public static final SettingDefinition<Boolean> FAST_FAILOVER =
            CATALOG.declare("tamada.fast_failover", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.fastFailover())
                    .describedAs(
                            """
                            Lets a synchronous standby [replace an unreachable primary](../concepts/fast-failover.md)
                            before its lease has expired. Until it learns of the takeover, the former primary can
                            still answer reads, and accept commits that do not wait for a standby.
                            """);

    public static final SettingDefinition<Boolean> SITES_SYNCHRONOUS =
            CATALOG.declare("tamada.sites.synchronous", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.sites().synchronous())
                    .describedAs(
                            "Makes a synchronous commit wait for a standby in [another site](../concepts/sites.md#commits-in-two-sites). It has no effect unless the members have different sites.");

    public static final SettingDefinition<List<String>> SITES_PREFERRED =
            CATALOG.declare(
                            "tamada.sites.preferred",
                            SettingType.checkedNames(
                                    "list of sites", "names of sites", name -> !name.isBlank()))
                    .withDefault(List.of())
                    .describedAs(
                            "Lists the sites that [a failover prefers](../concepts/sites.md#where-the-new-primary-runs), the best one first. The order decides only between standbys with the same WAL position.");

    public static final SettingDefinition<String> PAUSE_REASON =
            CATALOG.declare("tamada.pause_reason", SettingType.TEXT)
                    .describedAs(
                            """
                            Records why the cluster is paused. [`tamada cluster pause
                            --reason`](../how-to/maintenance.md) writes this setting.
                            """);

    public static final SettingDefinition<Void> PAUSE_UNTIL =
            CATALOG.declare(
                            "tamada.pause_until",
                            SettingType.custom("ISO 8601 time with a zone", ValueShape.TEXT))
                    .describedAs(
                            """
                            Specifies when the leader ends the pause. [`tamada
                            cluster pause`](../how-to/maintenance.md) writes this setting if it is given
                            `--for` or `--until`.
                            """);

    public static final SettingDefinition<Void> TLS_NAMES =
            CATALOG.declare(
                            "tamada.tls_names",
                            SettingType.custom("list of hosts", ValueShape.LIST))
                    .describedAs(
                            """
                            Lists up to 50 additional host names and IP addresses for [the
                            certificate of every node](../how-to/passwords-and-certificates.md),
                            such as the name of a proxy.
                            """);

    public static final SettingDefinition<String> VIRTUAL_IP =
            CATALOG.declare(
                            "tamada.virtual_ip",
                            SettingType.checkedText(
                                    "address/prefix",
                                    VirtualIp.EXPECTED,
                                    text -> VirtualIp.parse(text) != null))
                    .describedAs(
                            """
                            Gives the cluster [one address](../how-to/one-address.md#use-a-virtual-ip-address) for writes and reads,
                            which one node with a working pooler or HAProxy has at a time.
                            """);

    public static final SettingDefinition<Boolean> ROUTING_ENABLED =
            CATALOG.declare("tamada.routing.enabled", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Makes the agents run [HAProxy](../how-to/grow-and-shrink.md#haproxy), which
                            routes one port to the primary and another one to the standbys.
                            """);

    public static final SettingDefinition<Boolean> POOLING_RESETS_SESSIONS =
            CATALOG.declare("tamada.pooling.reset_sessions", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Resets a server connection after each transaction, so that the
                            [session state](../how-to/pooling.md#session-state) of one client never reaches another.
                            It is on in new clusters.
                            """);

    public static final SettingDefinition<Boolean> POOLING_ENABLED =
            CATALOG.declare("tamada.pooling.enabled", SettingType.BOOLEAN)
                    .withDefault(DEFAULTS.pooling().enabled())
                    .describedAs("Runs [PgBouncer](../how-to/pooling.md) on every node.");

    public static final SettingDefinition<ClusterPoolingSettings.PoolMode> POOL_MODE =
            CATALOG.declare(
                            "tamada.pooling.pool_mode",
                            SettingType.choice(ClusterPoolingSettings.PoolMode.class))
                    .withDefault(DEFAULTS.pooling().mode())
                    .describedAs(
                            """
                            Specifies whether a client keeps its server connection for a session, a
                            transaction or a statement.
                            """);

    public static final SettingDefinition<Duration> PAUSE_BUDGET =
            CATALOG.declare("tamada.pooling.pause_budget", SettingType.DURATION)
                    .withDefault(DEFAULTS.pooling().pauseBudget())
                    .describedAs(
                            """
                            Sets how long the poolers wait for running transactions to end before a
                            planned stop of the primary. With 0, the primary is stopped without
                            pausing the poolers.
                            """);

    private ClusterSettings() {}

    /// Returns these settings together with the cluster settings of the installed features.
    public static SettingsSchema schema() {
        return LoadedClusterSchema.SCHEMA;
    }

    /// Converts a value of [#NODE_MEMORY]. Returns zero if it is absent or invalid. People copy the
    /// value from a limit of Docker, systemd or Kubernetes, so their units are accepted too.
    public static long megabytes(@Nullable String size) {
        Long bytes = size == null ? null : ByteSizes.parseAnySpelling(size);
        return bytes == null ? 0 : bytes >> 20;
    }

    /// Defers loading the features, whose providers may refer to the constants of this class.
    private static final class LoadedClusterSchema {
        static final SettingsSchema SCHEMA =
                SettingsSchema.withFeatures(SettingScope.CLUSTER, CATALOG);
    }

    private static void protectParameters(String reason, String... names) {
        for (String name : names) {
            CATALOG.declare(PARAMETERS.key() + "." + name, SettingType.TEXT)
                    .withDerivedDefault("as in PostgreSQL")
                    .protect()
                    .describedAs("This parameter of PostgreSQL " + reason + ".");
        }
    }

    private static <T> Map<ConfiguredRole, SettingDefinition<T>> byRole(
            SettingDefinition<T> general, String effect) {
        Map<ConfiguredRole, SettingDefinition<T>> settings = new EnumMap<>(ConfiguredRole.class);
        for (ConfiguredRole role : ConfiguredRole.values()) {
            String server =
                    switch (role) {
                        case PRIMARY -> "the primary";
                        case REPLICA -> "every standby except the leader of a standby cluster";
                        case STANDBY_LEADER -> "the leader of a standby cluster";
                    };
            settings.put(
                    role,
                    CATALOG.declare(role.keyOf(general.key()), general.type())
                            .protect()
                            .describedAs(
                                    "%s on %s. See [Settings by role](../how-to/configure.md#settings-by-role)."
                                            .formatted(effect, server)));
        }
        return Collections.unmodifiableMap(settings);
    }

    private static SettingDefinition<String> callback(String name, String event) {
        return CATALOG.declare(CALLBACKS.key() + "." + name, SettingType.TEXT)
                .describedAs("Specifies the command that runs after " + event + ".");
    }

    /// Returns the key to which a slot must be added so that it takes effect.
    public static String slotKeyOf(JsonNode config) {
        return SLOT_KEYS.stream()
                .map(SettingDefinition::key)
                .filter(key -> !config.path(key).isEmpty())
                .findFirst()
                .orElse(SLOTS.key());
    }

    private static SettingDefinition<Void> olderSlots(String name) {
        return CATALOG.declare(name, SLOTS.type())
                .describedAs(
                        SettingDefinition.OLDER_NAME
                                + "slots`. It takes precedence unless it is empty.");
    }
}
