package io.tamada.core.cluster;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.lease.LeaseTiming;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The dynamic configuration: the `config` key with Patroni's documented default for every absent
/// setting.
///
/// @param maximumLagOnFailoverBytes a candidate further behind the last known position may not
///     lead.
/// @param primaryStartTimeout how long a crashed primary may try to come back before it hands
///     over.
/// @param primaryStopTimeout bound of a stop in synchronous mode; zero means none.
/// @param slots replication slots.
/// @param pauseNote what is said about the pause; of no meaning without one.
/// @param synchronous settings of synchronous replication.
/// @param suspendedMode the `synchronous_mode` of a standby cluster, where commits wait for nobody.
/// @param remote the cluster that this one follows; null for an ordinary one.
/// @param hasOtherRegion whether there is a region whose promotion would replace this cluster.
/// @param storageTimeout how long a primary's storage may refuse or hold up writes before it hands
///     over; zero means for ever. Ours; Patroni does not look at the storage.
/// @param rejoin settings of the way back, under `tamada`.
/// @param divergedWal the limits of the WAL that a rewind or a re-clone keeps.
/// @param restartsInPlace whether a primary that has died starts again though a synchronous standby
///     could take over.
/// @param automaticFailover whether a standby replaces a failed leader without a request.
/// @param tlsNames host names and addresses that every node includes in its certificate.
/// @param postgres settings under `postgresql`.
/// @param unsupported a message for each setting of Patroni, here or in this member's file, with
///     which no cluster may be created.
/// @param json the document as it was read, for those who show it.
@SuppressWarnings("InvalidParam")
@RecordBuilder
public record ClusterConfig(
        Duration ttl,
        Duration loopWait,
        Duration retryTimeout,
        long maximumLagOnFailoverBytes,
        Duration primaryStartTimeout,
        Duration primaryStopTimeout,
        SlotSettings slots,
        int maxTimelinesHistory,
        boolean checkTimeline,
        boolean pause,
        PauseNote pauseNote,
        boolean failsafeMode,
        SyncSettings synchronous,
        SynchronousMode suspendedMode,
        @Nullable RemoteSource remote,
        boolean hasOtherRegion,
        Duration storageTimeout,
        RejoinSettings rejoin,
        DivergedWalSettings divergedWal,
        ClusterPoolingSettings pooling,
        boolean restartsInPlace,
        boolean automaticFailover,
        boolean fastFailover,
        SiteSettings sites,
        List<String> tlsNames,
        PostgresSection postgres,
        List<String> unsupported,
        String json)
        implements ClusterConfigBuilder.With {

    /// How a member comes back. Ours; a Patroni neither calls off what does not get on nor
    /// replaces data by itself.
    ///
    /// @param rebuildStandby whether a standby that cannot go on from its own data, and holds
    ///     nothing that the leader has not, is cloned again.
    /// @param rebuildLagBytes a standby that stays further behind than this is cloned again; zero
    ///     means that no lag is a reason.
    /// @param progressTimeout how long a start, a clone, a rewind or the receipt of WAL may show no
    ///     progress.
    public record RejoinSettings(
            boolean rebuildStandby, long rebuildLagBytes, Duration progressTimeout) {

        public static final RejoinSettings DEFAULTS =
                new RejoinSettings(true, 0, Duration.ofMinutes(5));
    }

    /// Settings of synchronous replication, which stand at the top of the dynamic configuration.
    ///
    /// @param mode `synchronous_mode`.
    /// @param strict `synchronous_mode_strict`: with no standby to wait for, commits wait for one.
    /// @param nodeCount `synchronous_node_count`: how many standbys a commit waits for; at least 1.
    /// @param maximumLagOnSyncnodeBytes `maximum_lag_on_syncnode`: a standby further behind than
    ///     this is not waited for; zero or less means that none is too far behind.
    /// @param followsMembership whether the number of members replaces `nodeCount`.
    @RecordBuilder
    public record SyncSettings(
            SynchronousMode mode,
            boolean strict,
            int nodeCount,
            long maximumLagOnSyncnodeBytes,
            boolean followsMembership)
            implements ClusterConfigSyncSettingsBuilder.With {

        public static final SyncSettings OFF = new SyncSettings(SynchronousMode.OFF, false, 1, -1);

        /// From this size on, a majority of the nodes survives the failure of two.
        public static final int MEMBERS_FOR_TWO_FAILURES = 5;

        public SyncSettings {
            nodeCount = Math.max(1, nodeCount);
        }

        public SyncSettings(
                SynchronousMode mode,
                boolean strict,
                int nodeCount,
                long maximumLagOnSyncnodeBytes) {
            this(mode, strict, nodeCount, maximumLagOnSyncnodeBytes, false);
        }

        /// Returns how many standbys a commit waits for in a cluster of this many data nodes.
        public int nodeCountAmong(int members) {
            if (!followsMembership) {
                return nodeCount;
            }
            return members < MEMBERS_FOR_TWO_FAILURES ? 1 : 2;
        }

        public boolean isOn() {
            return mode != SynchronousMode.OFF;
        }
    }

    /// The section `tamada.tuning`.
    ///
    /// @param memoryMb the memory of a node; zero if it is measured.
    /// @param requestedAt any change of this text makes the members measure their nodes again.
    public record TuningSettings(boolean enabled, long memoryMb, String requestedAt) {

        public static final TuningSettings OFF = new TuningSettings(false, 0, "");

        /// Applies a further limit of the memory, unless it is zero.
        public TuningSettings within(long limitMb) {
            return limitMb == 0 || (memoryMb != 0 && memoryMb < limitMb)
                    ? this
                    : new TuningSettings(enabled, limitMb, requestedAt);
        }
    }

    /// Settings under `postgresql` in the dynamic configuration. `parameters` values are as they
    /// go into postgresql.conf, unquoted.
    ///
    /// @param recoveryConf `recovery_conf`: recovery settings of a standby, for example
    ///     `restore_command`, as they go into postgresql.conf.
    /// @param customConf `custom_conf`: the file that the generated one includes in place of
    ///     postgresql.base.conf; null for that.
    /// @param copiesWithoutLeader whether this member has a way of its own to make a copy while
    ///     nobody leads.
    /// @param byRole what overrides `parameters`, `hba` and `ident` in each role; see [#in].
    @RecordBuilder
    public record PostgresSection(
            boolean usePgRewind,
            boolean useSlots,
            boolean removeDataDirectoryOnRewindFailure,
            boolean removeDataDirectoryOnDivergedTimelines,
            SortedMap<String, String> parameters,
            List<String> hba,
            List<String> ident,
            SortedMap<String, String> recoveryConf,
            @Nullable String customConf,
            boolean copiesWithoutLeader,
            TuningSettings tuning,
            SettingsByRole byRole)
            implements ClusterConfigPostgresSectionBuilder.With {

        public static final PostgresSection DEFAULTS =
                new PostgresSection(
                        false,
                        true,
                        false,
                        false,
                        new TreeMap<>(),
                        List.of(),
                        List.of(),
                        new TreeMap<>(),
                        null,
                        false,
                        TuningSettings.OFF,
                        SettingsByRole.NONE);

        public PostgresSection {
            parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
            hba = List.copyOf(hba);
            ident = List.copyOf(ident);
            recoveryConf = Collections.unmodifiableSortedMap(new TreeMap<>(recoveryConf));
        }

        /// Returns the settings that apply to a server in this role.
        public PostgresSection in(ConfiguredRole role) {
            return byRole.isUsed() ? byRole.applyTo(this, role) : this;
        }

        /// Returns the settings that apply to this member's server.
        public PostgresSection ofServer(boolean inRecovery) {
            return in(inRecovery ? byRole.standbyRole() : ConfiguredRole.PRIMARY);
        }
    }

    public static final ClusterConfig DEFAULTS =
            new ClusterConfig(
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(10),
                    1_048_576,
                    Duration.ofSeconds(300),
                    Duration.ZERO,
                    SlotSettings.DEFAULTS,
                    0,
                    false,
                    false,
                    PauseNote.NONE,
                    false,
                    SyncSettings.OFF,
                    SynchronousMode.OFF,
                    null,
                    false,
                    Duration.ofSeconds(30),
                    RejoinSettings.DEFAULTS,
                    DivergedWalSettings.DEFAULTS,
                    ClusterPoolingSettings.OFF,
                    false,
                    true,
                    false,
                    SiteSettings.DEFAULTS,
                    List.of(),
                    PostgresSection.DEFAULTS,
                    List.of(),
                    "{}");

    /// Whether the cluster follows another one.
    public boolean standbyCluster() {
        return remote != null;
    }

    /// Returns the mode by which the `sync` key is read in an election.
    public SynchronousMode electionMode() {
        return standbyCluster() ? suspendedMode : synchronous.mode();
    }

    /// Whether any setting limits the WAL that an idle slot retains.
    public boolean limitsSlotWal() {
        return slots.budget().bytes() != null
                || slots.budget().percent() != null
                || !postgres.in(ConfiguredRole.PRIMARY)
                        .parameters()
                        .getOrDefault("max_slot_wal_keep_size", "-1")
                        .startsWith("-");
    }

    /// Patroni's minima, in force as soon as one member is not a Tamada: a Patroni would raise
    /// its own values, and the cluster must agree on one ttl.
    private static final Duration PATRONI_MINIMUM_TTL = Duration.ofSeconds(20);

    private static final Duration PATRONI_MINIMUM_LOOP_WAIT = Duration.ofSeconds(1);
    private static final Duration PATRONI_MINIMUM_RETRY_TIMEOUT = Duration.ofSeconds(3);

    /// The kinds of members decide how short the times may be.
    public enum MemberKinds {
        TAMADA_ONLY,
        WITH_PATRONI
    }

    /// The lease times in force.
    public LeaseTiming timing(MemberKinds memberKinds) {
        return switch (memberKinds) {
            case TAMADA_ONLY -> LeaseTiming.adjusted(ttl, loopWait, retryTimeout);
            case WITH_PATRONI ->
                    LeaseTiming.adjusted(
                            atLeast(PATRONI_MINIMUM_TTL, ttl),
                            atLeast(PATRONI_MINIMUM_LOOP_WAIT, loopWait),
                            atLeast(PATRONI_MINIMUM_RETRY_TIMEOUT, retryTimeout));
        };
    }

    private static Duration atLeast(Duration minimum, Duration value) {
        return value.compareTo(minimum) < 0 ? minimum : value;
    }
}
