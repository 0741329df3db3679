package io.tamada.cli.explain;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Breaks a paragraph into lines. Text in backticks stays on one line, so that a command can be
/// copied.
final class ParagraphWrapper {

    private static final Pattern WORD = Pattern.compile("(?:`[^`]*+`|\\S)++");

    private ParagraphWrapper() {}

    /// Returns the lines, each with its line break.
    ///
    /// @param prefix starts the first line. The other lines are indented by its length.
    static String wrap(String prefix, String text, int width) {
        StringBuilder lines = new StringBuilder(prefix);
        int column = prefix.length();
        Matcher words = WORD.matcher(text);
        while (words.find()) {
            String word = words.group();
            if (column > prefix.length()) {
                boolean fits = column + 1 + word.length() <= width;
                lines.append(fits ? " " : "\n" + " ".repeat(prefix.length()));
                column = fits ? column + 1 : prefix.length();
            }
            lines.append(word);
            column += word.length();
        }
        return lines.append('\n').toString();
    }
}
