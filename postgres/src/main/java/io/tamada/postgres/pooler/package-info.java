/// The PostgreSQL support for a connection pooler: a role for password lookups, the server's client
/// authentication rules, and detection of when a server accepts clients.
@NullMarked
package io.tamada.postgres.pooler;

import org.jspecify.annotations.NullMarked;
