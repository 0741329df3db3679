package io.tamada.core.region;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What a member has found out about the other region since its own region may have been down.
public sealed interface RegionFacts {

    /// How long the other region is asked before it counts as unreachable.
    Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    /// The requests are sent by a feature. If that feature does not load or fails, it must not keep
    /// the cluster read-only forever.
    Duration FEATURE_TIMEOUT = Duration.ofMinutes(2);

    /// Nothing suggests that the other region has replaced this one.
    record Settled() implements RegionFacts {}

    /// No request has had a result yet.
    record NotAsked(Monotonic since) implements RegionFacts {}

    /// No request that was sent since this instant has got an answer.
    record Unreachable(Monotonic since) implements RegionFacts {}

    /// The other region has responded at this instant, without saying whether it was promoted.
    record Undecided(Monotonic at) implements RegionFacts {}

    /// The other region has proved a later promotion, which etcd has not stored yet.
    record Replaced() implements RegionFacts {}

    /// Returns why this member must not become a primary now, or null if it may.
    default @Nullable String whyNoPrimary(Monotonic now) {
        return switch (this) {
            case Settled() -> null;
            case NotAsked(Monotonic since) ->
                    now.isBefore(since.plus(FEATURE_TIMEOUT))
                            ? "no request has had a result yet"
                            : null;
            case Unreachable(Monotonic since) ->
                    now.isBefore(since.plus(ASK_TIMEOUT))
                            ? "that region is unreachable, and is asked for %d s"
                                    .formatted(ASK_TIMEOUT.toSeconds())
                            : null;
            case Undecided(Monotonic at) ->
                    now.isBefore(at.plus(FEATURE_TIMEOUT))
                            ? "that region responds without an answer; run tamada cluster region"
                            : null;
            case Replaced() -> "that region has been promoted";
        };
    }
}
