package io.tamada.chaos.faults;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// One of several shares of the repeats. The scenarios differ in their duration, so each scenario
/// is divided among the shares, which then take about the same time.
///
/// @param number from 1 to `count`.
record FaultShare(int number, int count) {

    private static final Pattern FORMAT = Pattern.compile("([1-9][0-9]{0,2})/([1-9][0-9]{0,2})");

    static FaultShare parse(String text) {
        Matcher share = FORMAT.matcher(text);
        if (!share.matches()
                || Integer.parseInt(share.group(1)) > Integer.parseInt(share.group(2))) {
            throw new IllegalArgumentException(
                    "tamada.faults.share: found %s, expected K/N with K from 1 to N"
                            .formatted(text));
        }
        return new FaultShare(Integer.parseInt(share.group(1)), Integer.parseInt(share.group(2)));
    }

    /// Returns the repeats of one scenario that belong to this share. They are consecutive, because
    /// consecutive repeats have different variants.
    ///
    /// @param scenario its index, which decides the shares that get the remainder.
    IntStream repeats(int scenario, int repeats) {
        return IntStream.range(0, repeats)
                .filter(n -> (n * count / repeats + scenario) % count == number - 1);
    }
}
