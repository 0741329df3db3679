package io.tamada.chaos.cluster.comparison;

import java.lang.module.ModuleDescriptor.Version;
import java.util.regex.Pattern;

/// An intentional difference, which is listed in docs/reference/patroni-differences.md.
///
/// @param row the bold title of its paragraph on that page, without the final period.
/// @param against the versions of Patroni that show the difference.
/// @param with the command-line tool that is used with the Tamada cluster.
/// @param steps a pattern of the names of steps.
/// @param difference a pattern of a whole line of [Seen#differences(Seen)].
/// @param required whether the difference must appear whenever such a step is run.
record Expected(
        String row,
        Against against,
        With with,
        Pattern steps,
        Pattern difference,
        boolean required) {

    enum Against {
        ANY("0", "999"),
        BELOW_4("0", "4"),
        BELOW_4_1("0", "4.1"),
        FROM_4("4", "999"),
        FROM_4_1_4("4.1.4", "999");

        private final String from;
        private final String below;

        Against(String from, String below) {
            this.from = from;
            this.below = below;
        }

        boolean covers(Version version) {
            return version.compareTo(Version.parse(from)) >= 0
                    && version.compareTo(Version.parse(below)) < 0;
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
