/// Two PgBouncers beside the server: one points at the leader, the other at a standby. Each lets
/// its clients wait while its server is away, and before a planned stop.
@NullMarked
package io.tamada.features.pooler;

import org.jspecify.annotations.NullMarked;
