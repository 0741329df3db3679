package io.tamada.core.text;

/// Quotes text for the languages that Tamada writes, so that it stays one value there.
public final class Quoting {

    private Quoting() {}

    /// Quotes a name for SQL, `pg_hba.conf`, a list parameter of PostgreSQL or PgBouncer's console.
    public static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /// Quotes text where a backslash has no meaning: in YAML, in a connection string of PgBouncer,
    /// and in SQL with `standard_conforming_strings` on.
    public static String standardString(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Quotes text for SQL, whatever the value of `standard_conforming_strings` is.
    public static String escapeString(String text) {
        return "E" + standardString(text.replace("\\", "\\\\"));
    }

    /// Quotes a value for `postgresql.conf`, where it must not continue on another line.
    public static String parameterValue(String value) {
        return standardString(
                value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r"));
    }

    /// Quotes one word for a POSIX shell.
    public static String shellWord(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /// Replaces control characters, because names come from users and must not control a terminal.
    public static String printable(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }
}
