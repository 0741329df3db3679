package io.tamada.chaos.cluster.comparison;

import java.util.regex.Pattern;

/// An intentional difference, which is listed in docs/reference/patroni-differences.md.
///
/// @param row the bold title of its paragraph on that page, without the final period.
/// @param against the versions of Patroni that show the difference.
/// @param with the command-line tool that is used with the Tamada cluster.
/// @param steps a pattern of the names of steps.
/// @param difference a pattern of a whole line of [Seen#differences(Seen)].
record Expected(String row, Against against, With with, Pattern steps, Pattern difference) {

    enum Against {
        ANY,
        BELOW_4,
        FROM_4;

        boolean covers(int major) {
            return switch (this) {
                case ANY -> true;
                case BELOW_4 -> major < 4;
                case FROM_4 -> major >= 4;
            };
        }
    }

    enum With {
        ANY,
        PATRONICTL,
        TAMADA
    }

    boolean concerns(String operator, String step) {
        return (with == With.ANY || with.name().equalsIgnoreCase(operator))
                && steps.matcher(step).matches();
    }

    boolean explains(String operator, String step, String line) {
        return concerns(operator, step) && difference.matcher(line).matches();
    }

    @Override
    public String toString() {
        return "%s (%s, %s): %s | %s".formatted(row, against, with, steps, difference);
    }
}
