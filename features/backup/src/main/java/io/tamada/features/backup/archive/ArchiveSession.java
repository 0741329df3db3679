package io.tamada.features.backup.archive;

import io.tamada.core.slot.ArchiveSlot;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.postgres.settings.InstanceSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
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
                   (SELECT last_archived_time FROM pg_catalog.pg_stat_archiver),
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

        WalSegment currentSegment() {
            return WalSegment.containing(timeline, position, wal.segmentSize());
        }
    }

    private final BackupServices services;
    private @Nullable Connection connection;
    private @Nullable Thread checkpoint;
    private String loggedFailure = "";

    ArchiveSession(BackupServices services) {
        this.services = services;
    }

    ArchiveObservation observe() throws SQLException {
        InstanceSettings settings = services.context().server().settings();
        try (Statement statement = connection().createStatement();
                ResultSet row = statement.executeQuery(STATE)) {
            var _ = row.next();
            Timestamp archivedAt = row.getTimestamp(8);
            String slot = row.getString(9);
            return new ArchiveObservation(
                    row.getBoolean(1),
                    Lsn.parse(row.getString(2)),
                    Integer.parseUnsignedInt(row.getString(3), 0, 8, 16),
                    new WalDirectory(settings.dataDirectory().resolve("pg_wal"), row.getLong(4)),
                    ArchiveRules.misconfiguration(
                            row.getString(5),
                            row.getString(6),
                            row.getString(7),
                            settings.stateDirectory()),
                    archivedAt == null ? null : archivedAt.toInstant(),
                    slot == null ? null : Lsn.parse(slot));
        } catch (SQLException failure) {
            close();
            throw failure;
        }
    }

    /// Creates the slot if it is missing, or else advances it.
    ///
    /// @param target null if the slot must stay where it is.
    void maintainSlot(ArchiveObservation server, @Nullable Lsn target) {
        Lsn slot = server.slot();
        if (slot == null) {
            if (ArchiveSlot.isWanted(services.clusterConfig())) {
                changeSlot(CREATE);
            }
        } else if (target != null && target.isAfter(slot)) {
            changeSlot(
                    "SELECT pg_catalog.pg_replication_slot_advance('%s', '%s')"
                            .formatted(ArchiveSlot.NAME, target));
        }
    }

    void dropSlot() {
        changeSlot("SELECT pg_catalog.pg_drop_replication_slot('%s')".formatted(ArchiveSlot.NAME));
    }

    /// Requests a checkpoint, which removes the WAL that has been released, and does not wait.
    void requestCheckpoint() {
        if (checkpoint == null || !checkpoint.isAlive()) {
            checkpoint = services.context().threads().start("archive-checkpoint", this::checkpoint);
        }
    }

    private void checkpoint() {
        try (Connection own = services.connect(CHECKPOINT_TIMEOUT);
                Statement statement = own.createStatement()) {
            statement.execute("CHECKPOINT");
        } catch (SQLException failure) {
            LOG.warn("The checkpoint that removes WAL has failed: {}", failure.getMessage());
        }
    }

    private void changeSlot(String sql) {
        try (Statement statement = connection().createStatement()) {
            statement.execute(sql);
            loggedFailure = "";
        } catch (SQLException failure) {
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

    private Connection connection() throws SQLException {
        if (connection == null) {
            connection = services.connect(QUERY_TIMEOUT);
        }
        return connection;
    }

    void close() {
        try (Connection _ = connection) {
            connection = null;
        } catch (SQLException failure) {
            LOG.debug("Cannot close the connection: {}", failure.getMessage());
        }
    }
}
