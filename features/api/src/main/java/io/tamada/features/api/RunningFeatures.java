package io.tamada.features.api;

import org.jspecify.annotations.Nullable;

/// Finds the features of this agent. A REST controller declares this type as a parameter of its
/// constructor, and looks its feature up for each request, because the REST API starts before the
/// features and also runs when a feature has failed.
public interface RunningFeatures {

    /// Returns the feature that is an instance of this type; null unless it has been started.
    <T> @Nullable T find(Class<T> type);

    /// Returns the feature that is an instance of this type.
    ///
    /// @throws FeatureUnavailableException unless the feature has been started.
    default <T> T get(Class<T> type) {
        T feature = find(type);
        if (feature == null) {
            throw new FeatureUnavailableException();
        }
        return feature;
    }
}
