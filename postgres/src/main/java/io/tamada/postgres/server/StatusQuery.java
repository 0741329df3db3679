package io.tamada.postgres.server;

import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.Replay;
import io.tamada.core.postgres.ServerStatus.ReplayWait;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.postgres.ServerStatus.SlotState;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.postgres.config.BlockingHba;
import io.tamada.postgres.config.ConnInfo;
import io.tamada.postgres.config.ServerParameters;
import io.tamada.postgres.config.WantedParameters;
import io.tamada.postgres.files.TimelineFiles;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The status query: everything in one round trip. For PostgreSQL 13 to 18.
final class StatusQuery {

    /// Whether a standby's positions tell all that it has, and what its startup process does. Its
    /// WAL receiver starts, and it waits for WAL, only when nothing more was found in its own
    /// (WaitForWALToBecomeAvailable in PostgreSQL's source; names of 13 to 18 alike). Asked before
    /// the positions, so that they are no older than the answer.
    private static final String REPLAY =
            """
            SELECT NOT pg_catalog.pg_is_in_recovery()
                       OR pg_catalog.pg_last_wal_receive_lsn() IS NOT NULL AS told,
                   s.pid, s.backend_start::text AS started,
                   s.wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval') AS waits,
                   s.wait_event IN ('RecoveryPause', 'RecoveryApplyDelay') AS held_back,
                   s.wait_event = 'RecoveryApplyDelay' AS delayed,
                   s.wait_event LIKE 'RecoveryConflict%'
                       OR s.wait_event_type IN ('Lock', 'BufferPin', 'Buffer') AS conflicts
              FROM (SELECT 1) one LEFT JOIN (SELECT * FROM pg_catalog.pg_stat_activity
                                              WHERE backend_type = 'startup' LIMIT 1) s ON true;
            """;

    /// One row. That a WAL position for writing exists is what "not in recovery" means here: one
    /// fact, read once, so that a promotion in the middle cannot give two answers.
    private static final String SERVER =
            """
            WITH settings AS (SELECT name, setting, source, pending_restart FROM pg_catalog.pg_settings)
            SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL
                        ELSE pg_catalog.pg_current_wal_flush_lsn() END::text AS written,
                   CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL
                        ELSE pg_catalog.substr(pg_catalog.pg_walfile_name(
                                 pg_catalog.pg_current_wal_lsn()), 1, 8) END AS writing_timeline,
                   pg_catalog.pg_last_wal_receive_lsn()::text AS received,
                   pg_catalog.pg_last_wal_replay_lsn()::text AS replayed,
                   CASE WHEN pg_catalog.pg_is_in_recovery()
                        THEN pg_catalog.pg_is_wal_replay_paused() ELSE false END AS paused,
                   pg_catalog.pg_last_xact_replay_timestamp()::text AS replay_timestamp,
                   (SELECT timeline_id FROM pg_catalog.pg_control_checkpoint())
                       AS checkpoint_timeline,
                   (SELECT min_recovery_end_timeline FROM pg_catalog.pg_control_recovery())
                       AS recovery_timeline,
                   r.status AS receiver, r.received_tli AS received_timeline,
                   pg_catalog.current_setting('primary_conninfo') AS conninfo,
                   pg_catalog.current_setting('server_version_num')::int AS version,
                   pg_catalog.pg_postmaster_start_time()::text AS started,
                   pg_catalog.current_setting('synchronous_standby_names') AS standby_names,
                   pg_catalog.current_setting('tamada.client_gate', true) AS client_gate,
                   (SELECT pid FROM pg_catalog.pg_stat_activity WHERE backend_type = 'checkpointer'
                       AND (wait_event IN ('CheckpointerMain', 'CheckpointWriteDelay')
                            OR (wait_event IS NULL
                                AND pg_catalog.current_setting('server_version_num')::int < 140000))
                       LIMIT 1) AS waiting_checkpointer,
                   -- What a role or database sets for this session hides the server's own value.
                   (SELECT setting NOT IN ('off', 'local') AND source !~ 'user|database|client'
                      FROM settings WHERE name = 'synchronous_commit')
                       AND NOT EXISTS (SELECT FROM pg_catalog.pg_db_role_setting,
                                                   pg_catalog.unnest(setconfig) one
                            WHERE one ~* '^synchronous_commit=(off|local|false|no|0)$') AS commits_wait,
                   EXISTS (SELECT FROM pg_catalog.pg_stat_activity WHERE application_name = '%s'
                       AND (state = 'disabled' OR (query = ''
                            AND query_start > pg_catalog.now() - interval '1 second')))
                       AS receives_heartbeats,
                   pg_catalog.current_setting('wal_level') = 'logical' AS decodes,
                   (SELECT setting FROM settings WHERE name = 'recovery_min_apply_delay')
                       AS apply_delay,
                   (SELECT pg_catalog.string_agg(name || '='
                               || pg_catalog.current_setting(name), E'\\n')
                      FROM settings WHERE pending_restart) AS pending_restart,
                   (SELECT pg_catalog.string_agg(name || '=' || setting, E'\\n')
                      FROM settings WHERE name IN ('listen_addresses', 'port',
                           'cluster_name', 'wal_level', 'hot_standby', 'max_connections',
                           'max_wal_senders', 'max_prepared_transactions',
                           'max_locks_per_transaction', 'track_commit_timestamp',
                           'max_replication_slots', 'max_worker_processes', 'wal_log_hints'))
                       AS controlled
              FROM (SELECT 1) one LEFT JOIN pg_catalog.pg_stat_wal_receiver r ON true;
            """
                    .formatted(Sessions.APPLICATION_NAME);

    private static final String SLOTS =
            """
            SELECT slot_name, slot_type = 'physical' AS physical, database, plugin, active,
                   restart_lsn::text, confirmed_flush_lsn::text,
                   catalog_xmin::text, xmin IS NOT NULL AS holds_vacuum, wal_status = 'lost' AS lost,
                   coalesce(is_synced OR (is_failover AND NOT recovers), false) AS kept_by_server,
                   coalesce(is_failover AND NOT is_synced AND recovers, false) AS left_over
              FROM (SELECT s.*, pg_catalog.pg_is_in_recovery() AS recovers,
                           (pg_catalog.to_jsonb(s) ->> 'failover')::bool AS is_failover,
                           (pg_catalog.to_jsonb(s) ->> 'synced')::bool AS is_synced
                      FROM pg_catalog.pg_replication_slots s) s
             WHERE NOT temporary ORDER BY slot_name;
            """;

    private static final String CONNECTIONS =
            """
            SELECT pid, application_name, coalesce(usename, '') AS usename,
                   pg_catalog.host(client_addr) AS client_address, coalesce(state, '') AS state,
                   coalesce(sync_state, '') AS sync_state, coalesce(sync_priority, 0) AS priority,
                   sent_lsn::text, write_lsn::text, flush_lsn::text, replay_lsn::text,
                   (extract(epoch FROM write_lag) * 1000000)::bigint AS write_lag,
                   (extract(epoch FROM flush_lag) * 1000000)::bigint AS flush_lag,
                   (extract(epoch FROM replay_lag) * 1000000)::bigint AS replay_lag
              FROM pg_catalog.pg_stat_replication ORDER BY application_name, pid;
            """;

    private final TimelineFiles timelines;
    private final ApplyDelay applyDelay;
    private @Nullable Connection preparedOn;
    private CollationVersions collations = CollationVersions.UNKNOWN;

    /// The highest timeline that this run of the standby has been seen on: once the WAL receiver
    /// is gone the server no longer says, and the control file lags behind.
    private @Nullable Timeline seen;

    private String seenIn = "";

    /// Whether the timeline was learned before the server had replayed its own WAL, which may lead
    /// to a newer one.
    private boolean seenEarly;

    /// The startup process that has waited for WAL, so that it has replayed all that was there: its
    /// process id and start. After a crash of the server another one replays it again.
    private String waited = "";

    /// What a standby had received when it was last seen without a WAL receiver; null for nothing,
    /// or when it had one.
    private @Nullable Lsn receivedLast;

    StatusQuery(TimelineFiles timelines, ApplyDelay applyDelay) {
        this.applyDelay = applyDelay;
        this.timelines = timelines;
    }

    /// @param wanted the parameters as they should be.
    ServerStatus query(
            Connection connection, Duration timeout, Monotonic askedAt, WantedParameters wanted)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!connection.equals(preparedOn)) {
                // The agent abandons a session whose query is late. Without a timeout, such
                // sessions would pile up behind a lock until they fill every connection slot.
                statement.execute("SET statement_timeout = " + timeout.multipliedBy(2).toMillis());
                // Planning them takes the server longer than running them.
                statement.execute(
                        "PREPARE replay AS %s PREPARE server AS %s PREPARE slots AS %s PREPARE standbys AS %s"
                                .formatted(REPLAY, SERVER, SLOTS, CONNECTIONS));
                collations = CollationQuery.run(statement);
                preparedOn = connection;
            }
            statement.execute("EXECUTE replay; EXECUTE server; EXECUTE slots; EXECUTE standbys");
            Startup startup = startup(statement.getResultSet());
            statement.getMoreResults();
            StatusRow row = row(statement.getResultSet(), wanted);
            statement.getMoreResults();
            List<SlotState> slots = slots(statement.getResultSet());
            statement.getMoreResults();
            List<ReplicationConnection> replication = replication(statement.getResultSet());
            Timeline timeline = timeline(row);
            boolean inRecovery = row.written() == null;
            Replay replay = replay(startup, row);
            applyDelay.reported(inRecovery ? row.applyDelay() : Duration.ZERO);
            return new ServerStatus(
                    askedAt,
                    inRecovery,
                    timeline,
                    row.written(),
                    inRecovery ? row.received() : null,
                    row.replayed(),
                    row.paused(),
                    row.replayTimestamp(),
                    inRecovery && row.streaming(),
                    timelines.historyOf(timeline),
                    inRecovery || row.checkpointTimeline() == timeline.id(),
                    inRecovery ? row.upstream() : null,
                    slots,
                    replication,
                    row.restart(),
                    row.version(),
                    row.started(),
                    row.synchronous(),
                    row.decodes(),
                    inRecovery ? replay : Replay.COMPLETE,
                    inRecovery ? replayWait(startup, row) : ReplayWait.NONE,
                    collations);
        }
    }

    /// @param positionsComplete whether the positions tell all that the server has.
    /// @param process its process id and start, to tell it from a former one; the id is zero when
    ///     there is none.
    private record Startup(
            boolean positionsComplete,
            long pid,
            String process,
            boolean waits,
            boolean isHeldBack,
            boolean isDelayed,
            boolean hasConflict) {}

    private static Startup startup(ResultSet rows) throws SQLException {
        rows.next();
        long pid = rows.getLong("pid");
        return new Startup(
                rows.getBoolean("told"),
                pid,
                pid + " " + text(rows, "started"),
                rows.getBoolean("waits"),
                rows.getBoolean("held_back"),
                rows.getBoolean("delayed"),
                rows.getBoolean("conflicts"));
    }

    private static ReplayWait replayWait(Startup startup, StatusRow row) {
        if (row.paused()) {
            // PostgreSQL also pauses by itself when the primary has raised a parameter.
            return row.isBelowMinimums() ? ReplayWait.NONE : ReplayWait.PAUSE;
        }
        if (startup.isDelayed()) {
            return ReplayWait.APPLY_DELAY;
        }
        return startup.hasConflict() ? ReplayWait.RECOVERY_CONFLICT : ReplayWait.NONE;
    }

    /// Whether a parameter of the running server is lower than the replayed WAL requires.
    private static boolean isBelowMinimums(String current, WantedParameters wanted) {
        return current.lines()
                .map(line -> line.split("=", 2))
                .anyMatch(setting -> {
                    Integer minimum = wanted.minimums().get(setting[0]);
                    return minimum != null && minimum > Integer.parseInt(setting[1]);
                });
    }

    private Replay replay(Startup startup, StatusRow row) {
        // What has come between two answers may not have been looked at yet.
        boolean isSettled = !row.streaming() && Objects.equals(row.received(), receivedLast);
        receivedLast = row.streaming() ? null : row.received();
        if (startup.waits()) {
            waited = startup.process();
        }
        if (!startup.positionsComplete()
                && (startup.pid() == 0 || !waited.equals(startup.process()))) {
            return Replay.OWN;
        }
        if (startup.isHeldBack()) {
            return Replay.HELD_BACK;
        }
        return isSettled && startup.waits() && InstanceProcesses.isAsleep(startup.pid())
                ? Replay.COMPLETE
                : Replay.UNDER_WAY;
    }

    /// Whether the standby's timeline rests on the control file alone, which lags behind, or was
    /// learned before it had replayed its own WAL.
    boolean isTimelineGuessed(ServerStatus status) {
        return status.inRecovery()
                && (!seenIn.equals(status.postmasterStart())
                        || (seenEarly && !status.replaysOwn()));
    }

    /// Adds what the replication protocol has said of the timeline.
    ///
    /// @param answer what the server said before.
    void learn(Timeline timeline, ServerStatus answer) {
        remember(timeline, answer.postmasterStart());
        seenEarly = answer.replaysOwn();
    }

    private record StatusRow(
            @Nullable Lsn written,
            @Nullable String writingTimeline,
            @Nullable Lsn received,
            @Nullable Lsn replayed,
            boolean paused,
            @Nullable String replayTimestamp,
            int checkpointTimeline,
            int recoveryTimeline,
            boolean streaming,
            int receivedTimeline,
            @Nullable Upstream upstream,
            PendingRestart restart,
            int version,
            String started,
            ServerStatus.SyncStatus synchronous,
            boolean decodes,
            Duration applyDelay,
            boolean isBelowMinimums) {}

    private static StatusRow row(ResultSet rows, WantedParameters wanted) throws SQLException {
        rows.next();
        return new StatusRow(
                lsn(rows, "written"),
                rows.getString("writing_timeline"),
                lsn(rows, "received"),
                lsn(rows, "replayed"),
                rows.getBoolean("paused"),
                rows.getString("replay_timestamp"),
                rows.getInt("checkpoint_timeline"),
                rows.getInt("recovery_timeline"),
                "streaming".equals(rows.getString("receiver")),
                rows.getInt("received_timeline"),
                ConnInfo.upstreamOf(text(rows, "conninfo")),
                restart(
                        text(rows, "pending_restart"),
                        text(rows, "controlled"),
                        wanted,
                        rows.getBoolean("paused")),
                rows.getInt("version"),
                text(rows, "started"),
                new ServerStatus.SyncStatus(
                        text(rows, "standby_names"),
                        BlockingHba.admissionOf(rows.getString("client_gate")),
                        listens(rows.getLong("waiting_checkpointer")),
                        wanted.isChanging(),
                        rows.getBoolean("commits_wait"),
                        rows.getBoolean("receives_heartbeats")),
                rows.getBoolean("decodes"),
                Duration.ofMillis(rows.getLong("apply_delay")),
                isBelowMinimums(text(rows, "controlled"), wanted));
    }

    /// Whether the checkpointer has read the configuration of which it was told before the
    /// question. One that waits does so at once; but what it waits for is also shown of one that is
    /// stopped, by a signal or a debugger, or gets no processor. Only who sleeps now has nothing
    /// left to do. PostgreSQL 13 has no name for the pauses of a checkpoint: there it is one who
    /// sleeps and waits for nothing.
    ///
    /// @param waiting its process id if it waits; zero if not.
    private static boolean listens(long waiting) {
        return waiting != 0 && InstanceProcesses.isAsleep(waiting);
    }

    /// @param paused whether replay is paused, perhaps for a higher value.
    private static PendingRestart restart(
            String pending, String current, WantedParameters wanted, boolean paused) {
        SortedMap<String, PendingRestart.Change> changes = new TreeMap<>();
        for (String line : pending.lines().toList()) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                String name = line.substring(0, equals);
                changes.put(
                        name,
                        new PendingRestart.Change(
                                line.substring(equals + 1), wanted.all().getOrDefault(name, "")));
            }
        }
        for (String line : current.lines().toList()) {
            int equals = line.indexOf('=');
            String name = line.substring(0, equals);
            String value = wanted.controlled().get(name);
            Integer minimum = paused ? wanted.minimums().get(name) : null;
            if (minimum != null && minimum > Integer.parseInt(line.substring(equals + 1))) {
                changes.put(
                        name,
                        new PendingRestart.Change(line.substring(equals + 1), minimum.toString()));
            } else if (value != null
                    && !ServerParameters.isSame(name, value, line.substring(equals + 1))) {
                changes.put(name, new PendingRestart.Change(line.substring(equals + 1), value));
            }
        }
        return PendingRestart.of(changes);
    }

    private Timeline timeline(StatusRow row) {
        if (row.writingTimeline() != null) {
            Timeline writing = new Timeline(Integer.parseInt(row.writingTimeline(), 16));
            remember(writing, row.started());
            return writing;
        }
        if (row.receivedTimeline() > 0) {
            remember(new Timeline(row.receivedTimeline()), row.started());
        }
        Timeline onDisk =
                new Timeline(
                        Math.max(1, Math.max(row.checkpointTimeline(), row.recoveryTimeline())));
        Timeline known = seenIn.equals(row.started()) ? seen : null;
        return known == null || onDisk.isAfter(known) ? onDisk : known;
    }

    private void remember(Timeline timeline, String postmasterStart) {
        boolean sameRun = seenIn.equals(postmasterStart);
        if (!sameRun || seen == null || timeline.isAfter(seen)) {
            seen = timeline;
            seenIn = postmasterStart;
        }
    }

    private static List<SlotState> slots(ResultSet rows) throws SQLException {
        List<SlotState> slots = new ArrayList<>();
        while (rows.next()) {
            slots.add(
                    new SlotState(
                            text(rows, "slot_name"),
                            rows.getBoolean("physical"),
                            rows.getString("database"),
                            rows.getString("plugin"),
                            rows.getBoolean("active"),
                            lsn(rows, "restart_lsn"),
                            lsn(rows, "confirmed_flush_lsn"),
                            rows.getBoolean("holds_vacuum"),
                            rows.getBoolean("lost"),
                            rows.getBoolean("kept_by_server"),
                            longValue(rows, "catalog_xmin"),
                            rows.getBoolean("left_over")));
        }
        return slots;
    }

    private static List<ReplicationConnection> replication(ResultSet rows) throws SQLException {
        List<ReplicationConnection> connections = new ArrayList<>();
        while (rows.next()) {
            connections.add(
                    new ReplicationConnection(
                            text(rows, "application_name"),
                            text(rows, "usename"),
                            rows.getString("client_address"),
                            text(rows, "state"),
                            text(rows, "sync_state"),
                            rows.getInt("priority"),
                            lsn(rows, "sent_lsn"),
                            lsn(rows, "write_lsn"),
                            lsn(rows, "flush_lsn"),
                            lsn(rows, "replay_lsn"),
                            new ServerStatus.ReplicationLag(
                                    micros(rows, "write_lag"),
                                    micros(rows, "flush_lag"),
                                    micros(rows, "replay_lag")),
                            rows.getLong("pid"),
                            Duration.ZERO));
        }
        return connections;
    }

    private static @Nullable Duration micros(ResultSet rows, String column) throws SQLException {
        long micros = rows.getLong(column);
        return rows.wasNull() ? null : Duration.of(micros, ChronoUnit.MICROS);
    }

    private static @Nullable Long longValue(ResultSet rows, String column) throws SQLException {
        String text = rows.getString(column);
        return text == null ? null : Long.valueOf(text);
    }

    private static @Nullable Lsn lsn(ResultSet rows, String column) throws SQLException {
        String text = rows.getString(column);
        return text == null ? null : Lsn.parse(text);
    }

    private static String text(ResultSet rows, String column) throws SQLException {
        String text = rows.getString(column);
        return text == null ? "" : text;
    }
}
