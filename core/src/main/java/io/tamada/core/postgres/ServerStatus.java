package io.tamada.core.postgres;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The answer to one status query on the local server.
///
/// @param askedAt when the query was sent; its age counts from there.
/// @param inRecovery `pg_is_in_recovery()`.
/// @param written primary: flushed position; standby: null.
/// @param received standby: received and flushed by the WAL receiver; null when none ran yet.
/// @param replayed standby: replayed position.
/// @param replayTimestamp commit time of the last replayed transaction, as PostgreSQL prints it.
/// @param streaming whether a WAL receiver is streaming.
/// @param history ancestry of the current timeline from its history file; empty on timeline 1.
/// @param checkpointAfterPromote whether a checkpoint has completed on the current timeline.
/// @param upstream where `primary_conninfo` points, or null.
/// @param serverVersion number as `server_version_num`.
/// @param postmasterStart start time as PostgreSQL prints it.
/// @param synchronous what is in force of synchronous replication.
/// @param decodes whether its WAL holds what logical slots need (`wal_level`).
/// @param replay standby: how far it has got with the WAL that it has.
/// @param replayWait standby: why its replay waits on purpose at this moment.
@RecordBuilder
public record ServerStatus(
        Monotonic askedAt,
        boolean inRecovery,
        Timeline timeline,
        @Nullable Lsn written,
        @Nullable Lsn received,
        @Nullable Lsn replayed,
        boolean replayPaused,
        @Nullable String replayTimestamp,
        boolean streaming,
        TimelineHistory history,
        boolean checkpointAfterPromote,
        @Nullable Upstream upstream,
        List<SlotState> slots,
        List<ReplicationConnection> replication,
        PendingRestart restart,
        int serverVersion,
        String postmasterStart,
        SyncStatus synchronous,
        boolean decodes,
        Replay replay,
        ReplayWait replayWait,
        CollationVersions collations)
        implements ServerStatusBuilder.With {

    /// A wait of the startup process that the operator has asked for. PostgreSQL does not start a
    /// WAL receiver during such a wait, so a standby that has lost its connection does not stream
    /// until the wait ends.
    public enum ReplayWait {
        NONE(""),
        APPLY_DELAY("replay is waiting for recovery_min_apply_delay"),
        PAUSE("replay is paused until pg_wal_replay_resume() is called"),
        RECOVERY_CONFLICT("replay is waiting for a query that conflicts with recovery");

        private final String description;

        ReplayWait(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }

    /// The progress of the startup process on the local WAL.
    public enum Replay {
        /// The server is replaying WAL that it had when it started, and does not report where that
        /// WAL ends. Its positions may be lower than those that it confirmed before.
        OWN,
        /// It may have more to replay.
        UNDER_WAY,
        /// Replay waits because of a command or a setting (`pg_wal_replay_pause`,
        /// `recovery_min_apply_delay`).
        HELD_BACK,
        /// Every complete record has been replayed. Anything that was received beyond that is an
        /// incomplete record, for example from a primary that crashed while writing it.
        COMPLETE
    }

    private static final List<String> AS_HIGH_AS_THE_LEADERS =
            List.of(
                    "max_connections",
                    "max_worker_processes",
                    "max_wal_senders",
                    "max_prepared_transactions",
                    "max_locks_per_transaction");

    public ServerStatus {
        slots = List.copyOf(slots);
        replication = List.copyOf(replication);
    }

    public boolean replaysOwn() {
        return replay == Replay.OWN;
    }

    public boolean replayWaitsOnPurpose() {
        return replayWait != ReplayWait.NONE;
    }

    public boolean pendingRestart() {
        return restart.needed();
    }

    /// Returns why replay is paused for a parameter, or null if it is not. From PostgreSQL 14 on, a
    /// standby pauses replay and keeps streaming if the primary has raised certain parameters above
    /// the standby's values (manual, "Hot Standby": "Administrator's Overview"). Only a restart
    /// helps.
    public @Nullable String whyReplayWaits() {
        if (!replayPaused || replayWait == ReplayWait.PAUSE) {
            return null;
        }
        for (Map.Entry<String, PendingRestart.Change> change : restart.changes().entrySet()) {
            if (AS_HIGH_AS_THE_LEADERS.contains(change.getKey()) && isRaised(change.getValue())) {
                return "WAL replay is waiting for a higher " + change.getKey();
            }
        }
        return null;
    }

    private static boolean isRaised(PendingRestart.Change change) {
        try {
            return Integer.parseInt(change.newValue()) > Integer.parseInt(change.oldValue());
        } catch (NumberFormatException unknown) {
            return false;
        }
    }

    public @Nullable SlotState slot(String name) {
        for (SlotState slot : slots) {
            if (slot.name().equals(name)) {
                return slot;
            }
        }
        return null;
    }

    /// A slot of the local server that is not temporary (PostgreSQL manual,
    /// "pg_replication_slots").
    ///
    /// @param database of a logical slot; null for a physical one, as is `plugin`.
    /// @param restartLsn from where on WAL is kept; null until the slot reserves WAL.
    /// @param confirmedFlush up to where a logical slot's consumer has confirmed; else null.
    /// @param holdsVacuum whether it keeps old row versions for a standby (`xmin`).
    /// @param lost whether WAL that it needs is gone (`wal_status`).
    /// @param keptByServer whether PostgreSQL itself keeps it in step with a standby or a primary
    ///     (17 and later: `failover`, `synced`).
    /// @param catalogXmin the oldest transaction whose catalog rows it keeps; null for none.
    /// @param leftOver whether it is a failover slot that a standby has from when it was the
    ///     primary. PostgreSQL keeps no failover slot in step there until this one is gone.
    public record SlotState(
            String name,
            boolean physical,
            @Nullable String database,
            @Nullable String plugin,
            boolean active,
            @Nullable Lsn restartLsn,
            @Nullable Lsn confirmedFlush,
            boolean holdsVacuum,
            boolean lost,
            boolean keptByServer,
            @Nullable Long catalogXmin,
            boolean leftOver) {

        /// How far its consumer has come: the restart position of a physical slot, what was
        /// confirmed of a logical one.
        public @Nullable Lsn position() {
            return physical ? restartLsn : confirmedFlush;
        }

        /// A slot about which there is nothing more to say.
        public SlotState(String name, boolean physical, boolean active, @Nullable Lsn restartLsn) {
            this(
                    name,
                    physical,
                    null,
                    null,
                    active,
                    restartLsn,
                    null,
                    false,
                    false,
                    false,
                    null,
                    false);
        }
    }

    /// What the server says of its synchronous replication.
    ///
    /// @param standbyNames `synchronous_standby_names` in force, as it is written.
    /// @param admission whether only the roles of the agents may connect.
    /// @param checkpointerListens whether the checkpointer is at a place where it has read the
    ///     configuration and would read a new one at once (`pg_stat_activity.wait_event`).
    /// @param isChanging whether other names may have been on their way to the server when it was
    ///     asked.
    /// @param commitsWait whether neither the server nor a role or database has lowered
    ///     `synchronous_commit`. What single sessions set cannot be seen.
    /// @param receivesHeartbeats whether a standby has sent a heartbeat within the last second;
    ///     true if the server does not track its sessions.
    public record SyncStatus(
            String standbyNames,
            ClientAdmission admission,
            boolean checkpointerListens,
            boolean isChanging,
            boolean commitsWait,
            boolean receivesHeartbeats) {

        public SyncStatus(
                String standbyNames, ClientAdmission admission, boolean checkpointerListens) {
            this(standbyNames, admission, checkpointerListens, false, true, false);
        }

        public static final SyncStatus NONE = new SyncStatus("", ClientAdmission.OPEN, true);
    }

    /// The time that the standby took to write, flush and replay recent WAL. A value is null if
    /// PostgreSQL does not report it, as on a server without writes.
    public record ReplicationLag(
            @Nullable Duration write, @Nullable Duration flush, @Nullable Duration replay) {

        public static final ReplicationLag UNKNOWN = new ReplicationLag(null, null, null);
    }

    /// A row of `pg_stat_replication`.
    ///
    /// @param syncState `async`, `potential`, `sync` or `quorum`.
    /// @param syncPriority zero when the server does not wait for this standby.
    /// @param silentFor how long the standby has been behind without reporting any progress.
    @RecordBuilder
    public record ReplicationConnection(
            String applicationName,
            String user,
            @Nullable String clientAddress,
            String state,
            String syncState,
            int syncPriority,
            @Nullable Lsn sent,
            @Nullable Lsn written,
            @Nullable Lsn flushed,
            @Nullable Lsn replayed,
            ReplicationLag lag,
            long pid,
            Duration silentFor)
            implements ServerStatusReplicationConnectionBuilder.With {

        /// Whether it has caught up, and gets WAL as it is written.
        public boolean isStreaming() {
            return state.equals("streaming");
        }
    }

    /// Returns the end of this server's WAL, which is compared in an election. While the server
    /// {@link #replaysOwn}, the result is a lower bound.
    public Lsn position() {
        if (written != null) {
            return written;
        }
        Lsn r = received == null ? Lsn.ZERO : received;
        return replayed == null ? r : Lsn.max(r, replayed);
    }
}
