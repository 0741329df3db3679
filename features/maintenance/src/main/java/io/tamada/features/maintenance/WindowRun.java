package io.tamada.features.maintenance;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What has happened in the latest maintenance window in which a restart was needed.
///
/// @param window the start of that window.
/// @param state `waiting`, `running`, `succeeded`, `failed` or `skipped`.
/// @param operation the ID of the rolling restart, once it has been started.
/// @param message why the restart waits or was skipped, or its result.
record WindowRun(Instant window, String state, @Nullable String operation, String message) {

    static final String WAITING = "waiting";
    static final String RUNNING = "running";
    static final String SUCCEEDED = "succeeded";
    static final String FAILED = "failed";
    static final String SKIPPED = "skipped";
}
