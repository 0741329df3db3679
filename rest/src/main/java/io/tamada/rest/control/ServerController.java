package io.tamada.rest.control;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Post;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import org.jspecify.annotations.Nullable;

/// Restarts, reloads and reinitializes this member's PostgreSQL server.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class ServerController {

    private final ControlPorts ports;
    private final ServerRequestApi servers;

    ServerController(ControlPorts ports) {
        this.ports = ports;
        this.servers =
                new ServerRequestApi(
                        ports.snapshots(),
                        ports.serverRequests(),
                        ports.time(),
                        new ResultWaiter(ports.time()),
                        ports.wake(),
                        ports.restarts(),
                        ports.stopReport(),
                        ports.startCheck());
    }

    /// Restarts this member's PostgreSQL server, or schedules a restart.
    @Post("/restart")
    @RequiresRole(AccessRole.OPERATOR)
    @RequestBody(
            content = @Content(schema = @Schema(implementation = CommandSchemas.RestartBody.class)))
    @ApiResponse(responseCode = "200", description = "The server has restarted.")
    @ApiResponse(responseCode = "202", description = "The restart is scheduled.")
    @ApiResponse(responseCode = "409", description = "Another restart is already scheduled.")
    @ApiResponse(responseCode = "503", description = "The restart was refused or has failed.")
    HttpResponse<byte[]> restart(Caller caller, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return CommandBody.optional(body).withScalars(servers::restart).toResponse();
    }

    /// Cancels a scheduled or waiting restart.
    @Delete("/restart")
    @RequiresRole(AccessRole.OPERATOR)
    @ApiResponse(responseCode = "200", description = "The restart is canceled.")
    @ApiResponse(responseCode = "404", description = "No restart is scheduled.")
    HttpResponse<byte[]> cancelRestart(Caller caller) {
        ports.onCommand().accept(caller.author());
        return servers.forget().toResponse();
    }

    /// Re-clones this standby, which replaces its data directory.
    @Post("/reinitialize")
    @RequiresRole(AccessRole.ADMIN)
    @RequestBody(
            content =
                    @Content(
                            schema =
                                    @Schema(
                                            implementation =
                                                    CommandSchemas.ReinitializeBody.class)))
    @ApiResponse(responseCode = "200", description = "The re-clone has started.")
    @ApiResponse(responseCode = "503", description = "The request was refused.")
    HttpResponse<byte[]> reinitialize(Caller caller, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return CommandBody.optional(body)
                .withFields(ServerRequestApi.REINITIALIZE_FIELDS, servers::reinitialize)
                .toResponse();
    }

    /// Reloads the agent's configuration file.
    @Post("/reload")
    @RequiresRole(AccessRole.OPERATOR)
    @ApiResponse(responseCode = "202", description = "The reload is scheduled.")
    HttpResponse<byte[]> reload(Caller caller) {
        ports.onCommand().accept(caller.author());
        ports.reload().run();
        return CommandResponse.ofMessage(202, "reload scheduled").toResponse();
    }

    /// Checks whether PostgreSQL would start again with its current configuration.
    @Post(TrialStartCheck.PATH)
    @RequiresRole(AccessRole.OPERATOR)
    @Unaudited
    @ApiResponse(
            responseCode = "200",
            description = "The result of the check.",
            content =
                    @Content(
                            schema =
                                    @Schema(
                                            implementation =
                                                    TrialStartCheck.TrialStartResult.class)))
    HttpResponse<byte[]> checkStart() {
        return CommandResponse.json(200, ports.startCheck().run(TrialStartCheck.TIMEOUT).json())
                .toResponse();
    }
}
