package io.tamada.postgres.sql;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Reads a result in batches, so that it can have a row for each of a database's tables. The server
/// keeps the result, and the session can run other statements and transactions meanwhile.
public final class SqlCursor implements AutoCloseable {

    private static final int BATCH_ROWS = 200;
    private static final AtomicLong NUMBER = new AtomicLong();

    private final SqlSession session;
    private final String name = "tamada_cursor_" + NUMBER.incrementAndGet();

    public SqlCursor(SqlSession session, String query) throws SqlFailure {
        this.session = session;
        session.execute("DECLARE %s NO SCROLL CURSOR WITH HOLD FOR %s".formatted(name, query));
    }

    /// Returns the next rows, or an empty list at the end of the result.
    public List<SqlRow> fetch() throws SqlFailure {
        return session.rows("FETCH %d FROM %s".formatted(BATCH_ROWS, name));
    }

    @Override
    public void close() throws SqlFailure {
        session.execute("CLOSE " + name);
    }
}
