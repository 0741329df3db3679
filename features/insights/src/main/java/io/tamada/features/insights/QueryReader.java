package io.tamada.features.insights;

import io.tamada.platform.log.PasswordMask;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads `pg_stat_activity` and `pg_stat_statements` of the local server.
final class QueryReader {

    enum QueryOrder {
        TOTAL_TIME("total_exec_time"),
        MEAN_TIME("mean_exec_time"),
        CALLS("calls"),
        ROWS("rows");

        private final String column;

        QueryOrder(String column) {
            this.column = column;
        }
    }

    private static final int MAX_QUERY_LENGTH = 1000;
    private static final String UNDEFINED_COLUMN = "42703";

    /// `pg_blocking_pids` locks the lock manager, so it is called only for sessions that wait.
    private static final String RUNNING =
            """
            SELECT pid, usename, datname, nullif(application_name, ''), host(client_addr), state,
                   wait_event_type || ': ' || wait_event,
                   CASE wait_event_type WHEN 'Lock' THEN array_to_string(pg_blocking_pids(pid), ',') END,
                   (extract(epoch FROM clock_timestamp() - query_start) * 1000)::bigint,
                   (extract(epoch FROM clock_timestamp() - xact_start) * 1000)::bigint,
                   left(query, 4000), total
            FROM (SELECT *, count(*) OVER () AS total FROM pg_stat_activity
                  WHERE backend_type = 'client backend' AND state <> 'idle' AND pid <> pg_backend_pid()
                  ORDER BY coalesce(xact_start, query_start), pid LIMIT ?::integer) AS sessions
            ORDER BY coalesce(xact_start, query_start), pid\
            """;

    private static final String EXTENSION =
            """
            SELECT EXISTS (SELECT FROM pg_available_extensions WHERE name = 'pg_stat_statements'),
                   EXISTS (SELECT FROM pg_settings WHERE name = 'pg_stat_statements.max'),
                   (SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_stat_statements'),
                   coalesce((SELECT setting FROM pg_file_settings WHERE name = 'shared_preload_libraries'
                             ORDER BY seqno DESC LIMIT 1), current_setting('shared_preload_libraries')),
                   current_database()\
            """;

    private final String member;
    private final SqlSession session;

    QueryReader(String member, SqlSession session) {
        this.member = member;
        this.session = session;
    }

    RunningQueries running(int limit) throws SqlFailure {
        List<SqlRow> rows = session.rows(RUNNING, Integer.toString(limit));
        return new RunningQueries(
                member,
                rows.isEmpty() ? 0 : rows.getFirst().number(12),
                rows.stream().map(QueryReader::runningQuery).toList());
    }

    private static RunningQueries.RunningQuery runningQuery(SqlRow row) {
        String blockers = row.textOrNull(8);
        return new RunningQueries.RunningQuery(
                row.number(1),
                row.textOrNull(2),
                row.textOrNull(3),
                row.textOrNull(4),
                row.textOrNull(5),
                row.text(6),
                row.textOrNull(7),
                blockers == null || blockers.isEmpty()
                        ? List.of()
                        : Stream.of(blockers.split(",", -1)).map(Long::valueOf).distinct().toList(),
                row.textOrNull(9) == null ? null : row.number(9),
                row.textOrNull(10) == null ? null : row.number(10),
                statement(row.textOrNull(11)));
    }

    HeaviestQueries heaviest(QueryOrder order, int limit) throws SqlFailure {
        SqlRow extension = session.row(EXTENSION);
        String schema = extension.textOrNull(3);
        String database = extension.text(5);
        StatementsSetup setup =
                StatementsSetup.of(
                        new StatementsSetup.ExtensionState(
                                extension.isTrue(1),
                                extension.isTrue(2),
                                schema != null,
                                extension.text(4),
                                database));
        if (setup != null) {
            return new HeaviestQueries(member, List.of(), setup);
        }
        String query =
                """
                SELECT queryid, rolname, datname, calls, round(total_exec_time::numeric, 3),
                       round(mean_exec_time::numeric, 3), rows,
                       coalesce(round((total_exec_time / nullif(sum(total_exec_time) OVER (), 0))::numeric, 4), 0),
                       round(shared_blks_hit::numeric / nullif(shared_blks_hit + shared_blks_read, 0), 4),
                       left(query, 4000)
                FROM %s.pg_stat_statements
                LEFT JOIN pg_roles AS r ON r.oid = userid LEFT JOIN pg_database AS d ON d.oid = dbid
                ORDER BY %s DESC LIMIT %d\
                """
                        .formatted(schema, order.column, limit);
        try {
            return new HeaviestQueries(
                    member,
                    session.rows(query).stream().map(QueryReader::heavyQuery).toList(),
                    null);
        } catch (SqlFailure failure) {
            if (!failure.state().equals(UNDEFINED_COLUMN)) {
                throw failure;
            }
            return new HeaviestQueries(member, List.of(), StatementsSetup.outdated(database));
        }
    }

    private static HeaviestQueries.HeavyQuery heavyQuery(SqlRow row) {
        return new HeaviestQueries.HeavyQuery(
                row.textOrNull(1),
                row.textOrNull(2),
                row.textOrNull(3),
                row.number(4),
                Double.parseDouble(row.text(5)),
                Double.parseDouble(row.text(6)),
                row.number(7),
                Double.parseDouble(row.text(8)),
                row.textOrNull(9) == null ? null : Double.valueOf(row.text(9)),
                statement(row.textOrNull(10)));
    }

    private static String statement(@Nullable String text) {
        return text == null ? "" : PasswordMask.apply(text, MAX_QUERY_LENGTH);
    }
}
