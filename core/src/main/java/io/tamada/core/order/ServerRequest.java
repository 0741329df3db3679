package io.tamada.core.order;

import io.tamada.core.cluster.StopOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Something that somebody wants done to the server of this member.
public sealed interface ServerRequest {

    /// Stops the server and starts it as what it was.
    ///
    /// @param timeout how long a primary may take to start before another member is let lead;
    ///     null for `primary_start_timeout`.
    record Restart(@Nullable Duration timeout, StopOptions options) implements ServerRequest {

        public Restart(@Nullable Duration timeout) {
            this(timeout, StopOptions.DEFAULT);
        }
    }

    /// Replaces the data of a standby by a new copy.
    ///
    /// @param fromLeader whether the leader must be the source, whatever `clonefrom` says.
    record Reinitialize(boolean fromLeader) implements ServerRequest {}
}
