package io.tamada.features.logical;

import java.io.IOException;
import java.nio.file.Path;

/// Lets a client program such as `pg_dump` reach a server.

public interface ToolAccess {

    /// Returns the connection string.
    ///
    /// @param work a private directory, in which a password file can be created.
    String toolConnection(String database, Path work) throws IOException;
}
