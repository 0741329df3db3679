/// Accesses the data directory, PostgreSQL's own files in it, and the records that the agent keeps
/// next to it. Nothing in this package needs a running server.
@NullMarked
package io.tamada.postgres.files;

import org.jspecify.annotations.NullMarked;
