/// Failsafe mode (Patroni's `failsafe_mode`), in which the leader keeps running while the DCS is
/// unreachable, provided that every other member acknowledges it.
@NullMarked
package io.tamada.core.failsafe;

import org.jspecify.annotations.NullMarked;
