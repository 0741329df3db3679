package io.tamada.platform.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Translates the logger names of earlier releases, so that an existing `log.loggers` setting still
/// selects the same log lines after classes have been moved or renamed.
final class MovedLoggers {

    private static final String PREFIX = "io.tamada.";

    private MovedLoggers() {}

    /// Returns all loggers that a configured name stands for, beginning with the name itself.
    static List<String> namesOf(String configured) {
        List<String> names = new ArrayList<>(List.of(configured));
        for (String row : table()) {
            String[] columns = row.split(" +", 2);
            String current = PREFIX + columns[1];
            if (isWithin(PREFIX + columns[0], configured)
                    && names.stream().noneMatch(selected -> isWithin(current, selected))) {
                names.add(current);
            }
        }
        return names;
    }

    private static List<String> table() {
        try (InputStream in = MovedLoggers.class.getResourceAsStream("moved-loggers.txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static boolean isWithin(String name, String parent) {
        return name.equals(parent) || name.startsWith(parent + ".");
    }
}
