package io.tamada.command;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import java.util.List;

/// The difference of two texts in the unified format, with three lines around each change.
public final class UnifiedDiff {

    private static final int AROUND = 3;

    private UnifiedDiff() {}

    /// The lines, headings first; none when the texts are the same.
    public static List<String> of(String before, String after) {
        List<String> lines = lines(before);
        return UnifiedDiffUtils.generateUnifiedDiff(
                        "", "", lines, DiffUtils.diff(lines, lines(after)), AROUND)
                .stream()
                // As patronictl writes it: a length of one is left out.
                .map(line -> line.startsWith("@@") ? line.replace(",1 ", " ") : line)
                .toList();
    }

    private static List<String> lines(String text) {
        return List.of(text.stripTrailing().split("\n", -1));
    }
}
