package io.tamada.features.pooler;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.control.CommandBody;
import io.tamada.rest.control.Reply;
import org.jspecify.annotations.Nullable;

/// Runs a step of a planned pause for another agent.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class PoolerController {

    private final RunningFeatures features;

    PoolerController(RunningFeatures features) {
        this.features = features;
    }

    @Post("/pooler")
    HttpResponse<byte[]> runPauseStep(HttpRequest<?> request, @Body @Nullable String body) {
        return CommandBody.required(request, body).withScalars(this::step).toResponse();
    }

    private Reply step(ObjectNode body) {
        ObjectNode done = features.get(PoolerFeature.class).requests().step(body);
        return done == null
                ? Reply.sentence(
                        400, "step: expected requirements, check, pause, resume, await or story")
                : Reply.json(200, done.toString());
    }
}
