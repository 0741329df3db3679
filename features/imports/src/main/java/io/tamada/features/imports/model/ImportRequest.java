package io.tamada.features.imports.model;

import io.tamada.features.databases.shared.DatabaseNames;
import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.ProblemException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Asks for the check or the start of an import.
///
/// @param name the name of the new database.
/// @param source the server to copy from.
/// @param upload the ID under which a dump has been uploaded, instead of a source.
/// @param method `logical` or `dump`. The default is `logical` if the source allows it.
/// @param maxWal the limit for the WAL that the source retains for the import, such as `20GB`.
/// @param jobs the number of tables that are dumped and restored at the same time.
/// @param accept the differences that do not stop the import, by the names that the check gives
///     them.
/// @param excludeSchemas the schemas to leave out.
/// @param includeSchemas the schemas of the provider to import.
/// @param appRole the role as which the application logs in to the source. By default, the check
///     determines it.
/// @param readerRole the role of the source for which the read-only logins stand.
/// @param replicaIdentityFull whether large tables without a key get `REPLICA IDENTITY FULL` in the
///     source for the time of the import.
/// @param sourceDatabase the database to take out of the output of `pg_dumpall`.
public record ImportRequest(
        String name,
        @Nullable SourceLogin source,
        @Nullable String upload,
        @Nullable ImportMethod method,
        @Nullable String maxWal,
        @Nullable Integer jobs,
        @Nullable List<String> accept,
        @Nullable List<String> excludeSchemas,
        @Nullable List<String> includeSchemas,
        @Nullable String appRole,
        @Nullable String readerRole,
        @Nullable Boolean replicaIdentityFull,
        @Nullable String sourceDatabase) {

    static final int MAX_JOBS = 32;

    private static final int MAX_NAMES = 500;
    private static final int MAX_NAME_LENGTH = 300;

    /// A server keeps WAL in files of 16 MB.
    private static final long MIN_WAL_BYTES = 64L << 20;

    public List<String> accepted() {
        return checkedNames("accept", accept);
    }

    public List<String> excluded() {
        return checkedNames("exclude_schemas", excludeSchemas);
    }

    public List<String> included() {
        return checkedNames("include_schemas", includeSchemas);
    }

    private static void checkName(String field, @Nullable String name) {
        if (name != null
                && (name.isEmpty() || name.length() > MAX_NAME_LENGTH || name.contains("\0"))) {
            throw ProblemException.invalidRequest(
                    "%s: expected a name with 1 to %d characters"
                            .formatted(field, MAX_NAME_LENGTH));
        }
    }

    public static List<String> checkedNames(String field, @Nullable List<String> names) {
        if (names != null
                && (names.size() > MAX_NAMES
                        || names.stream()
                                .anyMatch(it ->
                                        it == null
                                                || it.isBlank()
                                                || it.length() > MAX_NAME_LENGTH
                                                || it.contains("\0")))) {
            throw ProblemException.invalidRequest(
                    "%s: expected at most %d names, each with 1 to %d characters"
                            .formatted(field, MAX_NAMES, MAX_NAME_LENGTH));
        }
        return names == null ? List.of() : names;
    }

    /// Returns null if the request sets no limit.
    public @Nullable Long maxWalBytes() {
        Long bytes =
                maxWal == null
                        ? null
                        : SettingType.SIZE.parse(
                                maxWal.toUpperCase(Locale.ROOT).replace("KB", "kB"));
        if (maxWal != null && (bytes == null || bytes < MIN_WAL_BYTES)) {
            throw ProblemException.invalidRequest(
                    "max_wal: found '%.40s', expected a size of at least 64MB, such as 20GB"
                            .formatted(maxWal));
        }
        return bytes;
    }

    /// Returns this request.
    ///
    /// @throws ProblemException if it is invalid.
    public ImportRequest checked() {
        var _ = DatabaseNames.checked(name);
        var _ = accepted();
        var _ = excluded();
        var _ = maxWalBytes();
        checkName("app_role", appRole);
        checkName("reader_role", readerRole);
        checkName("source_database", sourceDatabase);
        if (!Collections.disjoint(included(), excluded())) {
            throw ProblemException.invalidRequest(
                    "include_schemas: found a schema that is also excluded, expected it in only one of the two lists");
        } else if (source != null && sourceDatabase != null) {
            throw ProblemException.invalidRequest(
                    "source_database: found a server as the source, expected the output of pg_dumpall; the URL names the database of a server");
        } else if ((source == null) == (upload == null)) {
            throw ProblemException.invalidRequest("source: expected either a source or an upload");
        } else if (method != null && (method == ImportMethod.FILE) != (upload != null)) {
            throw ProblemException.invalidRequest(
                    "method: found %s, expected %s"
                            .formatted(
                                    method.label(),
                                    upload == null
                                            ? "logical or dump for a server"
                                            : "no method for a dump file"));
        } else if (jobs != null && (jobs < 1 || jobs > MAX_JOBS)) {
            throw ProblemException.invalidRequest(
                    "jobs: found %d, expected 1 to %d".formatted(jobs, MAX_JOBS));
        } else if (source != null) {
            var _ = source.address();
        } else if (upload != null) {
            var _ = ImportPlan.nameOf(upload);
        }
        return this;
    }
}
