package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A database and its copy, with one session in each. The sessions are opened when they are first
/// needed, and convert values to the same text.

public final class DatabasePair implements AutoCloseable {

    /// Copying a schema, or reading a table, can take hours.
    public static final Duration LONG_TIMEOUT = Duration.ofDays(7);

    /// A table with row-level security raises an error instead of hiding rows.
    private static final String OUTPUT_SETTINGS =
            "SET timezone = 'UTC'; SET intervalstyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C'; SET quote_all_identifiers = off; SET xmloption = content; SET row_security = off";

    /// Earlier versions print the last digits of a floating-point number differently.
    private static final int FIRST_WITH_SHORTEST_FLOATS = 12;

    private static final String ROUNDED_FLOATS = "SET extra_float_digits = 0";

    private final CopyServer sourceServer;
    private final CopyServer targetServer;
    private final String name;
    private final AcceptedDifferences accepted;
    private final Duration timeout;
    private final CopyScope scope;
    private @Nullable SqlSession source;
    private @Nullable SqlSession target;

    /// Returns a pair of a changeover.
    public DatabasePair(
            CopyServer source,
            CopyServer target,
            String name,
            AcceptedDifferences accepted,
            Duration timeout) {
        this(source, target, name, accepted, timeout, CopyScope.CHANGEOVER);
    }

    /// @param timeout applies to each response.
    public DatabasePair(
            CopyServer source,
            CopyServer target,
            String name,
            AcceptedDifferences accepted,
            Duration timeout,
            CopyScope scope) {
        this.scope = scope;
        this.sourceServer = source;
        this.targetServer = target;
        this.name = name;
        this.accepted = accepted;
        this.timeout = timeout;
    }

    public String name() {
        return name;
    }

    public CopyScope scope() {
        return scope;
    }

    public CopyProgress progress() {
        return scope.progress();
    }

    public AcceptedDifferences accepted() {
        return accepted;
    }

    /// Returns the name of a difference in this database.
    public String nameOf(String object) {
        return object + " in " + name;
    }

    public SqlSession source() throws IOException, SqlFailure {
        if (source == null) {
            source = openSource();
            source.execute(OUTPUT_SETTINGS);
        }
        return source;
    }

    public SqlSession target() throws IOException, SqlFailure {
        if (target == null) {
            target = openTarget();
            target.execute(OUTPUT_SETTINGS);
            if (scope.isForeign() && CopiedTables.major(source()) < FIRST_WITH_SHORTEST_FLOATS) {
                source().execute(ROUNDED_FLOATS);
                target.execute(ROUNDED_FLOATS);
            }
        }
        return target;
    }

    /// Opens another session, which the caller closes.
    SqlSession openSource() throws IOException, SqlFailure {
        return sourceServer.connect(name, timeout);
    }

    SqlSession openTarget() throws IOException, SqlFailure {
        return targetServer.connect(name, timeout);
    }

    CopyServer targetServer() {
        return targetServer;
    }

    @Override
    public void close() {
        discard(source);
        discard(target);
        source = null;
        target = null;
    }

    /// Closes a session whose connection may be broken.
    public static void discard(@Nullable SqlSession session) {
        try {
            if (session != null) {
                session.close();
            }
        } catch (SqlFailure _) {
            // The server ends the session when it notices that.
        }
    }
}
