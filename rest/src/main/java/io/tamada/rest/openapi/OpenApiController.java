package io.tamada.rest.openapi;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.openapi.annotation.OpenAPIExtraSchema;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.ErrorDocument;
import io.tamada.rest.http.ReadApi;
import java.io.IOException;

/// Serves the OpenAPI document. It is read for each request, so an idle agent does not hold it.
@Controller
@RequiresAccess(AccessLevel.OPEN)
@OpenAPIExtraSchema({Problem.class, ErrorDocument.class})
final class OpenApiController {

    private final String version;

    OpenApiController(ReadApi api) {
        this.version = api.header().productVersion();
    }

    /// Describes all endpoints of this agent.
    @Get(OpenApiDocument.PATH)
    @ApiResponse(
            responseCode = "200",
            description = "The OpenAPI 3.1 document.",
            content = @Content(schema = @Schema(type = "object")))
    synchronized byte[] openApiDocument() throws IOException {
        return ApiJson.bytes(OpenApiDocument.read(version));
    }
}
