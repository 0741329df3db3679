package io.tamada.cli;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Renders the JSON schemas and the descriptions of an OpenAPI document as Markdown.
final class SchemaMarkdown {

    private static final int LINE_WIDTH = 120;

    private SchemaMarkdown() {}

    /// Returns the description of a named schema, followed by its fields or its type.
    static String definition(JsonNode schema) {
        StringBuilder text = new StringBuilder(paragraph(sentence(schema.path("description"))));
        if (!schema.has("properties")) {
            return text.append(paragraph("Type: " + type(schema) + ".")).toString();
        }
        if (schema.has("allOf")) {
            String inherited = types(schema.path("allOf"), " and ");
            text.append(paragraph("It has the fields of " + inherited + ", and the following."));
        }
        return text.append(fields(schema)).toString();
    }

    /// Returns the table of an object's fields; it is empty if the schema names no fields.
    static String fields(JsonNode schema) {
        if (schema.path("properties").isEmpty()) {
            return "";
        }
        List<String> required =
                schema.path("required").valueStream().map(JsonNode::asString).toList();
        StringBuilder text =
                new StringBuilder(
                        "\n| field | type | required | description |\n|---|---|---|---|\n");
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            text.append(
                    row(
                            code(field.getKey()),
                            type(field.getValue()),
                            required.contains(field.getKey()) ? "yes" : "",
                            description(field.getValue())));
        }
        return text.toString();
    }

    /// Returns a short phrase for a schema, with links to the named schemas in it.
    static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            String reference = schema.path("$ref").asString("");
            return link(reference.substring(reference.lastIndexOf('/') + 1));
        }
        if (schema.has("enum")) {
            return schema.path("enum")
                    .valueStream()
                    .map(value -> code(value.asString("")))
                    .collect(Collectors.joining(" or "));
        }
        for (String keyword : List.of("oneOf", "anyOf", "allOf")) {
            if (schema.has(keyword)) {
                return types(schema.path(keyword), keyword.equals("allOf") ? " and " : " or ");
            }
        }
        JsonNode names = schema.path("type");
        return (names.isArray() ? names.valueStream() : Stream.of(names))
                .map(name -> type(name.asString(""), schema))
                .collect(Collectors.joining(" or "));
    }

    private static String type(String name, JsonNode schema) {
        JsonNode values = schema.path("additionalProperties");
        return switch (name) {
            case "" -> "any";
            case "array" ->
                    schema.path("items").isEmpty()
                            ? "array"
                            : "array of " + type(schema.path("items"));
            case "object" -> values.isEmpty() ? "object" : "map of " + type(values);
            case "string" ->
                    schema.path("format").asString("").equals("date-time") ? "timestamp" : name;
            default -> name;
        };
    }

    /// Joins the types of the parts of a composed schema. A part may consist of a description only.
    private static String types(JsonNode parts, String conjunction) {
        String joined =
                parts.valueStream()
                        .map(SchemaMarkdown::type)
                        .filter(type -> !type.equals("any"))
                        .distinct()
                        .collect(Collectors.joining(conjunction));
        return joined.isEmpty() ? "any" : joined;
    }

    /// A field that refers to another schema may have its description in a part of `allOf`.
    private static String description(JsonNode field) {
        return Stream.concat(Stream.of(field), field.path("allOf").valueStream())
                .map(part -> sentence(part.path("description")))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// Converts a comment of the sources to one line that begins with a capital letter.
    static String sentence(JsonNode description) {
        String text = description.asString("").strip().replaceAll("\\s+", " ");
        boolean keepsCase = text.isEmpty() || text.matches("(etcd|true|false|null)\\b.*");
        return keepsCase ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /// Returns the text as a wrapped paragraph after an empty line, or nothing for an empty text.
    static String paragraph(String text) {
        if (text.isEmpty()) {
            return "";
        }
        String line = "(.{1,%d}|\\S+)(?: |$)".formatted(LINE_WIDTH);
        return "\n" + text.replaceAll(line, "$1\n");
    }

    static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.isEmpty() ? " " : " " + cell.replace("|", "\\|") + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }

    /// Returns a link to a heading of the same page.
    static String link(String heading) {
        String anchor =
                heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_ -]", "").replace(' ', '-');
        return "[" + heading + "](#" + anchor + ")";
    }

    static String code(String text) {
        return "`" + text + "`";
    }
}
