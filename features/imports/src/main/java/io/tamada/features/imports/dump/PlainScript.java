package io.tamada.features.imports.dump;

import io.tamada.features.imports.dump.ScriptReader.ScriptLine;
import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SourceExtension;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A dump in the plain format. What is left out of it is overwritten with spaces, so the script
/// needs no second copy, and errors name its original lines.
///
/// Nothing here has to recognize a harmful statement, because an ordinary role runs the script in
/// the restricted mode of `psql`.
public record PlainScript(Path file) {

    /// These statements name a role, a tablespace or a database, or have a setting that not every
    /// version knows.
    private static final Pattern UNWANTED =
            Pattern.compile(
                    "ALTER .* OWNER TO .*;|(RE)?SET SESSION AUTHORIZATION.*;|SET (default_tablespace|transaction_timeout) = .*;|\\\\(connect|encoding|restrict|unrestrict) .*",
                    Pattern.DOTALL);

    /// A setting applies to the later objects too, so it stays when its object is left out.
    private static final Pattern SETTING =
            Pattern.compile("SET .*;|SELECT pg_catalog.set_config\\(.*;");

    private static final String NAME = "(\"(?:[^\"]|\"\")+\"|[^\" ;]+)";
    private static final Pattern EXTENSION =
            Pattern.compile(
                    "CREATE EXTENSION IF NOT EXISTS %1$s WITH SCHEMA %1$s;".formatted(NAME));
    private static final Pattern OPTION =
            Pattern.compile("(\\w+) = (?:'((?:[^']++|'')*+)'|(\\w+))");
    private static final int MAX_NAMES = 100;
    private static final String LAST_COMMENT = "-- PostgreSQL database dump complete";

    /// Before the first object, `pg_dump` writes none of these statements.
    private static final Pattern ADDITION =
            Pattern.compile("(?i)(INSERT|COPY|DO|CREATE(?! OR REPLACE VIEW)) .*");

    /// What a script contains.
    ///
    /// @param problem why it cannot be imported; null if it can.
    /// @param locale null unless the script creates its database.
    /// @param leftOut the first objects that no import copies, apart from privileges.
    /// @param hasRowSecurity whether a table has row-level security.
    public record ScriptContents(
            @Nullable String problem,
            List<SourceExtension> extensions,
            @Nullable DatabaseLocale locale,
            List<String> leftOut,
            int tables,
            boolean hasRowSecurity) {}

    /// Reads the script, and writes a copy that has only the definitions.
    ///
    /// @param excluded the schemas that the operator leaves out, which must exist.
    public ScriptContents examine(Path definitions, List<String> excluded) throws IOException {
        List<SourceExtension> extensions = new ArrayList<>();
        List<String> leftOut = new ArrayList<>();
        DatabaseLocale locale = null;
        String problem = null;
        Set<String> schemas = new HashSet<>();
        boolean hasObjects = false;
        boolean isData = false;
        boolean hasRowSecurity = false;
        int beginnings = 0;
        int ends = 0;
        int tables = 0;
        try (var reader = new ScriptReader(file);
                FileChannel from = FileChannel.open(file);
                FileChannel to =
                        FileChannel.open(
                                definitions,
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.TRUNCATE_EXISTING)) {
            for (ScriptLine line = reader.next(); line != null; line = reader.next()) {
                String text = line.text();
                DumpEntry entry = text.startsWith("-- ") ? DumpEntry.ofHeader(text) : null;
                Matcher extension = EXTENSION.matcher(text);
                if (entry != null) {
                    hasObjects = true;
                    isData = entry.isData();
                    if (excluded.contains(entry.schema())
                            || (entry.type().equals("SCHEMA") && excluded.contains(entry.name()))) {
                        schemas.add(entry.type().equals("SCHEMA") ? entry.name() : entry.schema());
                    }
                    tables += entry.type().equals("TABLE") ? 1 : 0;
                    hasRowSecurity |= entry.type().equals("ROW SECURITY");
                    if (entry.type()
                                    .matches(
                                            "EVENT TRIGGER|PUBLICATION|SUBSCRIPTION|SECURITY LABEL|DATABASE PROPERTIES")
                            && leftOut.size() < MAX_NAMES) {
                        leftOut.add(entry.label());
                    }
                } else if (!hasObjects && ADDITION.matcher(text).matches()) {
                    problem =
                            "line %d has a statement before the first object, which pg_dump does not write"
                                    .formatted(line.lastNumber());
                } else if (extension.matches() && extensions.size() < MAX_NAMES) {
                    extensions.add(
                            new SourceExtension(
                                    unquoted(extension.group(1)), unquoted(extension.group(2))));
                } else if (text.startsWith("CREATE DATABASE ")) {
                    locale = localeOf(text);
                } else if (text.startsWith("\\") && !UNWANTED.matcher(text).matches()) {
                    problem =
                            "line %d has a meta-command of psql, which pg_dump does not write"
                                    .formatted(line.lastNumber());
                } else if (text.equals("-- PostgreSQL database cluster dump")) {
                    problem = "the file is the output of pg_dumpall, which has a whole cluster";
                }
                beginnings += text.equals("-- PostgreSQL database dump") ? 1 : 0;
                ends += text.equals(LAST_COMMENT) ? 1 : 0;
                for (long at = line.start(); !isData && at < line.end(); ) {
                    at += from.transferTo(at, line.end() - at, to);
                }
            }
        }
        if (beginnings == 0) {
            problem = "the file is not the output of pg_dump";
        } else if (problem == null && ends != beginnings) {
            problem =
                    "the file is truncated, because it lacks the last comment that pg_dump writes";
        }
        if (problem == null && !schemas.containsAll(excluded)) {
            problem = "--exclude-schema names a schema that the dump does not have";
        }
        return new ScriptContents(problem, extensions, locale, leftOut, tables, hasRowSecurity);
    }

    private static String unquoted(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }

    private static @Nullable DatabaseLocale localeOf(String statement) {
        Map<String, String> options = new HashMap<>();
        OPTION.matcher(statement)
                .results()
                .forEach(
                        it ->
                                options.put(
                                        it.group(1),
                                        it.group(2) == null
                                                ? it.group(3)
                                                : it.group(2).replace("''", "'")));
        String both = options.getOrDefault("LOCALE", "C");
        return options.containsKey("ENCODING")
                ? new DatabaseLocale(
                        options.getOrDefault("ENCODING", ""),
                        options.getOrDefault("LC_COLLATE", both),
                        options.getOrDefault("LC_CTYPE", both),
                        switch (options.getOrDefault("LOCALE_PROVIDER", "")) {
                            case "icu" -> "i";
                            case "builtin" -> "b";
                            default -> "c";
                        },
                        options.getOrDefault(
                                "ICU_LOCALE", options.getOrDefault("BUILTIN_LOCALE", "")),
                        options.getOrDefault("ICU_RULES", ""))
                : null;
    }

    /// Removes what the import leaves out. This can be repeated.
    void reduceTo(ImportPlan plan) throws IOException {
        // The statements before the first object drop objects, or set options.
        boolean isOmitted = true;
        try (var reader = new ScriptReader(file);
                FileChannel channel =
                        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            for (ScriptLine line = reader.next(); line != null; line = reader.next()) {
                String text = line.text();
                DumpEntry entry = text.startsWith("-- ") ? DumpEntry.ofHeader(text) : null;
                if (entry != null) {
                    isOmitted = entry.isOmittedBy(plan);
                } else if (text.equals(LAST_COMMENT)) {
                    isOmitted = false;
                } else if (UNWANTED.matcher(text).matches()
                        || (isOmitted && !SETTING.matcher(text).matches())) {
                    blank(channel, line);
                }
            }
        }
    }

    private static void blank(FileChannel channel, ScriptLine line) throws IOException {
        var bytes = ByteBuffer.allocate((int) Math.min(64 << 10, line.end() - line.start()));
        for (long at = line.start(); at < line.end(); at += bytes.limit()) {
            bytes.clear().limit((int) Math.min(bytes.capacity(), line.end() - at));
            int count = channel.read(bytes, at);
            for (int i = 0; i < count; i++) {
                bytes.put(i, bytes.get(i) == '\n' ? (byte) '\n' : (byte) ' ');
            }
            for (bytes.flip(); bytes.hasRemaining(); ) {
                var _ = channel.write(bytes, at + bytes.position());
            }
        }
    }

    /// Returns the first error of each object.
    ///
    /// @param errors by the numbers of their lines.
    Map<DumpEntry, String> objectsOf(NavigableMap<Long, String> errors) throws IOException {
        Map<DumpEntry, String> objects = new LinkedHashMap<>();
        NavigableMap<Long, String> remaining = new TreeMap<>(errors);
        DumpEntry current = new DumpEntry("SETTINGS OF THE", "-", "dump");
        try (var reader = new ScriptReader(file)) {
            for (ScriptLine line = reader.next();
                    line != null && !remaining.isEmpty();
                    line = reader.next()) {
                current = Objects.requireNonNullElse(DumpEntry.ofHeader(line.text()), current);
                while (!remaining.isEmpty() && remaining.firstKey() <= line.lastNumber()) {
                    objects.putIfAbsent(
                            current, Objects.requireNonNull(remaining.pollFirstEntry()).getValue());
                }
            }
        }
        for (String error : remaining.values()) {
            objects.putIfAbsent(current, error);
        }
        return objects;
    }
}
