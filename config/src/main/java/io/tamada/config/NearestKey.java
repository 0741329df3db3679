package io.tamada.config;

import io.tamada.core.text.Spelling;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Finds the key that a mistyped one was meant to be: the known key at the smallest edit distance,
/// unless even that is further away than a third of its letters.
final class NearestKey {

    private NearestKey() {}

    static @Nullable String to(String unknown, Collection<String> known) {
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

    /// Whether one is the other with a slip of the hand, also where the words are short.
    static boolean isAlike(String a, String b) {
        return Spelling.distance(Spelling.letters(a), Spelling.letters(b))
                <= (b.length() > 4 ? 2 : 0);
    }
}
