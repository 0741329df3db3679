package io.tamada.features.imports.model;

import static io.tamada.postgres.sql.SqlSession.literal;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;

/// The encoding and the locale of a database.
///
/// @param provider `c` for the C library, `i` for ICU, or `b` for the built-in provider.
/// @param providerLocale the locale of ICU or of the built-in provider; empty for the C library.
/// @param rules the additional collation rules of ICU; empty if there are none.
public record DatabaseLocale(
        String encoding,
        String collate,
        String ctype,
        String provider,
        String providerLocale,
        String rules) {

    private static final int FIRST_WITH_PROVIDERS = 15;

    /// Reads the locale of the session's database.
    public static DatabaseLocale of(SqlSession session) throws SqlFailure {
        SqlRow row =
                session.row(
                        """
                        SELECT getdatabaseencoding(), d ->> 'datcollate', d ->> 'datctype', coalesce(d ->> 'datlocprovider', 'c'),
                          coalesce(d ->> 'datlocale', d ->> 'daticulocale', ''), coalesce(d ->> 'daticurules', '')
                        FROM pg_database AS x, to_jsonb(x) AS d WHERE datname = current_database()
                        """);
        return new DatabaseLocale(
                row.text(1), row.text(2), row.text(3), row.text(4), row.text(5), row.text(6));
    }

    /// Returns the options of `CREATE DATABASE` for a server of this version.
    public String creationOptions(int major) {
        String options =
                "TEMPLATE template0 ENCODING %s LC_COLLATE %s LC_CTYPE %s"
                        .formatted(literal(encoding), literal(collate), literal(ctype));
        return options
                + switch (provider) {
                    case "i" ->
                            " LOCALE_PROVIDER icu ICU_LOCALE "
                                    + literal(providerLocale)
                                    + (rules.isEmpty() ? "" : " ICU_RULES " + literal(rules));
                    case "b" ->
                            " LOCALE_PROVIDER builtin BUILTIN_LOCALE " + literal(providerLocale);
                    default -> major < FIRST_WITH_PROVIDERS ? "" : " LOCALE_PROVIDER libc";
                };
    }

    public String describe() {
        return "the encoding %s and the locale %s"
                .formatted(
                        encoding,
                        providerLocale.isEmpty()
                                ? collate
                                : providerLocale
                                        + (provider.equals("i")
                                                ? " of ICU"
                                                : " of the built-in provider"));
    }
}
