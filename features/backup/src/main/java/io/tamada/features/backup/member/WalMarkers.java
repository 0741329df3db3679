package io.tamada.features.backup.member;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Objects;

/// Writes a [WalMarker] on a primary.
public final class WalMarkers {

    private WalMarkers() {}

    /// Commits an empty transaction, creates a restore point, and closes the WAL segment, which
    /// makes the primary archive it. No table is changed, and no standby has to confirm the commit.
    ///
    /// @param primary a superuser's connection in autocommit mode.
    /// @param name at most 63 characters.
    public static WalMarker write(Connection primary, String name) throws SQLException {
        try (Statement statement = primary.createStatement();
                PreparedStatement restorePoint =
                        primary.prepareStatement(
                                """
                                SELECT lsn::text, pg_catalog.pg_walfile_name(lsn),
                                       pg_catalog.pg_size_bytes(pg_catalog.current_setting('wal_segment_size'))
                                FROM pg_catalog.pg_create_restore_point(?) AS lsn
                                """)) {
            statement.execute("SET synchronous_commit = local");
            statement.execute("SET default_transaction_read_only = off");
            Instant time;
            try (ResultSet row =
                    statement.executeQuery(
                            "SELECT pg_catalog.statement_timestamp(), pg_catalog.pg_current_xact_id()")) {
                var _ = row.next();
                time = row.getObject(1, OffsetDateTime.class).toInstant();
            }
            restorePoint.setString(1, name);
            WalMarker marker;
            try (ResultSet row = restorePoint.executeQuery()) {
                var _ = row.next();
                WalSegment segment = WalSegment.parse(row.getString(2), row.getLong(3));
                marker =
                        new WalMarker(
                                name,
                                Objects.requireNonNull(segment),
                                Lsn.parse(row.getString(1)),
                                time);
            }
            statement.execute("SELECT pg_catalog.pg_switch_wal()");
            return marker;
        }
    }
}
