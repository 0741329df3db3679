package io.tamada.features.upgrade;

import io.tamada.core.slot.ArchiveSlot;
import io.tamada.postgres.config.ReplicationOrigins;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the primary reports about the data that is to be upgraded.
///
/// @param owner the bootstrap superuser, which `pg_upgrade` requires in the new cluster too.
/// @param initdbOptions the options that give a new cluster the same encoding and locale.
/// @param parameters the values of [#INHERITED].
/// @param staleCollations the databases whose collation has changed since they were created.
/// @param icuDatabases the databases that use an ICU collation.
/// @param slots the replication slots, without those that Tamada keeps for the archive.
/// @param subscriptions those that are enabled or have tables, each with its database.
/// @param globalSettings the names of the parameters that `ALTER ROLE ALL` has set.
/// @param origins the replication origins that belong to no subscription.
record SourceFacts(
        int major,
        String owner,
        boolean checksums,
        List<String> initdbOptions,
        SortedMap<String, String> parameters,
        long bytes,
        SortedSet<String> extensions,
        List<String> staleCollations,
        List<String> icuDatabases,
        List<PresentSlot> slots,
        List<String> subscriptions,
        List<String> globalSettings,
        List<String> origins) {

    /// The parameters that the data or the standbys depend on. The servers that `pg_upgrade` starts
    /// get the same values, so that the old cluster can continue if the upgrade is undone. The
    /// default sizes of the WAL are too small for a server with large segments to start.
    private static final String INHERITED =
            """
            SELECT name, pg_catalog.current_setting(name) FROM pg_catalog.pg_settings WHERE name IN (
                'archive_mode', 'dynamic_library_path', 'max_active_replication_origins',
                'max_connections', 'max_locks_per_transaction',
                'max_prepared_transactions', 'max_replication_slots', 'max_wal_senders', 'max_wal_size',
                'max_worker_processes', 'min_wal_size', 'output_plugin_libraries', 'shared_preload_libraries',
                'track_commit_timestamp', 'wal_keep_size', 'wal_level', 'wal_log_hints')
            """;

    private static final String CLUSTER =
            """
            SELECT pg_catalog.current_setting('server_version_num')::int / 10000,
                   (SELECT rolname FROM pg_catalog.pg_roles WHERE oid = 10),
                   pg_catalog.current_setting('data_checksums') = 'on',
                   pg_catalog.pg_encoding_to_char(encoding), datcollate, datctype,
                   pg_catalog.pg_size_bytes(pg_catalog.current_setting('wal_segment_size')) / 1048576,
                   (SELECT sum(pg_catalog.pg_database_size(oid))::bigint FROM pg_catalog.pg_database)
            FROM pg_catalog.pg_database WHERE datname = 'template0'
            """;

    private static final String USES_ICU =
            """
            SELECT EXISTS (SELECT FROM pg_catalog.pg_index, pg_catalog.pg_collation c
                           WHERE c.collprovider = 'i' AND c.oid = ANY (indcollation))
                OR EXISTS (SELECT FROM pg_catalog.pg_database d WHERE datname = pg_catalog.current_database()
                           AND pg_catalog.to_jsonb(d) ->> 'datlocprovider' = 'i')
            """;

    private static final String SUBSCRIPTIONS =
            """
            SELECT subname || ' in the database ' || datname
            FROM pg_catalog.pg_subscription s JOIN pg_catalog.pg_database d ON d.oid = subdbid
            WHERE datname = pg_catalog.current_database()
              AND (subenabled OR EXISTS (SELECT FROM pg_catalog.pg_subscription_rel WHERE srsubid = s.oid))
            ORDER BY 1
            """;

    private static final String GLOBAL_SETTINGS =
            """
            SELECT pg_catalog.split_part(pg_catalog.unnest(setconfig), '=', 1) FROM pg_catalog.pg_db_role_setting
            WHERE setrole = 0 AND setdatabase = 0 ORDER BY 1
            """;

    private static final String ORIGINS =
            "SELECT roname FROM pg_catalog.pg_replication_origin WHERE roname !~ '^pg_[0-9_]+$' ORDER BY 1";

    private static final int FIRST_WITH_COLLATION_VERSION = 15;

    record PresentSlot(String name, boolean isLogical, boolean isActive) {}

    /// Whether that version limits the subscriptions with another parameter than the present one.
    boolean gainsOriginLimitIn(int newMajor) {
        int first = ReplicationOrigins.FIRST_VERSION_WITH_OWN_LIMIT;
        return major < first && newMajor >= first;
    }

    String replicationSlots() {
        return Objects.requireNonNull(parameters.get("max_replication_slots"));
    }

    static SourceFacts read(UpgradeSite site) throws SqlFailure {
        SortedSet<String> extensions = new TreeSet<>();
        List<String> icu = new ArrayList<>();
        List<String> subscriptions = new ArrayList<>();
        for (String database : site.databases()) {
            try (SqlSession session = site.connect(database)) {
                extensions.addAll(session.column("SELECT extname FROM pg_catalog.pg_extension"));
                subscriptions.addAll(session.column(SUBSCRIPTIONS));
                if (session.row(USES_ICU).isTrue(1)) {
                    icu.add(database);
                }
            }
        }
        try (SqlSession session = site.connect()) {
            SqlRow row = session.row(CLUSTER);
            int major = (int) row.number(1);
            SortedMap<String, String> parameters = new TreeMap<>();
            session.rows(INHERITED).forEach(it -> parameters.put(it.text(1), it.text(2)));
            return new SourceFacts(
                    major,
                    row.text(2),
                    row.isTrue(3),
                    List.of(
                            "--encoding=" + row.text(4),
                            "--lc-collate=" + row.text(5),
                            "--lc-ctype=" + row.text(6),
                            "--wal-segsize=" + row.text(7)),
                    parameters,
                    row.number(8),
                    extensions,
                    major < FIRST_WITH_COLLATION_VERSION ? List.of() : staleCollations(session),
                    icu,
                    slots(session),
                    subscriptions,
                    session.column(GLOBAL_SETTINGS),
                    session.column(ORIGINS));
        }
    }

    private static List<String> staleCollations(SqlSession session) throws SqlFailure {
        return session.column(
                "SELECT datname FROM pg_catalog.pg_database WHERE datcollversion <> pg_catalog.pg_database_collation_actual_version(oid) ORDER BY 1");
    }

    private static List<PresentSlot> slots(SqlSession session) throws SqlFailure {
        return session
                .rows(
                        "SELECT slot_name, slot_type = 'logical', active FROM pg_catalog.pg_replication_slots WHERE NOT temporary ORDER BY 1")
                .stream()
                .map(row -> new PresentSlot(row.text(1), row.isTrue(2), row.isTrue(3)))
                .filter(slot -> !slot.name().equals(ArchiveSlot.NAME))
                .toList();
    }
}
