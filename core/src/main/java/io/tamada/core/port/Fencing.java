package io.tamada.core.port;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.WriteDeadline;

/// The fencing layers outside this process. They receive the write deadline from the HA loop, and
/// enforce it if the agent does not. Calls come from the loop's thread.
public interface Fencing {

    /// Returns the last known state of the layers, without waiting.
    FencingStatus observe();

    /// Sends the deadline, and returns when every layer has confirmed it. Otherwise the result says
    /// which layer is missing, after a few hundred milliseconds or at once if that is already
    /// known. A layer that recovers receives the last deadline automatically.
    Armed arm(WriteDeadline.Term term);

    sealed interface Armed {
        /// Every configured layer has the deadline.
        record Confirmed() implements Armed {}

        /// An optional layer has not confirmed it.
        record Incomplete(String reason) implements Armed {}

        /// A required layer has not confirmed it.
        record Refused(String reason) implements Armed {}
    }

    /// Disarms the layers, because the server cannot accept writes or the operator controls it.
    ///
    /// @return whether each available layer has confirmed it; if not, the loop asks again.
    boolean disarm();

    /// Asked in every turn of the loop while they are to stand down: a device that cannot be
    /// stopped strikes when it hears nothing.
    default void stayDisarmed() {}

    /// Has no fencing layer.
    Fencing NONE =
            new Fencing() {
                @Override
                public FencingStatus observe() {
                    return FencingStatus.OFF;
                }

                @Override
                public Armed arm(WriteDeadline.Term term) {
                    return new Armed.Confirmed();
                }

                @Override
                public boolean disarm() {
                    return true;
                }
            };
}
