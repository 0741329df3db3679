/// Makes this instance a copy of another one with a base backup, a user's script or `pg_rewind`.
@NullMarked
package io.tamada.postgres.copy;

import org.jspecify.annotations.NullMarked;
