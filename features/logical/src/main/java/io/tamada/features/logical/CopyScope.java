package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.stream.Collectors;

/// Says what a copy covers, and how far its source is trusted.
///
/// A changeover copies everything as a superuser. An import copies from a foreign server with an
/// ordinary login, and omits owners, privileges and the members of extensions. Its sessions in the
/// target belong to the new owner, because they execute text that the source has supplied.
///
/// @param name the name of the schema, the publication and the subscription that the copy creates.
/// @param replicates whether changes are replicated, so that marks arrive in the target.
/// @param omittedSchemas the schemas that an import leaves out.
/// @param extensions the extensions whose configuration tables an import copies.
/// @param searchPath the search path that the functions of a foreign source expect.
/// @param timeZone that of a foreign source.
public record CopyScope(
        String name,
        boolean isForeign,
        boolean replicates,
        List<String> omittedSchemas,
        List<String> extensions,
        String searchPath,
        String timeZone) {

    public static final CopyScope CHANGEOVER =
            new CopyScope("tamada_changeover", false, true, List.of(), List.of(), "", "");

    /// The beginning of the name of every import.
    public static final String IMPORT_PREFIX = "tamada_import_";

    /// Returns a condition on `pg_class` with the alias `c`.
    public String relations() {
        return !isForeign
                ? "true"
                : """
                c.relnamespace IN (SELECT oid FROM pg_namespace WHERE %s)
                  AND (c.oid IN (SELECT unnest(extconfig) FROM pg_extension WHERE extname::text = ANY (%s))
                    OR NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))\
                """
                        .formatted(schemas(), array(extensions));
    }

    /// Returns a condition on `pg_namespace` for the schemas that an import covers.
    public String schemas() {
        return "nspname !~ '^(pg_|information_schema$|%s)' AND nspname::text <> ALL (%s)"
                .formatted(IMPORT_PREFIX, array(omittedSchemas));
    }

    /// Returns an SQL array of text values.
    public static String array(List<String> values) {
        return values.stream()
                .map(SqlSession::literal)
                .collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }

    public CopyProgress progress() {
        return new CopyProgress(name);
    }
}
