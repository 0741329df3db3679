package io.tamada.postgres.config;

import io.tamada.core.text.Quoting;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the settings in a configuration file that comes from another machine. `postgres -C` cannot
/// do that, because it fails if a value or an included file is unavailable here.
public final class ParameterFiles {

    private static final int MAX_INCLUDE_DEPTH = 10;
    private static final Pattern SETTING =
            Pattern.compile(
                    "\\s*([A-Za-z_][\\w.]*+)\\s*=?\\s*(?:'((?:[^'\\\\]++|''|\\\\.)*+)'|([^\\s#']+)).*");

    /// Ends a line whose value suits only the machine on which it was written.
    static final String TUNED = " # tuned for this node";

    private ParameterFiles() {}

    /// Returns the values by their names in lower case, without the tuned ones. A missing file has
    /// no settings.
    public static SortedMap<String, String> read(Path file) throws IOException {
        return read(file, _ -> false);
    }

    /// @param isIgnored receives each name and value in the file itself, but not in included files.
    public static SortedMap<String, String> read(
            Path file, Predicate<Map.Entry<String, String>> isIgnored) throws IOException {
        SortedMap<String, String> values = new TreeMap<>();
        read(file, values, 0, isIgnored);
        return values;
    }

    private static void read(
            Path file,
            SortedMap<String, String> values,
            int depth,
            Predicate<Map.Entry<String, String>> isIgnored)
            throws IOException {
        if (depth > MAX_INCLUDE_DEPTH || !Files.isReadable(file)) {
            return;
        } else if (Files.isDirectory(file)) {
            try (Stream<Path> files = Files.list(file)) {
                for (Path one :
                        files.filter(it -> it.toString().endsWith(".conf")).sorted().toList()) {
                    read(one, values, depth + 1, _ -> false);
                }
            }
            return;
        }
        for (String line :
                Objects.requireNonNullElse(DurableFiles.readOrNull(file), "").lines().toList()) {
            Matcher setting = SETTING.matcher(line);
            if (setting.matches() && !line.endsWith(TUNED)) {
                String name = setting.group(1).toLowerCase(Locale.ROOT);
                String quoted = setting.group(2);
                String value =
                        quoted == null
                                ? setting.group(3)
                                : quoted.replaceAll("'(')|\\\\(.)", "$1$2");
                if (name.matches("include(_dir|_if_exists)?")) {
                    read(file.resolveSibling(value), values, depth + 1, _ -> false);
                } else if (!isIgnored.test(Map.entry(name, value))) {
                    values.put(name, value);
                }
            }
        }
    }

    /// Returns the line of a configuration file that sets a parameter.
    public static String line(String name, String value) {
        return name + " = " + Quoting.parameterValue(value);
    }
}
