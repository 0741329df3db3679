package io.tamada.rest.control;

import io.micronaut.http.HttpRequest;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/// The body of a command outside `/v1`. It is checked as a JSON tree, because these commands accept
/// the loosely typed values that Patroni accepts and report errors as plain text.
public final class CommandBody {

    private static final Logger LOG = LoggerFactory.getLogger(CommandBody.class);

    /// Null if the request announces no body.
    private final @Nullable String text;

    private CommandBody(@Nullable String text) {
        this.text = text;
    }

    /// @param body the `@Body` parameter, which Micronaut also leaves null for an empty body.
    public static CommandBody required(HttpRequest<?> request, @Nullable String body) {
        return new CommandBody(body == null && request.getContentLength() >= 0 ? "" : body);
    }

    /// A missing body is treated as an empty object.
    static CommandBody optional(@Nullable String body) {
        return new CommandBody(body == null || body.isBlank() ? "{}" : body);
    }

    /// Runs the command if the body is a JSON object.
    CommandResponse withObject(Function<ObjectNode, CommandResponse> command) {
        if (text == null) {
            return CommandResponse.ofMessage(411, "the body must be a JSON object");
        }
        return switch (JsonBody.sent(text)) {
            case JsonBody.ParseResult.Parsed(ObjectNode body) -> command.apply(body);
            case JsonBody.ParseResult.Unusable(String why) -> CommandResponse.ofMessage(400, why);
        };
    }

    /// Runs the command if all fields are single values. If a list were ignored, a restart that was
    /// to be scheduled would happen immediately.
    public CommandResponse withScalars(Function<ObjectNode, CommandResponse> command) {
        return withObject(body -> runWithScalars(body, command));
    }

    /// Runs the command without the fields that it does not know, and warns about them.
    CommandResponse withFields(Set<String> known, Function<ObjectNode, CommandResponse> command) {
        return withObject(body -> {
            UnknownFields unknown = UnknownFields.of(body, known);
            String misspelling = unknown.misspelling();
            if (misspelling != null) {
                return CommandResponse.ofMessage(400, misspelling);
            }
            CommandResponse response = runWithScalars(body.retain(known), command);
            if (!unknown.names().isEmpty()) {
                LOG.warn("{}", unknown.warning());
                response.headers().put("Warning", "299 - \"" + unknown.warning() + "\"");
            }
            return response;
        });
    }

    private static CommandResponse runWithScalars(
            ObjectNode body, Function<ObjectNode, CommandResponse> command) {
        String nested = JsonBody.nestedField(body);
        return nested == null
                ? command.apply(body)
                : CommandResponse.ofMessage(400, "'" + nested + "' must be a single value");
    }
}
