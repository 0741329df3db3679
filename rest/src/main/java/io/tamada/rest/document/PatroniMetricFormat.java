package io.tamada.rest.document;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Restores Patroni's spelling of metrics where the Prometheus client changes it.
///
/// The client appends `_total` to every counter, which would rename `patroni_xlog_location` and
/// others. It also sorts the labels and writes `1.0` for `1`, which would break scripts that search
/// the text.
final class PatroniMetricFormat {

    private static final Pattern LINE =
            Pattern.compile(
                    "(?s)(?<comment># \\w+ )?(?<name>\\w+)(?:\\{(?<labels>.*)})? (?<rest>.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:\\\\.|[^\"\\\\])*+\"");
    private static final List<String> FIRST_LABELS = List.of("scope", "name", "slot");
    private static final String COUNTER_SUFFIX = "_total";

    private PatroniMetricFormat() {}

    /// @param names the released names of the metrics to convert. Other lines stay as they are.
    static String apply(String text, Set<String> names) {
        return Pattern.compile("\n")
                .splitAsStream(text)
                .map(line -> convert(line, names) + "\n")
                .collect(Collectors.joining());
    }

    private static String convert(String line, Set<String> names) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            return line;
        }
        String name = parts.group("name");
        if (!names.contains(name) && name.endsWith(COUNTER_SUFFIX)) {
            name = name.substring(0, name.length() - COUNTER_SUFFIX.length());
        }
        if (!names.contains(name)) {
            return line;
        }
        return parts.group("comment") != null
                ? parts.group("comment") + name + " " + parts.group("rest")
                : name
                        + "{"
                        + reorder(parts.group("labels"))
                        + "} "
                        + number(name, parts.group("rest"));
    }

    private static String reorder(String labels) {
        return LABEL.matcher(labels)
                .results()
                .sorted(Comparator.comparingInt(label -> rank(label.group(1))))
                .map(MatchResult::group)
                .collect(Collectors.joining(","));
    }

    private static int rank(String label) {
        int index = FIRST_LABELS.indexOf(label);
        return index < 0 ? FIRST_LABELS.size() : index;
    }

    private static String number(String name, String value) {
        if (value.equals("NaN")) {
            return value;
        }
        BigDecimal number = new BigDecimal(value).stripTrailingZeros();
        return name.equals("patroni_version")
                ? String.format(Locale.ROOT, "%06d", number.longValue())
                : number.toPlainString();
    }
}
