package io.tamada.rest.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.document.FailsafeDocument;
import org.jspecify.annotations.Nullable;

/// Acknowledges a leader that has lost its connection to etcd.
@Controller
@RequiresAccess(AccessLevel.MEMBER)
final class FailsafeController {

    private final FailsafeApi failsafe;

    FailsafeController(FailsafeApi failsafe) {
        this.failsafe = failsafe;
    }

    /// Acknowledges a leader that has lost its connection to etcd.
    @Post("/failsafe")
    @Unaudited
    @RequestBody(
            required = true,
            content = @Content(schema = @Schema(implementation = FailsafeDocument.class)))
    @ApiResponse(responseCode = "200", description = "The leader is acknowledged.")
    @ApiResponse(responseCode = "500", description = "Another member is the leader.")
    HttpResponse<byte[]> acknowledgeLeader(@Body @Nullable String body) {
        return failsafe.post(body == null ? "" : body).toResponse();
    }
}
