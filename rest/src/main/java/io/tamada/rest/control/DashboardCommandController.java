package io.tamada.rest.control;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import org.jspecify.annotations.Nullable;

/// Handles the requests of the dashboard that need the same access as a command.
@Controller
@RequiresAccess(AccessLevel.DASHBOARD)
final class DashboardCommandController {

    /// @param name the name of the token or of the shared login; empty if there is neither.
    /// @param role `viewer`, `operator` or `admin`.
    record DashboardLogin(String name, String role) {}

    private final DashboardRequests page;

    DashboardCommandController(ControlPorts ports) {
        this.page = ports.page();
    }

    /// Verifies the credentials that were entered in the dashboard.
    @Post("/ui/login")
    @RequiresRole(AccessRole.VIEWER)
    @Unaudited
    @ApiResponse(
            responseCode = "200",
            description = "The credentials are valid.",
            content = @Content(schema = @Schema(implementation = DashboardLogin.class)))
    HttpResponse<byte[]> login(Caller caller) {
        var login = new DashboardLogin(caller.account().name(), caller.account().role().label());
        return CommandResponse.json(200, ApiJson.text(login)).toResponse();
    }

    /// Shows this member's latest log lines and its oldest transactions and costliest queries.
    @Post("/ui/inspect")
    @RequiresRole(AccessRole.OPERATOR)
    @Unaudited
    @ApiResponse(
            responseCode = "200",
            description = "The logs and queries.",
            content =
                    @Content(
                            schema =
                                    @Schema(
                                            implementation =
                                                    CommandSchemas.InspectionReport.class)))
    HttpResponse<byte[]> inspect() {
        return CommandResponse.json(200, page.inspection().get()).toResponse();
    }

    /// Sends a command to another member for the dashboard.
    @Post("/ui/forward")
    @RequiresRole(AccessRole.OPERATOR)
    @RequestBody(
            required = true,
            content = @Content(schema = @Schema(implementation = CommandSchemas.ForwardBody.class)))
    @ApiResponse(responseCode = "200", description = "The response of the other member.")
    HttpResponse<byte[]> forward(
            Caller caller, HttpRequest<?> request, @Body @Nullable String body) {
        return CommandBody.required(request, body)
                .withScalars(fields -> page.forward(caller, fields))
                .toResponse();
    }
}
