package io.tamada.cli.explain;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the resource `rules.txt`, whose first lines describe its format.
final class RuleExplanationReader {

    private static final String RESOURCE = "rules.txt";
    private static final Pattern HEADING = Pattern.compile("\\[([A-Z][0-9]+)]");
    private static final Pattern FIELD = Pattern.compile("(Meaning|Action|Manual): (.+)");

    private RuleExplanationReader() {}

    /// Returns the entries in the order of the resource.
    static List<RuleExplanation> read() {
        try (InputStream stream = RuleExplanationReader.class.getResourceAsStream(RESOURCE)) {
            if (stream == null) {
                throw new IllegalStateException(RESOURCE + " is missing from the installation");
            }
            return parse(new String(stream.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Parses entries that are separated by empty lines.
    static List<RuleExplanation> parse(String text) {
        List<RuleExplanation> entries = new ArrayList<>();
        String unfolded = text.replace("\r\n", "\n").replaceAll("\n +", " ");
        for (String block : unfolded.split("\n\n", -1)) {
            List<String> lines =
                    block.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
            if (!lines.isEmpty()) {
                entries.add(entry(lines));
            }
        }
        return entries;
    }

    private static RuleExplanation entry(List<String> lines) {
        Matcher heading = HEADING.matcher(lines.getFirst());
        if (!heading.matches()) {
            throw invalid("'" + lines.getFirst() + "'", "a code in brackets");
        }
        String code = heading.group(1);
        Map<String, String> fields = new HashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            Matcher field = FIELD.matcher(line);
            if (!field.matches() || fields.put(field.group(1), field.group(2)) != null) {
                throw invalid("'" + line + "' in " + code, "one Meaning, Action or Manual");
            }
        }
        String meaning = fields.get("Meaning");
        String action = fields.get("Action");
        if (meaning == null || action == null) {
            throw invalid("an incomplete entry for " + code, "a Meaning and an Action");
        }
        return new RuleExplanation(code, meaning, action, fields.get("Manual"));
    }

    private static IllegalStateException invalid(String found, String expected) {
        return new IllegalStateException(RESOURCE + ": found " + found + ", expected " + expected);
    }
}
