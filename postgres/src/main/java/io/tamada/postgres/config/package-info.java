/// Generates the server's `postgresql.conf`, `pg_hba.conf` and `pg_ident.conf`, and checks whether
/// the server would start with them.
@NullMarked
package io.tamada.postgres.config;

import org.jspecify.annotations.NullMarked;
