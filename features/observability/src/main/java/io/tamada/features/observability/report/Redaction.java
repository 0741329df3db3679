package io.tamada.features.observability.report;

import io.tamada.config.YamlDocument;
import io.tamada.dcs.codec.ExportFilter;
import io.tamada.dcs.codec.Secrets;
import io.tamada.platform.json.Json;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;

/// Removes secrets from the files of one report. It remembers the values that it has omitted from
/// the configuration, and masks them wherever a log or a journal repeats them.
final class Redaction {

    private static final ObjectMapper JSON =
            Json.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    /// Masking a shorter text would hit ordinary words and numbers.
    private static final int MIN_MASKED = 6;

    /// PostgreSQL replaces `%p`, `%f` and `%r` before it logs a command.
    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr]");

    private static final Pattern SEPARATOR = Pattern.compile("[\\s\"'=:;&?|@/]+");

    /// Program names, paths, host addresses and options, which the logs need to stay readable.
    private static final Pattern ORDINARY_WORD = Pattern.compile("[a-z_./-]*|[0-9.]*\\.[0-9]*");

    /// The longest text comes first, so that a whole command is masked before its parts.
    private final SortedSet<String> masked =
            new TreeSet<>(
                    Comparator.comparingInt(String::length)
                            .reversed()
                            .thenComparing(Comparator.naturalOrder()));

    /// Redacts a configuration in YAML or JSON, and returns it as JSON without comments.
    String configuration(String yaml) {
        if (!(YamlDocument.parse(yaml, "the file")
                instanceof YamlDocument.YamlResult.Read(Map<?, ?> value))) {
            return "The configuration is not valid YAML.\n";
        }
        return ExportFilter.configuration(JSON.valueToTree(value), this::remember).toPrettyString();
    }

    private void remember(String value) {
        PLACEHOLDER.splitAsStream(value).map(String::strip).forEach(this::mask);
        SEPARATOR.splitAsStream(value).forEach(this::mask);
    }

    private void mask(String text) {
        if (text.length() >= MIN_MASKED && !ORDINARY_WORD.matcher(text).matches()) {
            masked.add(text);
        }
    }

    /// Redacts any other file. A JSON document remains valid JSON.
    String file(String content) {
        try {
            return ExportFilter.document(JSON.readTree(content), this::withoutRemembered)
                    .toPrettyString();
        } catch (JacksonException notJson) {
            return withoutRemembered(ExportFilter.text(content));
        }
    }

    private String withoutRemembered(String text) {
        String result = text;
        for (String value : masked) {
            result = result.replace(value, Secrets.HIDDEN);
        }
        return result;
    }
}
