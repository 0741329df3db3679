package io.tamada.features.logical;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the object at which `psql` has stopped restoring a plain-text dump. The statement itself
/// is not quoted, because it can contain a password.
public final class DumpFailure {

    private static final Pattern ERROR = Pattern.compile("psql:.*?:(\\d+): ERROR: +(.*)");
    private static final Pattern DATABASE =
            Pattern.compile("-- (?:Database \"(.*)\" dump|Name: (.*); Type: DATABASE;.*)");
    private static final Pattern OBJECT =
            Pattern.compile("-- Name: (.*); Type: ([A-Z ]+); Schema: (.*?); Owner:.*");

    private DumpFailure() {}

    /// Returns the object and the error, or null if `psql` has reported no error of a statement.
    public static @Nullable String describe(Path dump, List<String> psqlOutput) throws IOException {
        for (String line : psqlOutput) {
            Matcher error = ERROR.matcher(line);
            if (error.matches()) {
                return objectAt(dump, Long.parseLong(error.group(1))) + ": " + error.group(2);
            }
        }
        return null;
    }

    private static String objectAt(Path dump, long lineNumber) throws IOException {
        String database = "";
        String object = "a role";
        // Each database is dumped in its own encoding, and this reader replaces what is not UTF-8.
        try (var reader =
                new BufferedReader(
                        new InputStreamReader(
                                Files.newInputStream(dump), StandardCharsets.UTF_8))) {
            for (String line : (Iterable<String>) reader.lines().limit(lineNumber)::iterator) {
                Matcher header = DATABASE.matcher(line);
                Matcher entry = OBJECT.matcher(line);
                if (header.matches()) {
                    database = "the database " + header.group(header.group(1) == null ? 2 : 1);
                    object = "";
                } else if (entry.matches()) {
                    String schema = entry.group(3).equals("-") ? "" : entry.group(3) + ".";
                    object =
                            "the %s %s%s"
                                    .formatted(
                                            entry.group(2).toLowerCase(Locale.ROOT),
                                            schema,
                                            entry.group(1));
                }
            }
        }
        return object.isEmpty() || database.isEmpty()
                ? object + database
                : object + " in " + database;
    }
}
