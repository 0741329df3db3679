package io.tamada.features.imports.dump;

import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.logical.CopyScope;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One object in a dump.
///
/// @param schema `-` for an object that has none.
public record DumpEntry(String type, String schema, String name) {

    private static final Pattern HEADER =
            Pattern.compile(
                    "-- (?:Data for |Statistics for )?Name: (.*); Type: ([A-Z ]+); Schema: (.*?); Owner:.*",
                    Pattern.DOTALL);

    /// A line of `pg_restore --list` ends with the owner, which may be empty.
    private static final Pattern LISTED =
            Pattern.compile(
                    "\\d+; \\d+ \\d+ (MATERIALIZED VIEW DATA|PUBLICATION TABLES IN SCHEMA|FOREIGN DATA WRAPPER|TEXT SEARCH [A-Z]+|SEQUENCE OWNED BY|SEQUENCE SET|MATERIALIZED VIEW"
                            + "|(?:TABLE|STATISTICS) DATA|(?:TABLE|INDEX) ATTACH|(?:PUBLICATION|SUBSCRIPTION|FOREIGN) TABLE|(?:FK|CHECK) CONSTRAINT|OPERATOR (?:CLASS|FAMILY)"
                            + "|DEFAULT ACL|SECURITY LABEL|EVENT TRIGGER|ROW SECURITY|USER MAPPING|ACCESS METHOD|PROCEDURAL LANGUAGE|SHELL TYPE|BLOB METADATA|LARGE OBJECTS?"
                            + "|DATABASE PROPERTIES|[A-Za-z_]+) (\\S+) (.*) \\S*",
                    Pattern.DOTALL);

    /// These objects belong to the cluster, need a superuser, or would act on other servers.
    private static final Pattern NEVER_COPIED =
            Pattern.compile(
                    "(DEFAULT )?ACL|PUBLICATION.*|SUBSCRIPTION.*|SECURITY LABEL|EVENT TRIGGER|EXTENSION|DATABASE.*|STATISTICS DATA");

    /// What `pg_dump` writes before the first object. It drops objects, or sets options.
    static final DumpEntry PREAMBLE = new DumpEntry("SETTINGS OF THE", "-", "dump");

    private static final String LINE = "STATEMENT IN LINE";

    /// Stands for a statement that has no comment of `pg_dump`.
    static DumpEntry ofLine(long number) {
        return new DumpEntry(LINE, "-", Long.toString(number));
    }

    boolean isLine() {
        return type.equals(LINE);
    }

    /// Parses the comment that precedes an object in a script. Returns null for any other line.
    static @Nullable DumpEntry ofHeader(String line) {
        return line.startsWith("-- ") ? of(HEADER.matcher(line), 2, 3, 1) : null;
    }

    /// @param schemas the names of the schemas that contain a space, because a listing does not
    ///     show where a name ends.
    static @Nullable DumpEntry ofListing(String line, List<String> schemas) {
        DumpEntry entry = of(LISTED.matcher(line), 1, 2, 3);
        if (entry == null) {
            return null;
        }
        String rest = entry.schema + " " + entry.name;
        return schemas.stream()
                .filter(it -> rest.startsWith(it + " "))
                .max(Comparator.comparingInt(String::length))
                .map(it -> new DumpEntry(entry.type, it, rest.substring(it.length() + 1)))
                .orElse(entry);
    }

    private static @Nullable DumpEntry of(Matcher found, int type, int schema, int name) {
        return found.matches()
                ? new DumpEntry(found.group(type), found.group(schema), found.group(name))
                : null;
    }

    public boolean isData() {
        return type.matches("TABLE DATA|SEQUENCE SET|MATERIALIZED VIEW DATA|BLOB.*|LARGE OBJECTS?");
    }

    /// Returns the name for `--accept`, without the database.
    public String label() {
        if (type.matches("BLOB.*|LARGE OBJECTS?")) {
            return "large objects";
        }
        String kind = type.equals("TABLE DATA") ? "rows of table" : type.toLowerCase(Locale.ROOT);
        return kind + " " + (schema.equals("-") ? "" : schema + ".") + name;
    }

    /// Whether the import does not restore this object.
    boolean isOmittedBy(ImportPlan plan) {
        Predicate<String> isOmittedSchema =
                text ->
                        text.startsWith(CopyScope.IMPORT_PREFIX)
                                || plan.omittedSchemas().contains(text);
        return equals(PREAMBLE)
                || NEVER_COPIED.matcher(type).matches()
                || isOmittedSchema.test(schema)
                || switch (type) {
                    case "SCHEMA" -> isOmittedSchema.test(name) || plan.providesSchema(name);
                    case "COMMENT" ->
                            name.matches(
                                            "(?s)(EXTENSION|DATABASE|PUBLICATION|SUBSCRIPTION|EVENT TRIGGER) .*")
                                    || (name.startsWith("SCHEMA ")
                                            && isOmittedSchema.test(
                                                    name.substring("SCHEMA ".length())
                                                            .replace("\"", "")));
                    case "TRIGGER" -> name.contains(" " + CopyScope.IMPORT_PREFIX);
                    // The comparison with a source refreshes the views.
                    case "MATERIALIZED VIEW DATA" -> plan.method() != ImportMethod.FILE;
                    default -> false;
                }
                || (plan.method() == ImportMethod.FILE && plan.accepts(label()));
    }
}
