package io.tamada.features.imports.check;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.postgres.sql.SqlRow;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Collects the findings of one check.
record CheckFindings(Diagnosis diagnosis, String database, AcceptedDifferences accepted) {

    private static final int MAX_NAMES = 20;

    /// Selects at most this many objects, for each of which the remedy has a statement.
    static final String LIMIT = " LIMIT 200";

    boolean accepts(String object) {
        return accepted.has(object + " in " + database);
    }

    /// Returns the option that accepts the loss of an object.
    String option(String object) {
        return "--accept " + ShellWord.of(object + " in " + database);
    }

    boolean hasFailure() {
        return diagnosis.count(Diagnosis.Grade.FAIL) > 0;
    }

    static String names(Collection<String> names) {
        return names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and others" : "");
    }

    /// Fails if there is an object.
    ///
    /// @param remedy has `%s` in the place of the statements.
    /// @param objects rows with the name of an object, and the statement that solves its problem.
    void failFor(List<SqlRow> objects, String about, String problem, String remedy) {
        if (!objects.isEmpty()) {
            diagnosis.fail(
                    about,
                    problem + ": " + names(objects.stream().map(row -> row.text(1)).toList()),
                    remedy.replace(
                            "%s",
                            objects.stream()
                                    .map(row -> row.text(2))
                                    .distinct()
                                    .collect(Collectors.joining(" "))));
        }
    }

    void warnFor(List<String> objects, String about, String problem, String remedy) {
        if (!objects.isEmpty()) {
            diagnosis.warn(about, problem + ": " + names(objects), remedy);
        }
    }
}
