package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;

/// Decides whether two texts define the same thing. Each version prints expressions in its own way,
/// and even one version may print an expression differently after it has read its own output. The
/// target therefore reads both texts, and its outputs are compared.

final class RestatedDefinition {

    /// These return the statement that replaces the object with the given OID.
    static final String RULE = "regexp_replace(pg_get_ruledef(%s), '^CREATE', 'CREATE OR REPLACE')";

    /// The search path that an import gives to a function is no part of its definition.
    static final String FUNCTION =
            "regexp_replace(pg_get_functiondef(%s), '(?n)^ SET search_path TO .*tamada_import_[0-9a-f]+.\\n', '')";

    private static final int MAX_ROUNDS = 3;

    private RestatedDefinition() {}

    /// Changes nothing.
    ///
    /// @param target a session that is in a transaction.
    /// @param aspect the name of the value, as [CatalogRule#aspects] describes it.
    /// @param oid that of the object in the target.
    static boolean isSame(
            SqlSession target, String aspect, String oid, String expected, String found)
            throws SqlFailure {
        if (!aspect.matches(".* (expression|statement)|ICU locale")) {
            return false;
        }
        target.execute("SAVEPOINT restatement");
        try {
            // The server would evaluate the checks for a constant of a domain.
            if (target.row("SELECT current_setting('is_superuser')::bool").isTrue(1)) {
                target.execute(RestoreGuard.DISABLE_DOMAIN_CHECKS);
            }
            if (aspect.equals("ICU locale")) {
                return found.equals(restatedLocale(target, expected));
            } else if (aspect.endsWith("expression")) {
                return restated(target, expected).equals(restated(target, found));
            }
            target.execute("SET LOCAL check_function_bodies = off;" + expected);
            String reader = aspect.startsWith("rule") ? RULE : FUNCTION;
            return found.equals(target.value("SELECT " + reader.formatted(oid)));
        } catch (SqlFailure _) {
            // The target rejects the text. If the connection is broken, the next statement fails.
            return false;
        } finally {
            target.execute("ROLLBACK TO restatement; RELEASE restatement");
        }
    }

    /// Since 16, the server converts a name such as `en_US` to a language tag.
    private static String restatedLocale(SqlSession target, String locale) throws SqlFailure {
        target.execute(
                "CREATE COLLATION pg_temp.restated (provider = icu, locale = %s)"
                        .formatted(SqlSession.literal(locale)));
        return target.row(
                        "SELECT coalesce(to_jsonb(c) ->> 'colllocale', to_jsonb(c) ->> 'colliculocale') FROM pg_collation AS c WHERE collname = 'restated' AND collnamespace = pg_my_temp_schema()")
                .text(1);
    }

    private static String restated(SqlSession target, String query) throws SqlFailure {
        String text = query;
        for (int round = 0; round < MAX_ROUNDS; round++) {
            target.execute(
                    "DROP VIEW IF EXISTS pg_temp.restated; CREATE TEMP VIEW restated AS " + text);
            String next = target.row("SELECT pg_get_viewdef('pg_temp.restated'::regclass)").text(1);
            if (next.equals(text)) {
                break;
            }
            text = next;
        }
        return text;
    }
}
