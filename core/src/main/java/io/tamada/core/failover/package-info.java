/// The rules of the leader race, which decide which member may become the leader when there is
/// none.
@NullMarked
package io.tamada.core.failover;

import org.jspecify.annotations.NullMarked;
