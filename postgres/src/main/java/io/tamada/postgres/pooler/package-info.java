/// What a pooler needs of PostgreSQL: a role that looks passwords up, the server's rules for
/// clients, and word of when a server takes them.
@NullMarked
package io.tamada.postgres.pooler;

import org.jspecify.annotations.NullMarked;
