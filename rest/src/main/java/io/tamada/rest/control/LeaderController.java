package io.tamada.rest.control;

import io.micronaut.http.HttpRequest;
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
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Requests a switchover or a failover.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class LeaderController {

    private final ControlPorts ports;
    private final LeaderRequests leaders;
    private final LeaderStartWarning startWarning;

    LeaderController(ControlPorts ports) {
        this.ports = ports;
        this.leaders =
                new LeaderRequests(
                        new LeaderRequests.LeaderRequestPorts(
                                ports.store(),
                                ports.peers(),
                                ports.stopReport(),
                                ports.snapshots(),
                                new ResultWaiter(ports.time())));
        this.startWarning =
                new LeaderStartWarning(
                        ports.snapshots(), ports.startCheck(), ports.page().members());
    }

    /// Performs or schedules a switchover.
    @Post("/switchover")
    @RequiresRole(AccessRole.OPERATOR)
    @RequestBody(
            required = true,
            content =
                    @Content(
                            schema =
                                    @Schema(
                                            implementation =
                                                    CommandSchemas.LeaderChangeBody.class)))
    @ApiResponse(responseCode = "200", description = "The leader has changed.")
    @ApiResponse(responseCode = "202", description = "The switchover is scheduled.")
    @ApiResponse(
            responseCode = "412",
            description = "The state of the cluster does not permit the switchover.")
    HttpResponse<byte[]> switchover(
            Caller caller, HttpRequest<?> request, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return startWarning
                .around(
                        caller,
                        () ->
                                change(
                                        LeaderRequests.LeaderAction.SWITCHOVER,
                                        caller,
                                        CommandBody.required(request, body)))
                .toResponse();
    }

    /// Cancels the scheduled switchover.
    @Delete("/switchover")
    @RequiresRole(AccessRole.OPERATOR)
    @ApiResponse(responseCode = "200", description = "The scheduled switchover is canceled.")
    @ApiResponse(responseCode = "404", description = "No switchover is scheduled.")
    HttpResponse<byte[]> cancelSwitchover(Caller caller) {
        ports.onCommand().accept(caller.author());
        return leaders.delete().toResponse();
    }

    /// Performs a manual failover.
    @Post("/failover")
    @RequiresRole(AccessRole.ADMIN)
    @RequestBody(
            required = true,
            content =
                    @Content(
                            schema =
                                    @Schema(
                                            implementation =
                                                    CommandSchemas.LeaderChangeBody.class)))
    @ApiResponse(responseCode = "200", description = "The leader has changed.")
    @ApiResponse(
            responseCode = "412",
            description = "The state of the cluster does not permit the failover.")
    HttpResponse<byte[]> failover(
            Caller caller, HttpRequest<?> request, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return change(
                        LeaderRequests.LeaderAction.FAILOVER,
                        caller,
                        CommandBody.required(request, body))
                .toResponse();
    }

    private CommandResponse change(
            LeaderRequests.LeaderAction action, Caller caller, CommandBody body) {
        return body.withFields(
                LeaderRequests.FIELDS,
                fields ->
                        leaders.post(
                                action,
                                fields,
                                Instant.now(),
                                caller.operator() != null,
                                caller.account(),
                                risk -> ports.onForcedFailover().accept(caller.author(), risk)));
    }
}
