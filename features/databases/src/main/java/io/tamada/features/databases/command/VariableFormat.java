package io.tamada.features.databases.command;

import io.tamada.command.ShellWord;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.rest.api.ApiJson;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine;

/// The forms in which commands print the variables of an application.
enum VariableFormat {
    ENV,
    DOCKER,
    JSON,
    JDBC,
    K8S_SECRET;

    static final String HELP =
            "Output format: env (for a shell, systemd and Docker Compose), docker (for docker run --env-file), json, jdbc or k8s-secret.";

    /// Accepts the names in either case, with hyphens or underscores.
    static final class VariableFormatConverter
            implements CommandLine.ITypeConverter<VariableFormat> {

        @Override
        public VariableFormat convert(String text) {
            for (VariableFormat format : values()) {
                if (format.name().equalsIgnoreCase(text.replace('-', '_'))) {
                    return format;
                }
            }
            throw new CommandLine.TypeConversionException(
                    "found '%.40s', expected env, docker, json, jdbc or k8s-secret"
                            .formatted(text));
        }
    }

    /// @param secretName the database or application after which a Kubernetes Secret is named.
    String write(ConnectionDocument document, String secretName) {
        return switch (this) {
            case ENV -> lines(document.variables(), ShellWord::of);
            case DOCKER -> lines(document.variables(), value -> value);
            case JSON -> ApiJson.MAPPER.valueToTree(document).toPrettyString() + "\n";
            case JDBC -> lines(withPrefix("JDBC_", document.jdbcUrls()), ShellWord::of);
            case K8S_SECRET -> secret(document, secretName);
        };
    }

    private static String lines(Map<String, String> variables, UnaryOperator<String> quote) {
        return variables.entrySet().stream()
                .map(it -> it.getKey() + "=" + quote.apply(it.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    private static Map<String, String> withPrefix(String prefix, Map<String, String> variables) {
        Map<String, String> renamed = new LinkedHashMap<>();
        variables.forEach((name, value) -> renamed.put(prefix + name, value));
        return renamed;
    }

    /// Every value is written as a JSON string, which YAML never takes for a number or a Boolean.
    private static String secret(ConnectionDocument document, String name) {
        Map<String, String> data = new LinkedHashMap<>(document.variables());
        data.putAll(withPrefix("JDBC_", document.jdbcUrls()));
        if (document.caCertificate() != null) {
            data.put("ca.crt", document.caCertificate());
        }
        String label = name.toLowerCase(Locale.ROOT).replace('_', '-') + "-database";
        var text = new StringBuilder("apiVersion: v1\nkind: Secret\nmetadata:\n");
        text.append("  name: ").append(label.replaceFirst("^-+", "")).append('\n');
        text.append("type: Opaque\nstringData:\n");
        data.forEach((key, value) -> text.append("  %s: %s\n".formatted(key, ApiJson.text(value))));
        return text.toString();
    }
}
