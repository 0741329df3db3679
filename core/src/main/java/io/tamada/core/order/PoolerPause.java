package io.tamada.core.order;

import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The result of one attempt to pause the poolers.
///
/// @param occasion identifies the attempt: when the switchover or the restart was begun, or when
///     the repetition was due.
/// @param at when the result was known.
/// @param refusal why a stop would cut transactions off; null when all clients wait.
public record PoolerPause(Monotonic occasion, Monotonic at, @Nullable String refusal) {}
