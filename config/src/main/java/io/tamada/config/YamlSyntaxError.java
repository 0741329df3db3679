package io.tamada.config;

import java.util.List;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Describes a YAML syntax error for the author of the text. The parser's own messages are hard to
/// understand, name the line where parsing stopped, and quote the text, which may be a password.
///
/// @param line the line of the error, starting at 1.
record YamlSyntaxError(int line, String found, String expected) {

    private static final String SPECIAL = "!&*%@`|>";

    /// Matches Unicode spaces that YAML does not treat as white space. They are searched for
    /// outside quotes and comments.
    private static final Pattern OTHER_BLANK =
            Pattern.compile("[\\u00A0\\u1680\\u2000-\\u200D\\u202F\\u205F\\u2060\\u3000\\uFEFF]");

    private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"|(^|\\s)#.*");

    private static final Pattern TEMPLATE = Pattern.compile("\\{\\{|\\{%|<%");

    /// Matches the list dashes and the key that precede a value.
    private static final Pattern BEFORE_VALUE =
            Pattern.compile("^\\s*(-\\s+)*([^\\s:'\"{}\\[\\],]+\\s*:\\s+)?");

    static YamlSyntaxError of(String text, YamlEngineException e) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (TEMPLATE.matcher(QUOTED.matcher(lines.get(i)).replaceAll("")).find()) {
                return new YamlSyntaxError(
                        i + 1, "a template placeholder that was not filled in", "a value");
            }
        }
        if (e instanceof ReaderException reader) {
            String before =
                    text.substring(
                            0,
                            text.offsetByCodePoints(
                                    0, Math.min(reader.getPosition(), count(text))));
            return new YamlSyntaxError(
                    (int) before.chars().filter(c -> c == '\n').count() + 1,
                    "a non-printable character (U+%04X)".formatted(reader.getCodePoint()),
                    "a text file");
        }
        if (!(e instanceof MarkedYamlEngineException marked)) {
            return new YamlSyntaxError(1, "text that is not YAML", "key: value");
        }
        int at = marked.getProblemMark().map(mark -> line(mark, lines)).orElse(0);
        int from = Math.min(at, marked.getContextMark().map(mark -> line(mark, lines)).orElse(at));
        for (int i = Math.max(0, Math.min(from, at - 1)); i <= at && i < lines.size(); i++) {
            if (OTHER_BLANK.matcher(QUOTED.matcher(lines.get(i)).replaceAll("")).find()) {
                return new YamlSyntaxError(
                        i + 1, "a no-break space or a similar Unicode space", "plain spaces");
            }
            if (lines.get(i).matches("\\s*\\t.*")) {
                return new YamlSyntaxError(
                        i + 1, "a tab in the indentation", "spaces (YAML does not allow tabs)");
            }
        }
        for (int i : new int[] {at, from}) {
            char first = first(lines, i);
            boolean block = first == '|' || first == '>';
            if (SPECIAL.indexOf(first) >= 0 && (!block || i == from)) {
                return needsQuotes(i + 1, first);
            }
        }
        // The special character may be inside a flow collection, { } or [ ].
        int there = marked.getProblemMark().map(YamlSyntaxError::character).orElse((int) ' ');
        if (SPECIAL.indexOf(there) >= 0) {
            return needsQuotes(at + 1, (char) there);
        }
        return by(marked, lines, from, at);
    }

    static YamlSyntaxError needsQuotes(int line, char first) {
        return new YamlSyntaxError(
                line,
                "an unquoted value that begins with " + first + ", a special character in YAML",
                "'" + first + "...'");
    }

    private static YamlSyntaxError by(
            MarkedYamlEngineException e, List<String> lines, int from, int at) {
        String problem = String.valueOf(e.getProblem());
        String context = String.valueOf(e.getContext());
        if (problem.contains("escape character") || problem.contains("hexadecimal")) {
            return new YamlSyntaxError(
                    at + 1,
                    "an invalid \\ escape sequence in double quotes",
                    "single quotes around the text");
        }
        if (context.contains("quoted scalar")) {
            return new YamlSyntaxError(
                    from + 1,
                    "an unclosed quotation mark",
                    "a quotation mark at both ends of the value");
        }
        if (context.contains("flow")) {
            return new YamlSyntaxError(
                    from + 1,
                    "a { or [ that is not closed, or a missing comma",
                    "{key: value, key: value} or [value, value]");
        }
        if (context.contains("simple key")) {
            return withoutColon(from + 1);
        }
        String above = at > 0 && at < lines.size() ? lines.get(at - 1) : "";
        if (problem.contains("mapping values")
                && above.matches("\\s*[^\\s#'\"-](?!.*:(\\s|$)).*")) {
            return withoutColon(at);
        }
        String line = at < lines.size() ? QUOTED.matcher(lines.get(at)).replaceAll("''") : "";
        if (problem.contains("mapping values") && line.matches(".*:\\s.*:(\\s.*|$)")) {
            return new YamlSyntaxError(
                    at + 1, "a second colon followed by a space", "quotes around the value");
        }
        if (problem.contains("<scalar>") && line.contains("''")) {
            return new YamlSyntaxError(
                    at + 1,
                    "text after a closing quotation mark",
                    "quotes around the whole value, with '' for each ' inside it");
        }
        return new YamlSyntaxError(
                at + 1,
                "a line whose indentation does not match the lines above it",
                "key: value, with the same indentation for all keys of a section");
    }

    private static YamlSyntaxError withoutColon(int line) {
        return new YamlSyntaxError(
                line, "a line without a colon followed by a space", "key: value");
    }

    /// For an unterminated construct, the parser reports a position after the last line.
    private static int line(Mark mark, List<String> lines) {
        return Math.max(0, Math.min(mark.getLine(), lines.size() - 1));
    }

    private static int character(Mark mark) {
        return mark.getPointer() < mark.getBuffer().length
                ? mark.getBuffer()[mark.getPointer()]
                : ' ';
    }

    private static char first(List<String> lines, int line) {
        String value =
                line < lines.size() ? BEFORE_VALUE.matcher(lines.get(line)).replaceFirst("") : "";
        return value.isEmpty() ? ' ' : value.charAt(0);
    }

    private static int count(String text) {
        return text.codePointCount(0, text.length());
    }
}
