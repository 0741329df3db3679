package io.tamada.core.order;

import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// What came of pausing the poolers.
///
/// @param occasion when the switchover or the restart was begun.
/// @param refusal why a stop would cut transactions off; null when all clients wait.
public record PoolerPause(Monotonic occasion, @Nullable String refusal) {}
