package io.tamada.features.tuning;

import io.tamada.command.ReadableUnits;
import io.tamada.command.TextTable;
import io.tamada.features.tuning.TuningReport.TunedParameter;
import java.util.List;
import java.util.Set;

/// Formats the report of a member for people.
final class TuningText {

    private TuningText() {}

    static String of(TuningReport report) {
        var text =
                new StringBuilder(
                        "%s: %s of memory (%s), %d processors, %s of disk\n"
                                .formatted(
                                        report.member(),
                                        ReadableUnits.bytes(report.memoryMb() << 20),
                                        report.memorySource(),
                                        report.processors(),
                                        ReadableUnits.bytes(report.diskMb() << 20)));
        text.append(
                new TextTable(
                                "",
                                List.of("Parameter", "Present", "Recommended", "Reason"),
                                Set.of("Present", "Recommended"),
                                report.parameters().stream()
                                        .map(it ->
                                                List.of(
                                                        it.name(),
                                                        it.present(),
                                                        it.recommended(),
                                                        it.reason()))
                                        .toList())
                        .text());
        for (TunedParameter parameter : report.parameters()) {
            if (parameter.setBy() != null && parameter.pendingRestart()) {
                text.append(
                        "%s is not tuned, and the next restart applies your value from %s.\n"
                                .formatted(parameter.name(), parameter.setBy()));
            } else if (parameter.setBy() != null
                    && !parameter.present().equals(parameter.recommended())) {
                text.append(
                        "%s is not tuned until you remove your value from %s.\n"
                                .formatted(parameter.name(), parameter.setBy()));
            }
        }
        report.warnings().forEach(warning -> text.append(warning).append('\n'));
        return text.append('\n').toString();
    }
}
