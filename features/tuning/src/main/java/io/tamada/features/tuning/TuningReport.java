package io.tamada.features.tuning;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The present and the recommended parameters of one member.
///
/// @param memorySource what determines the memory.
/// @param requestedAt the value of `tamada.tuning.requested_at` when the node was measured for the
///     running server; empty if it has not been.
record TuningReport(
        String member,
        long memoryMb,
        String memorySource,
        int processors,
        long diskMb,
        String requestedAt,
        List<TunedParameter> parameters,
        List<String> warnings) {

    static final String PATH = "/v1/tuning";

    /// One parameter of a member.
    ///
    /// @param setBy the place of the user's own value, which takes precedence.
    /// @param tuned whether the present value comes from the tuning.
    record TunedParameter(
            String name,
            String present,
            String recommended,
            String reason,
            @Nullable String setBy,
            boolean tuned,
            boolean pendingRestart) {

        /// Whether the parameter has the value that it should have with tuning on or off.
        boolean isAsWanted(boolean isOn) {
            return setBy != null || (isOn ? present.equals(recommended) : !tuned);
        }
    }
}
