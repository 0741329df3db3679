/// Runs two PgBouncer instances on each node. One routes to the leader and the other to a standby.
/// Each makes its clients wait while its server is unavailable and before a planned stop.
@NullMarked
package io.tamada.features.pooler;

import org.jspecify.annotations.NullMarked;
