package io.tamada.rest.control;

import io.tamada.core.member.Member;
import java.time.Duration;

/// Describes what clients have noticed of a switchover or a restart.
@FunctionalInterface
public interface PlannedStopReport {

    /// Waits until the clients of the stopped member have resumed, and returns lines to append to
    /// the response. The result is empty if no clients were paused within this time.
    String describe(Member stopped, Duration timeout);
}
