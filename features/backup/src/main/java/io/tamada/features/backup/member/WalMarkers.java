package io.tamada.features.backup.member;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.time.Instant;
import java.util.Objects;

/// Writes a [WalMarker] on a primary.
public final class WalMarkers {

    private static final String COMMIT =
            "SELECT extract(epoch FROM pg_catalog.statement_timestamp())::numeric, pg_catalog.pg_current_xact_id()";

    private static final String RESTORE_POINT =
            """
            SELECT lsn::text, pg_catalog.pg_walfile_name(lsn),
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('wal_segment_size'))
            FROM pg_catalog.pg_create_restore_point(?) AS lsn
            """;

    private WalMarkers() {}

    /// Commits an empty transaction, creates a restore point, and closes the WAL segment, which
    /// makes the primary archive it. No table is changed, and no standby has to confirm the commit.
    ///
    /// @param primary a superuser's connection in autocommit mode.
    /// @param name at most 63 characters.
    public static WalMarker write(SqlSession primary, String name) throws SqlFailure {
        primary.execute("SET synchronous_commit = local; SET default_transaction_read_only = off");
        Instant time = primary.row(COMMIT).time(1);
        SqlRow point = primary.row(RESTORE_POINT, name);
        primary.execute("SELECT pg_catalog.pg_switch_wal()");
        WalSegment segment = WalSegment.parse(point.text(2), point.number(3));
        return new WalMarker(name, Objects.requireNonNull(segment), Lsn.parse(point.text(1)), time);
    }
}
