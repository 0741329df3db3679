package io.tamada.rest.status;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.greeting.HandshakeApi;
import io.tamada.rest.http.ReadResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// Serves the discovery handshake. Only a node with managed etcd has this endpoint. The handshake
/// authenticates its client by the cluster secret.
@Controller
@Requires(beans = HandshakeApi.class)
@RequiresAccess(AccessLevel.OPEN)
final class HandshakeController {

    private final HandshakeApi handshakes;

    HandshakeController(HandshakeApi handshakes) {
        this.handshakes = handshakes;
    }

    /// Performs the discovery handshake between nodes with managed etcd. Its parameters
    /// are internal to Tamada.
    @Get("/greeting")
    @ApiResponse(
            responseCode = "200",
            description = "A challenge, or the signed description of this node.",
            content = @Content(schema = @Schema(type = "object")))
    HttpResponse<byte[]> handshake(HttpRequest<?> request) {
        Map<String, String> query =
                new HashMap<>(request.getParameters().asMap(String.class, String.class));
        query.values().removeIf(String::isEmpty);
        HandshakeApi.HandshakeResponse answer = handshakes.respond(query);
        return ReadResponse.json(answer.status(), answer.body().getBytes(StandardCharsets.UTF_8))
                .toResponse();
    }
}
