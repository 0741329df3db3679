package io.tamada.features.api;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implemented by a [Feature] that pauses clients before a switchover or a restart stops the local
/// server. The HA loop calls for the pause only while `tamada.pooling` asks for one.
public interface PlannedStopHook {

    /// One attempt to pause the clients.
    ///
    /// @param occasion identifies the attempt. It is the time at which the attempt was due.
    /// @param abortTransactions whether the stop proceeds even if transactions do not end.
    /// @param snapshot the latest snapshot, which has a view of the cluster.
    /// @param answer receives null if the stop may proceed, or the reason why it is refused.
    record PlannedStop(
            Monotonic occasion,
            boolean abortTransactions,
            Snapshot snapshot,
            Consumer<@Nullable String> answer) {}

    /// Runs on a thread of its own, and may continue after it has answered. The stop proceeds if
    /// this method ends without an answer. It also proceeds if there is no answer by the deadline,
    /// and then the thread is interrupted.
    void beforeStop(PlannedStop stop) throws Exception;

    /// Describes what clients have noticed of a planned stop of this member's server. The text is
    /// appended to the response to the operator, so each line begins with a line break. It is empty
    /// if no pause was requested within this time.
    String describeStop(Member stopped, Duration timeout) throws Exception;
}
