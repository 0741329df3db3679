/// Instants of a monotonic clock, and durations in the form in which users write them. Leases and
/// timeouts never depend on a wall clock. A wall-clock time that an operator schedules reaches a
/// decision only as the duration that remains.
@NullMarked
package io.tamada.core.time;

import org.jspecify.annotations.NullMarked;
