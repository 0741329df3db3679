package io.tamada.cli.setup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads variables as systemd does (`EnvironmentFile` in systemd.exec(5)), and writes them so that
/// systemd and a shell read the same values.
public final class EnvironmentFile {

    static final String NAME = "[A-Za-z_][A-Za-z0-9_]*";

    private static final String SINGLE_QUOTED = "'([^']*+)'";
    private static final String DOUBLE_QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"";

    /// Quoted pieces, and then the rest of the line, in which a quote is an ordinary character.
    /// Earlier releases wrote an apostrophe as `\'` between two quoted pieces.
    private static final Pattern PIECE =
            Pattern.compile(
                    "\\G[ \\t]*+(?:%s|%s|\\\\(')|((?:[^\\\\\\n]++|\\\\.)++))"
                            .formatted(SINGLE_QUOTED, DOUBLE_QUOTED),
                    Pattern.DOTALL);

    private static final Pattern ASSIGNMENT =
            Pattern.compile("^[ \\t]*(?:export[ \\t]+)?(" + NAME + ")[ \\t]*=", Pattern.MULTILINE);

    private EnvironmentFile() {}

    /// All variables of the file; none if the file does not exist.
    static SortedMap<String, String> read(Path file) throws IOException {
        SortedMap<String, String> variables = new TreeMap<>();
        if (!Files.exists(file)) {
            return variables;
        }
        String text =
                new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\r\n", "\n");
        Matcher assignment = ASSIGNMENT.matcher(text);
        int position = 0;
        while (assignment.find(position)) {
            position = assignment.end();
            StringBuilder value = new StringBuilder();
            Matcher piece = PIECE.matcher(text).region(position, text.length());
            while (piece.find()) {
                value.append(unquoted(piece));
                position = piece.end();
            }
            variables.put(assignment.group(1), value.toString());
        }
        return variables;
    }

    private static String unquoted(Matcher piece) {
        if (piece.group(2) != null) {
            return piece.group(2).replaceAll("\\\\(?:\\n|([\"\\\\$`]))", "$1");
        }
        if (piece.group(4) != null) {
            return piece.group(4).stripTrailing().replaceAll("\\\\(?:\\n|(.))", "$1");
        }
        return piece.group(1) != null ? piece.group(1) : piece.group(3);
    }

    public static String text(Map<String, String> variables) {
        StringBuilder text = new StringBuilder();
        variables.forEach(
                (name, value) -> text.append(name).append('=').append(quoted(value)).append('\n'));
        return text.toString();
    }

    /// systemd does not read the shell's `'\''` as an apostrophe, so such a value gets double
    /// quotes.
    private static String quoted(String value) {
        return value.contains("'")
                ? '"' + value.replaceAll("[\"\\\\$`]", "\\\\$0") + '"'
                : "'" + value + "'";
    }
}
