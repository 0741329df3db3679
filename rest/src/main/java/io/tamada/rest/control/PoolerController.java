package io.tamada.rest.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.rest.PoolerApi;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Runs a step of a planned pause for another agent.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class PoolerController {

    private final PoolerApi poolers;

    PoolerController(ControlPorts ports) {
        this.poolers = ports.poolers();
    }

    @Post("/pooler")
    HttpResponse<byte[]> runPauseStep(HttpRequest<?> request, @Body @Nullable String body) {
        return CommandBody.required(request, body).withScalars(this::step).toResponse();
    }

    private Reply step(ObjectNode body) {
        ObjectNode done = poolers.step(body);
        return done == null
                ? Reply.sentence(
                        400, "step: expected requirements, check, pause, resume, await or story")
                : Reply.json(200, done.toString());
    }
}
