/// Determines whether an instance has diverged from the leader's timeline history and therefore
/// needs a rewind.
@NullMarked
package io.tamada.core.rewind;

import org.jspecify.annotations.NullMarked;
