package io.tamada.rest.control;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks at a dynamic configuration before it is written.
@FunctionalInterface
public interface ConfigCheck {

    /// @return a sentence for each thing that the server, or this agent, could not work with.
    List<String> errors(String json);

    /// A sentence for each key that nobody knows and a change brings, which begins with the key's
    /// path and a colon.
    default List<String> newUnknownKeys(@Nullable String before, String after) {
        return List.of();
    }

    /// Returns a sentence for each value of a change that is accepted, but would not take effect.
    default List<String> newWarnings(String before, String after) {
        return List.of();
    }

    /// The mistakes that a change would add. Mistakes of before stand in nobody's way: a
    /// pause must be possible whatever a Patroni has let into the configuration.
    ///
    /// @param before the configuration that is in force; null when there is none.
    default List<String> newErrors(@Nullable String before, String after) {
        List<String> errors = new ArrayList<>(errors(after));
        if (before != null && !errors.isEmpty()) {
            errors.removeAll(errors(before));
        }
        return errors;
    }
}
