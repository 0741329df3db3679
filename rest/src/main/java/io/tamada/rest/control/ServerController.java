package io.tamada.rest.control;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Post;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Restarts, reloads and reinitializes this member's PostgreSQL server.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class ServerController {

    private final ControlPorts ports;
    private final ServerRequests servers;

    ServerController(ControlPorts ports) {
        this.ports = ports;
        this.servers =
                new ServerRequests(
                        ports.snapshots(),
                        ports.orders(),
                        ports.time(),
                        new Waiting(ports.time()),
                        ports.wake(),
                        ports.restarts(),
                        ports.stopReport(),
                        ports.startCheck());
    }

    @Post("/restart")
    HttpResponse<byte[]> restart(Caller caller, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return CommandBody.optional(body).withScalars(servers::restart).toResponse();
    }

    @Delete("/restart")
    HttpResponse<byte[]> cancelRestart(Caller caller) {
        ports.onCommand().accept(caller.author());
        return servers.forget().toResponse();
    }

    @Post("/reinitialize")
    HttpResponse<byte[]> reinitialize(Caller caller, @Body @Nullable String body) {
        ports.onCommand().accept(caller.author());
        return CommandBody.optional(body)
                .withFields(ServerRequests.REINITIALIZE_FIELDS, servers::reinitialize)
                .toResponse();
    }

    @Post("/reload")
    HttpResponse<byte[]> reload(Caller caller) {
        ports.onCommand().accept(caller.author());
        ports.reload().run();
        return Reply.sentence(202, "reload scheduled").toResponse();
    }

    @Post(StartCheck.PATH)
    HttpResponse<byte[]> checkStart() {
        return Reply.json(200, ports.startCheck().run(StartCheck.TIMEOUT).json()).toResponse();
    }
}
