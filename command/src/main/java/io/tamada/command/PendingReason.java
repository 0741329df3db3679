package io.tamada.command;

import io.tamada.core.member.PendingRestart;
import java.util.ArrayList;
import java.util.List;

/// Formats the parameter changes for which a restart is pending, one per line.
final class PendingReason {

    /// The maximum length of a line. Longer lines would make the table too wide.
    private static final int LONGEST = 50;

    private PendingReason() {}

    /// Returns an empty string if no reason is known.
    static String text(PendingRestart restart, boolean forPeople) {
        List<String> lines = new ArrayList<>();
        restart.changes()
                .forEach((name, change) -> {
                    String line =
                            "%s: %s->%s".formatted(name, change.oldValue(), change.newValue());
                    lines.add(
                            forPeople && line.length() > LONGEST
                                    ? name + ": [hidden - too long]"
                                    : line);
                });
        return String.join("\n", lines);
    }
}
