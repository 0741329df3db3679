package io.tamada.rest.status;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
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

    @Get("/greeting")
    HttpResponse<byte[]> greeting(HttpRequest<?> request) {
        Map<String, String> query =
                new HashMap<>(request.getParameters().asMap(String.class, String.class));
        query.values().removeIf(String::isEmpty);
        GreetingApi.Answer answer = greetings.answer(query);
        return Answer.json(answer.status(), answer.body().getBytes(StandardCharsets.UTF_8))
                .toResponse();
    }
}
