package io.tamada.config;

import io.tamada.core.text.Spelling;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Finds the known key with the smallest edit distance to a mistyped key. There is no match if the
/// distance exceeds both 2 and a third of the known key's length.
final class NearestKey {

    /// No known key is nearly this long, and the time for a comparison grows with the length.
    private static final int MAX_LENGTH = 200;

    private NearestKey() {}

    static @Nullable String to(String unknown, Collection<String> known) {
        if (unknown.length() > MAX_LENGTH) {
            return null;
        }
        String nearest = null;
        int smallest = Integer.MAX_VALUE;
        for (String candidate : known) {
            int distance = Spelling.distance(unknown, candidate);
            if (distance < smallest) {
                smallest = distance;
                nearest = candidate;
            }
        }
        return nearest != null && smallest <= Math.max(2, nearest.length() / 3) ? nearest : null;
    }

    /// Whether one name is a likely typo of the other. Short names must have the same letters.
    static boolean isAlike(String a, String b) {
        return Spelling.distance(Spelling.letters(a), Spelling.letters(b))
                <= (b.length() > 4 ? 2 : 0);
    }
}
