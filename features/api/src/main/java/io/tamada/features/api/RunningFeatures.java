package io.tamada.features.api;

import io.tamada.rest.api.ProblemException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the features of this agent. A REST controller declares this type as a parameter of its
/// constructor, and looks its feature up for each request, because the REST API starts before the
/// features and also runs when a feature has failed.
public interface RunningFeatures {

    /// Returns the started features that are instances of this type.
    <T> List<T> all(Class<T> type);

    /// Returns the feature that is an instance of this type; null unless it has been started.
    default <T> @Nullable T find(Class<T> type) {
        List<T> found = all(type);
        return found.isEmpty() ? null : found.getFirst();
    }

    /// Returns the feature that is an instance of this type.
    ///
    /// @throws ProblemException with status 503, unless the feature is running.
    default <T> T get(Class<T> type) {
        T feature = find(type);
        if (feature == null) {
            throw ProblemException.unavailable(
                    "The feature is not running on this member. If this is a witness, use a database node; otherwise, run tamada doctor to see the reason.");
        }
        return feature;
    }
}
