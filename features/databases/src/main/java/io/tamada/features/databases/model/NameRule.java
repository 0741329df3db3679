package io.tamada.features.databases.model;

import io.tamada.rest.api.ProblemException;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The rules for the names that users choose. They admit only names that every driver, shell and
/// file format accepts unchanged.
public final class NameRule {

    public static final int MAX_LENGTH = 63;

    public static final String EXPECTED =
            "up to 63 ASCII letters, digits, underscores and hyphens, not beginning with a hyphen";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_-]{0,62}");
    private static final Pattern PREFIX = Pattern.compile("[A-Z][A-Z0-9_]{0,39}");

    /// The database `pgbouncer` could not be reached through a pooler.
    private static final Set<String> RESERVED_DATABASES =
            Set.of("postgres", "template0", "template1", "pgbouncer");

    private NameRule() {}

    public static boolean accepts(String name) {
        return NAME.matcher(name).matches();
    }

    public static boolean acceptsDatabase(String name) {
        return accepts(name) && !RESERVED_DATABASES.contains(name);
    }

    /// Returns the name.
    ///
    /// @throws ProblemException if the name breaks the rule.
    public static String check(String field, String name) {
        if (!accepts(name)) {
            throw wrong(field, name, EXPECTED);
        }
        return name;
    }

    public static String checkDatabase(String name) {
        if (!acceptsDatabase(check("database", name))) {
            throw wrong("database", name, "a name that PostgreSQL and PgBouncer do not reserve");
        }
        return name;
    }

    /// Returns the prefix of variable names. `analytics`, `ANALYTICS_` and `ANALYTICS_URL` all
    /// mean `ANALYTICS`.
    public static String prefix(String text) {
        String prefix =
                text.toUpperCase(Locale.ROOT).replace('-', '_').replaceFirst("_(URL)?$", "");
        if (!accepts(text) || !PREFIX.matcher(prefix).matches()) {
            throw wrong(
                    "prefix",
                    text,
                    "up to 40 ASCII letters, digits and underscores, beginning with a letter");
        }
        return prefix;
    }

    /// Returns a name for a new role that fits PostgreSQL's limit and is not in use.
    public static String freeRole(String stem, String suffix, Predicate<String> isTaken) {
        // PostgreSQL reserves the prefix pg_ for its own roles.
        String allowed = stem.startsWith("pg_") || stem.equals("pg") ? "db_" + stem : stem;
        for (int number = 1; ; number++) {
            String end = (number == 1 ? "" : "_" + number) + suffix;
            String name =
                    allowed.substring(0, Math.min(allowed.length(), MAX_LENGTH - end.length()))
                            + end;
            if (!isTaken.test(name)) {
                return name;
            }
        }
    }

    /// The text is not repeated if it could be a URL, which may contain a password.
    private static ProblemException wrong(String field, String found, String expected) {
        String shown =
                found.length() > MAX_LENGTH
                        ? found.length() + " characters"
                        : found.matches("[^\\p{Cntrl}@=]*") ? "'" + found + "'" : "other text";
        return ProblemException.invalidRequest(
                "%s: found %s, expected %s".formatted(field, shown, expected));
    }
}
