package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;

/// The source or the target of a logical copy.

public interface CopyServer {

    /// Opens a session whose search path is `pg_catalog`, and in which no ordinary trigger fires.
    ///
    /// @param timeout applies to each response.
    SqlSession connect(String database, Duration timeout) throws IOException, SqlFailure;
}
