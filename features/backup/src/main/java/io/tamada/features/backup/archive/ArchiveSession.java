package io.tamada.features.backup.archive;

import io.tamada.core.slot.ArchiveSlot;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries the local server about archiving, and maintains its [ArchiveSlot]. One thread uses it.
/// The connection stays open, so that it also works when clients have taken all connections.
final class ArchiveSession {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveSession.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(30);

    private static final String STATE =
            """
            SELECT standby,
                   CASE WHEN standby THEN pg_catalog.pg_last_wal_replay_lsn()
                        ELSE pg_catalog.pg_current_wal_flush_lsn() END::text,
                   CASE WHEN standby THEN '00000000'
                        ELSE pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) END,
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('wal_segment_size')),
                   pg_catalog.current_setting('archive_mode'),
                   pg_catalog.current_setting('archive_command'),
                   coalesce(pg_catalog.current_setting('archive_library', true), ''),
                   (SELECT extract(epoch FROM last_archived_time)::numeric FROM pg_catalog.pg_stat_archiver),
                   (SELECT restart_lsn::text FROM pg_catalog.pg_replication_slots
                    WHERE slot_name = '%s' AND wal_status IS DISTINCT FROM 'lost')
            FROM pg_catalog.pg_is_in_recovery() standby
            """
                    .formatted(ArchiveSlot.NAME);

    /// The HA loop drops a slot that is lost. Until then, its name is taken.
    private static final String CREATE =
            """
            SELECT pg_catalog.pg_create_physical_replication_slot('%1$s', true)
            WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = '%1$s')
            """
                    .formatted(ArchiveSlot.NAME);

    /// @param position what a primary has flushed, or what a standby has replayed.
    /// @param timeline 0 on a standby.
    /// @param misconfiguration why the server does not run the managed `archive_command`.
    /// @param slot the position of the [ArchiveSlot]; null if there is no usable slot.
    record ArchiveObservation(
            boolean isStandby,
            Lsn position,
            int timeline,
            WalDirectory wal,
            @Nullable String misconfiguration,
            @Nullable Instant lastArchivedAt,
            @Nullable Lsn slot) {

        /// Returns the history of a primary.
        Ancestry ancestry() throws IOException {
            return Objects.requireNonNullElse(
                    wal.history(timeline), new Ancestry(timeline, List.of()));
        }

        WalSegment currentSegment() {
            return WalSegment.containing(timeline, position, wal.segmentSize());
        }
    }

    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final FeatureThreads threads;
    private @Nullable SqlSession connection;
    private @Nullable Thread checkpoint;
    private String loggedFailure = "";
    private @Nullable Lsn retainedForSecond;
    private boolean needsCheckpoint;

    ArchiveSession(RepositoryConfig config, MemberServer localServer, FeatureThreads threads) {
        this.config = config;
        this.localServer = localServer;
        this.threads = threads;
    }

    ArchiveObservation observe() throws SqlFailure {
        InstanceSettings settings = localServer.settings();
        try {
            SqlRow row = connection().row(STATE);
            String slot = row.textOrNull(9);
            return new ArchiveObservation(
                    row.text(1).equals("t"),
                    Lsn.parse(row.text(2)),
                    Integer.parseUnsignedInt(row.text(3), 0, 8, 16),
                    new WalDirectory(settings.dataDirectory().resolve("pg_wal"), row.number(4)),
                    ArchiveRules.misconfiguration(
                            row.text(5), row.text(6), row.text(7), settings.stateDirectory()),
                    row.textOrNull(8) == null ? null : row.time(8),
                    slot == null ? null : Lsn.parse(slot));
        } catch (SqlFailure failure) {
            close();
            throw failure;
        }
    }

    /// Keeps the slot from passing the WAL that the second repository still needs.
    ///
    /// @param position null if it needs none.
    void retainForSecond(@Nullable Lsn position) {
        retainedForSecond = position;
    }

    /// Makes the next advance of the slot free the disk space at once.
    void checkpointAfterAdvance() {
        needsCheckpoint = true;
    }

    /// Creates the slot if it is missing, or else advances it.
    ///
    /// @param archived null if the slot must stay where it is.
    void maintainSlot(ArchiveObservation server, @Nullable Lsn archived) {
        Lsn target =
                archived != null
                                && retainedForSecond != null
                                && retainedForSecond.isBefore(archived)
                        ? retainedForSecond
                        : archived;
        Lsn slot = server.slot();
        if (slot == null) {
            if (ArchiveSlot.isWanted(config.clusterConfig())) {
                changeSlot(CREATE);
            }
        } else if (target != null && target.isAfter(slot)) {
            changeSlot(
                    "SELECT pg_catalog.pg_replication_slot_advance('%s', '%s')"
                            .formatted(ArchiveSlot.NAME, target));
            if (needsCheckpoint) {
                needsCheckpoint = false;
                requestCheckpoint();
            }
        }
    }

    void dropSlot() {
        changeSlot("SELECT pg_catalog.pg_drop_replication_slot('%s')".formatted(ArchiveSlot.NAME));
    }

    /// Requests a checkpoint, which removes the WAL that has been released, and does not wait.
    void requestCheckpoint() {
        if (checkpoint == null || !checkpoint.isAlive()) {
            checkpoint = threads.start("archive-checkpoint", this::checkpoint);
        }
    }

    private void checkpoint() {
        try (SqlSession own = localServer.connect(CHECKPOINT_TIMEOUT)) {
            own.execute("CHECKPOINT");
        } catch (SqlFailure failure) {
            LOG.warn("The checkpoint that removes WAL has failed: {}", failure.getMessage());
        }
    }

    private void changeSlot(String sql) {
        try {
            connection().execute(sql);
            loggedFailure = "";
        } catch (SqlFailure failure) {
            String message = String.valueOf(failure.getMessage());
            if (!message.equals(loggedFailure)) {
                LOG.warn(
                        "Cannot maintain the replication slot {}, which retains unarchived WAL: {}",
                        ArchiveSlot.NAME,
                        message);
            }
            loggedFailure = message;
        }
    }

    private SqlSession connection() throws SqlFailure {
        if (connection == null) {
            connection = localServer.connectPeriodically(QUERY_TIMEOUT);
        }
        return connection;
    }

    void close() {
        try (SqlSession _ = connection) {
            connection = null;
        } catch (SqlFailure failure) {
            LOG.debug("Cannot close the connection: {}", failure.getMessage());
        }
    }
}
