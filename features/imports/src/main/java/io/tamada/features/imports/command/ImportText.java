package io.tamada.features.imports.command;

import io.tamada.command.ReadableUnits;
import io.tamada.core.text.Quoting;
import io.tamada.features.imports.model.ImportAssessment;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Describes imports for people.
final class ImportText {

    private ImportText() {}

    /// Returns the state with its progress.
    static String line(ImportStatus status) {
        if (status.state() == ImportState.OPEN) {
            return "The database is open, and the import is cleaning up.";
        } else if (status.state() == ImportState.COMPARING
                && status.method() == ImportMethod.FILE) {
            return "Collecting statistics.";
        }
        List<String> parts = new ArrayList<>();
        ImportStatus.ImportProgress progress = status.progress();
        if (progress != null) {
            parts.add("%d of %d tables".formatted(progress.tables(), progress.totalTables()));
            parts.add(
                    ReadableUnits.bytes(progress.bytes())
                            + (progress.totalBytes() == 0
                                    ? ""
                                    : " of " + ReadableUnits.bytes(progress.totalBytes())));
            if (progress.remainingSeconds() != null) {
                parts.add(
                        "about %s left"
                                .formatted(
                                        ReadableUnits.duration(
                                                Duration.ofSeconds(progress.remainingSeconds()))));
            }
        }
        if (status.lagBytes() != null) {
            parts.add("lag " + ReadableUnits.bytes(status.lagBytes()));
        }
        String state = status.state().text();
        boolean hasMessage =
                Set.of(ImportState.PREPARING, ImportState.UNDOING).contains(status.state())
                        && !status.message().isEmpty();
        return Character.toUpperCase(state.charAt(0))
                + state.substring(1)
                + (parts.isEmpty() ? "." : ": " + String.join(", ", parts) + ".")
                + (hasMessage ? " " + status.message() : "");
    }

    static String details(ImportStatus status) {
        var text = new StringBuilder();
        BiConsumer<String, String> field =
                (label, value) ->
                        text.append("%-14s%s\n".formatted(label + ":", Quoting.printable(value)));
        field.accept("Database", status.database());
        field.accept("Source", status.source());
        field.accept("Method", status.method().label());
        field.accept("Operation", status.operation());
        field.accept("State", line(status));
        if (status.retainedWalBytes() != null) {
            field.accept("Retained WAL", ReadableUnits.bytes(status.retainedWalBytes()));
        }
        if (!line(status).endsWith(status.message())) {
            field.accept("Message", status.message());
        }
        status.problems().forEach(problem -> field.accept("Problem", problem));
        return text.toString();
    }

    /// The names in the findings come from another server, and must not control the terminal.
    static String findings(ImportAssessment assessment) {
        return assessment.findings().stream()
                .map(it -> it.line().strip().replaceAll("\\p{Cc}", "?") + "\n")
                .collect(Collectors.joining());
    }
}
