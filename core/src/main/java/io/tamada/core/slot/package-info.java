/// Plans replication slots: the physical slots that members need, the permanent slots, and the
/// copies of logical slots on standbys.
@NullMarked
package io.tamada.core.slot;

import org.jspecify.annotations.NullMarked;
