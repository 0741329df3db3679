package io.tamada.features.pooler;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.control.CommandBody;
import io.tamada.rest.control.CommandResponse;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Runs a step of a planned pause for another agent.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class PoolerController {

    /// Describes the request for the OpenAPI document.
    ///
    /// @param step `requirements`, `check`, `pause`, `resume`, `await` or `story`.
    /// @param member the member whose server is about to stop.
    record PauseStepBody(String step, @Nullable String member, @Nullable Integer withinMs) {}

    private final RunningFeatures features;

    PoolerController(RunningFeatures features) {
        this.features = features;
    }

    /// Runs a step of a planned pause of the poolers. Its bodies are internal to Tamada.
    @Post("/pooler")
    @RequiresRole(AccessRole.OPERATOR)
    @RequestBody(
            required = true,
            content = @Content(schema = @Schema(implementation = PauseStepBody.class)))
    @ApiResponse(
            responseCode = "200",
            description = "The result of the step.",
            content = @Content(schema = @Schema(type = "object")))
    HttpResponse<byte[]> runPauseStep(
            Caller caller, HttpRequest<?> request, @Body @Nullable String body) {
        return CommandBody.required(request, body).withScalars(it -> step(caller, it)).toResponse();
    }

    private CommandResponse step(Caller caller, ObjectNode body) {
        if (!body.path("step").asString("").matches("pause|resume")) {
            caller.audit().omit();
        }
        ObjectNode done = features.get(PoolerFeature.class).requests().step(body);
        return done == null
                ? CommandResponse.ofMessage(
                        400, "step: expected requirements, check, pause, resume, await or story")
                : CommandResponse.json(200, done.toString());
    }
}
