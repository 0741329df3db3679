/// Fault injection tests on clusters of real processes. A table lists each fault and its permitted
/// effects, and each row is run repeatedly. A writer is pinned to every node, and a checker
/// evaluates the acknowledged writes.
@NullMarked
package io.tamada.chaos.faults;

import org.jspecify.annotations.NullMarked;
