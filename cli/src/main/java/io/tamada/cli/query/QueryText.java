package io.tamada.cli.query;

import io.tamada.command.OutputFormat;
import io.tamada.postgres.MemberQuery.QueryResult.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Formats the result of a query.
final class QueryText {

    private QueryText() {}

    static String of(Rows answer, OutputFormat format, String delimiter) {
        if (format == OutputFormat.TSV) {
            StringBuilder text =
                    new StringBuilder(String.join(delimiter, answer.columns())).append('\n');
            for (List<Object> row : words(answer)) {
                text.append(String.join(delimiter, row.stream().map(Object::toString).toList()))
                        .append('\n');
            }
            return text.toString();
        }
        return format.isForPeople()
                ? format.write("", answer.columns(), Set.of(), words(answer), true)
                : format.write("", answer.columns(), Set.of(), answer.rows(), true);
    }

    /// Writes null and Boolean values as Python does, because scripts for patronictl expect that.
    private static List<List<Object>> words(Rows answer) {
        List<List<Object>> all = new ArrayList<>();
        for (List<@Nullable Object> row : answer.rows()) {
            List<Object> words = new ArrayList<>();
            for (Object cell : row) {
                words.add(
                        switch (cell) {
                            case null -> "None";
                            case Boolean truth -> truth ? "True" : "False";
                            default -> cell.toString();
                        });
            }
            all.add(words);
        }
        return all;
    }
}
