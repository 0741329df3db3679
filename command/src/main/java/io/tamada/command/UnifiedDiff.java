package io.tamada.command;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.List;

/// Compares two texts in the unified diff format, with three lines of context.
public final class UnifiedDiff {

    private static final int AROUND = 3;

    private UnifiedDiff() {}

    /// Returns the lines of the diff, headers first, or no lines if the texts are equal.
    public static List<String> of(String before, String after) {
        List<String> lines = lines(before);
        return UnifiedDiffUtils.generateUnifiedDiff(
                        "", "", lines, DiffUtils.diff(lines, lines(after)), AROUND)
                .stream()
                // As in patronictl, a hunk length of one is omitted.
                .map(line -> line.startsWith("@@") ? line.replace(",1 ", " ") : line)
                .toList();
    }

    private static List<String> lines(String text) {
        return List.of(text.stripTrailing().split("\n", -1));
    }
}
