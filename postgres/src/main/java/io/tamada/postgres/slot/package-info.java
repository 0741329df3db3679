/// Creates, drops and advances replication slots, and copies logical slots to a standby.
@NullMarked
package io.tamada.postgres.slot;

import org.jspecify.annotations.NullMarked;
