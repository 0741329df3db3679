/// Checks whether a requested switchover or failover is possible, and which members can take over.
@NullMarked
package io.tamada.core.switchover;

import org.jspecify.annotations.NullMarked;
