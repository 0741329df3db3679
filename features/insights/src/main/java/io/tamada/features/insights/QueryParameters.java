package io.tamada.features.insights;

import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.ProblemException;
import org.jspecify.annotations.Nullable;

/// Validates the query parameters of this feature's endpoints.
final class QueryParameters {

    private QueryParameters() {}

    /// Returns a number from 1 to `maximum`.
    static int count(String name, @Nullable String text, int defaultValue, int maximum) {
        if (text == null || text.isEmpty()) {
            return defaultValue;
        }
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
        if (number < 1 || number > maximum) {
            throw ProblemException.invalidRequest(
                    "%s: found '%.40s', expected a number from 1 to %d"
                            .formatted(name, text, maximum));
        }
        return number;
    }

    static <E extends Enum<E>> E choice(String name, @Nullable String text, E defaultValue) {
        if (text == null || text.isEmpty()) {
            return defaultValue;
        }
        SettingType.ChoiceType<E> type = SettingType.choice(defaultValue.getDeclaringClass());
        E value = type.parse(text);
        if (value == null) {
            throw ProblemException.invalidRequest(
                    "%s: found '%.40s', expected one of %s"
                            .formatted(name, text, String.join(", ", type.words().keySet())));
        }
        return value;
    }
}
