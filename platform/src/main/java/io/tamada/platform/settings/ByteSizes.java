package io.tamada.platform.settings;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses sizes with the units of PostgreSQL, such as `512MB`.
final class ByteSizes {

    private static final Pattern SIZE =
            Pattern.compile("\\s*(-?[0-9]+(?:\\.[0-9]+)?(?:[eE][-+]?[0-9]{1,2})?)\\s*(\\S*)\\s*");

    private static final Map<String, Long> UNITS =
            Map.of("", 1L, "B", 1L, "kB", 1L << 10, "MB", 1L << 20, "GB", 1L << 30, "TB", 1L << 40);

    private static final Pattern ANY_UNIT = Pattern.compile("(?i)([kmgt])i?b?\\s*$");

    private ByteSizes() {}

    /// Works like [#parse], and also reads `8G`, `8g`, `8Gi` and `8GiB` as `8GB`.
    static @Nullable Long parseAnySpelling(String text) {
        return parse(
                ANY_UNIT.matcher(text)
                        .replaceFirst(unit ->
                                unit.group(1).toUpperCase(Locale.ROOT).replace('K', 'k') + "B"));
    }

    /// Returns the number of bytes, or null if the text is not a number with an optional unit.
    static @Nullable Long parse(String text) {
        Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches() || matcher.group(1).length() > 18) {
            return null;
        }
        Long factor = UNITS.get(matcher.group(2));
        if (factor == null) {
            return null;
        }
        try {
            return new BigDecimal(matcher.group(1))
                    .multiply(BigDecimal.valueOf(factor))
                    .toBigInteger()
                    .longValueExact();
        } catch (ArithmeticException _) {
            return null;
        }
    }
}
