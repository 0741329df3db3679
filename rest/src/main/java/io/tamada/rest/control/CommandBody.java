package io.tamada.rest.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micronaut.http.HttpRequest;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    Reply withObject(Function<ObjectNode, Reply> command) {
        if (text == null) {
            return Reply.sentence(411, "a JSON object is expected");
        }
        return switch (Body.sent(text)) {
            case Body.Sent.Parsed(ObjectNode body) -> command.apply(body);
            case Body.Sent.Unusable(String why) -> Reply.sentence(400, why);
        };
    }

    /// Runs the command if all fields are single values. If a list were ignored, a restart that was
    /// to be scheduled would happen immediately.
    public Reply withScalars(Function<ObjectNode, Reply> command) {
        return withObject(body -> runWithScalars(body, command));
    }

    /// Runs the command without the fields that it does not know, and warns about them.
    Reply withFields(Set<String> known, Function<ObjectNode, Reply> command) {
        return withObject(
                body -> {
                    UnknownFields unknown = UnknownFields.of(body, known);
                    String misspelling = unknown.misspelling();
                    if (misspelling != null) {
                        return Reply.sentence(400, misspelling);
                    }
                    Reply reply = runWithScalars(body.retain(known), command);
                    if (!unknown.names().isEmpty()) {
                        LOG.warn("{}", unknown.warning());
                        reply.headers().put("Warning", "299 - \"" + unknown.warning() + "\"");
                    }
                    return reply;
                });
    }

    private static Reply runWithScalars(ObjectNode body, Function<ObjectNode, Reply> command) {
        String nested = Body.nestedField(body);
        return nested == null
                ? command.apply(body)
                : Reply.sentence(400, "'" + nested + "' has to be a single value");
    }
}
