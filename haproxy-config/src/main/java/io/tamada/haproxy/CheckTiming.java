package io.tamada.haproxy;

import java.time.Duration;

/// The interval of the health checks, and how many results change a server's state.
///
/// With the values of [#forFailoverInASecond()], the worst case from "the old primary responds with
/// 503" to "the new one gets connections" is half a second until the next check, and a quarter of a
/// second until the check that confirms it. The new primary is noticed within a quarter of a second
/// of its promotion.
///
/// @param whileUp the interval for a server that is up and steady (`inter`).
/// @param whileChanging the interval for a server that is about to change state (`fastinter`).
/// @param whileDown the interval for a server that is down (`downinter`).
/// @param answer the timeout of one check; each check of a frozen agent takes this long.
/// @param successes consecutive successes that mark a server as up (`rise`).
/// @param failures consecutive failures that mark a server as down (`fall`).
public record CheckTiming(
        Duration whileUp,
        Duration whileChanging,
        Duration whileDown,
        Duration answer,
        int successes,
        int failures) {

    public CheckTiming {
        if (whileUp.toMillis() < 1
                || whileChanging.toMillis() < 1
                || whileDown.toMillis() < 1
                || answer.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "health check intervals must be at least one millisecond");
        }
        if (successes < 1 || failures < 1) {
            throw new IllegalArgumentException("rise and fall must be at least 1");
        }
    }

    public CheckTiming withAnswer(Duration timeout) {
        return new CheckTiming(whileUp, whileChanging, whileDown, timeout, successes, failures);
    }

    public static CheckTiming forFailoverInASecond() {
        return new CheckTiming(
                Duration.ofMillis(500),
                Duration.ofMillis(250),
                Duration.ofMillis(250),
                Duration.ofMillis(500),
                1,
                2);
    }
}
