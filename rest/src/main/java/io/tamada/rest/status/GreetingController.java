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
import io.tamada.rest.greeting.GreetingApi;
import io.tamada.rest.http.Answer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// Serves the discovery handshake. Only a node with managed etcd has this endpoint. The handshake
/// authenticates its client by the cluster's secret.
@Controller
@Requires(beans = GreetingApi.class)
@RequiresAccess(AccessLevel.PUBLIC)
final class GreetingController {

    private final GreetingApi greetings;

    GreetingController(GreetingApi greetings) {
        this.greetings = greetings;
    }

    /// Performs the discovery handshake between nodes with managed etcd. Its parameters are
    // internal to Tamada.
    @Get("/greeting")
    @ApiResponse(
            responseCode = "200",
            description = "A challenge, or the signed description of this node.",
            content = @Content(schema = @Schema(type = "object")))
    HttpResponse<byte[]> greeting(HttpRequest<?> request) {
        Map<String, String> query =
                new HashMap<>(request.getParameters().asMap(String.class, String.class));
        query.values().removeIf(String::isEmpty);
        GreetingApi.Answer answer = greetings.answer(query);
        return Answer.json(answer.status(), answer.body().getBytes(StandardCharsets.UTF_8))
                .toResponse();
    }
}
