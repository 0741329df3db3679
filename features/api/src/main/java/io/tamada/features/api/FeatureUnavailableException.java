package io.tamada.features.api;

/// Thrown when a feature is needed that has not started yet, has failed to start, or was closed.
public final class FeatureUnavailableException extends RuntimeException {

    FeatureUnavailableException() {
        super("The feature is not running on this member. Run tamada doctor to see the reason.");
    }
}
