package io.tamada.features.health;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What one session can learn about the whole server from the shared catalogs and the statistics.
///
/// @param checksumFailures the number since the statistics were reset; null if checksums are off.
/// @param multixactMemberUse the used share of the space for multixact members, from 0 to 1; null
///     on a standby, and if the space has no limit.
/// @param holders the oldest holder of each kind, the oldest first.
record ServerSurvey(
        boolean isPrimary,
        long xidFreezeMaxAge,
        long multixactFreezeMaxAge,
        @Nullable Long checksumFailures,
        @Nullable Double multixactMemberUse,
        List<DatabaseRow> databases,
        List<HorizonHolder> holders) {

    /// @param writes the number of inserted and updated rows since the statistics were reset.
    /// @param isOpen whether the database accepts connections and is not a template.
    /// @param isLocked whether a login would wait for a lock.
    /// @param collation null unless the version of the default collation is outdated.
    record DatabaseRow(
            long oid,
            String name,
            long xidAge,
            long multixactAge,
            long checksumFailures,
            long writes,
            boolean isOpen,
            boolean isLocked,
            @Nullable String collation) {}

    /// The kinds are ordered from cause to effect. For example, an old transaction also holds back
    /// every snapshot, and thereby every standby that sends feedback.
    enum HolderKind {
        PREPARED_TRANSACTION,
        TRANSACTION,
        SLOT,
        SNAPSHOT,
        STANDBY;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Something that keeps `VACUUM` from removing and freezing row versions.
    ///
    /// @param id a process ID, or the name of a prepared transaction, a slot or a standby.
    /// @param database null for a physical slot and a standby, as is `role` for any slot.
    /// @param isActive whether a slot has a consumer.
    record HorizonHolder(
            HolderKind kind,
            long age,
            String id,
            @Nullable String database,
            @Nullable String role,
            boolean isActive) {}

    private static final int FIRST_WITH_DATABASE_COLLATION_VERSION = 150_000;
    private static final int FIRST_WITH_64_BIT_MULTIXACT_OFFSETS = 190_000;
    private static final double MAX_MULTIXACT_MEMBERS = 0x1p32;

    /// No function reports the members in use, so their files are counted. A file has 32 pages, and
    /// a page stores four members in 20 bytes.
    private static final String MULTIXACT_MEMBERS =
            "SELECT count(*) * 32 * 4 * (current_setting('block_size')::int / 20) FROM pg_ls_dir('pg_multixact/members')";

    /// Failures in shared catalogs are counted under the OID 0.
    private static final String SETTINGS =
            """
            SELECT NOT pg_is_in_recovery(), current_setting('autovacuum_freeze_max_age'),
                   current_setting('autovacuum_multixact_freeze_max_age'), current_setting('data_checksums')::bool,
                   coalesce(pg_stat_get_db_checksum_failures(0), 0), current_setting('server_version_num')\
            """;

    /// A login cannot set a `lock_timeout` for the locks on its database and on the catalogs. A
    /// `datconnlimit` of -2 marks a database whose `DROP DATABASE` was interrupted.
    private static String databasesQuery(String collation) {
        return """
        SELECT oid, datname, age(datfrozenxid), mxid_age(datminmxid), coalesce(pg_stat_get_db_checksum_failures(oid), 0),
               pg_stat_get_db_tuples_inserted(oid) + pg_stat_get_db_tuples_updated(oid),
               datallowconn AND NOT datistemplate,
               oid IN (SELECT coalesce(objid, database) FROM pg_locks
                        WHERE classid = 'pg_database'::regclass AND mode IN ('ShareLock', 'AccessExclusiveLock')
                           OR relation < 16384 AND locktype = 'relation' AND mode = 'AccessExclusiveLock'),
               %s
          FROM pg_database WHERE datconnlimit <> -2\
        """
                .formatted(collation);
    }

    private static final String DEFAULT_COLLATION =
            """
            CASE WHEN datallowconn AND datcollversion <> pg_database_collation_actual_version(oid)
                 THEN 'recorded ' || datcollversion || ', now ' || pg_database_collation_actual_version(oid) END\
            """;

    /// `VACUUM` ignores the snapshots of other `VACUUM` commands. The feedback of a standby is kept
    /// in its slot if it has one, and otherwise in its WAL sender.
    private static final String HOLDERS =
            """
            SELECT * FROM (SELECT DISTINCT ON (kind) * FROM (
                SELECT 'PREPARED_TRANSACTION' AS kind, age(transaction) AS age, gid, database, owner, false FROM pg_prepared_xacts
                UNION ALL
                SELECT kind, age(xid), pid::text, datname, usename, false
                  FROM pg_stat_activity, LATERAL (VALUES ('TRANSACTION', backend_xid), ('SNAPSHOT', backend_xmin)) AS held (kind, xid)
                 WHERE datid IS NOT NULL AND pid <> pg_backend_pid() AND leader_pid IS NULL
                   AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
                UNION ALL
                SELECT CASE WHEN a.pid IS NULL THEN 'SLOT' ELSE 'STANDBY' END, greatest(age(xmin), age(catalog_xmin)),
                       coalesce(application_name, slot_name), database, NULL, active
                  FROM pg_replication_slots LEFT JOIN pg_stat_activity AS a ON a.pid = active_pid AND slot_type = 'physical'
                UNION ALL
                SELECT 'STANDBY', age(backend_xmin), application_name, NULL, NULL, true
                  FROM pg_stat_activity WHERE backend_type = 'walsender' AND datid IS NULL
            ) AS holders WHERE age IS NOT NULL ORDER BY kind, age DESC) AS oldest ORDER BY age DESC\
            """;

    static ServerSurvey read(SqlSession session) throws SqlFailure {
        SqlRow settings = session.row(SETTINGS);
        boolean isPrimary = settings.isTrue(1);
        boolean hasVersions =
                isPrimary && settings.number(6) >= FIRST_WITH_DATABASE_COLLATION_VERSION;
        List<DatabaseRow> databases =
                session.rows(databasesQuery(hasVersions ? DEFAULT_COLLATION : "NULL")).stream()
                        .map(row ->
                                new DatabaseRow(
                                        row.number(1),
                                        row.text(2),
                                        row.number(3),
                                        row.number(4),
                                        row.number(5),
                                        row.number(6),
                                        row.isTrue(7),
                                        row.isTrue(8),
                                        row.textOrNull(9)))
                        .toList();
        long failures =
                settings.number(5)
                        + databases.stream().mapToLong(DatabaseRow::checksumFailures).sum();
        return new ServerSurvey(
                isPrimary,
                settings.number(2),
                settings.number(3),
                settings.isTrue(4) ? failures : null,
                isPrimary && settings.number(6) < FIRST_WITH_64_BIT_MULTIXACT_OFFSETS
                        ? session.row(MULTIXACT_MEMBERS).number(1) / MAX_MULTIXACT_MEMBERS
                        : null,
                databases,
                isPrimary
                        ? session.rows(HOLDERS).stream().map(ServerSurvey::holder).toList()
                        : List.of());
    }

    private static HorizonHolder holder(SqlRow row) {
        return new HorizonHolder(
                HolderKind.valueOf(row.text(1)),
                row.number(2),
                row.text(3),
                row.textOrNull(4),
                row.textOrNull(5),
                row.isTrue(6));
    }
}
