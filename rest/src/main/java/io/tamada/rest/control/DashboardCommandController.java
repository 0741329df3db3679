package io.tamada.rest.control;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Handles the requests of the dashboard that need the same access as a command.
@Controller
@RequiresAccess(AccessLevel.DASHBOARD)
final class DashboardCommandController {

    private final PageRequests page;

    DashboardCommandController(ControlPorts ports) {
        this.page = ports.page();
    }

    /// The access rule verifies the password, so nothing remains to be done here.
    @Post("/ui/login")
    HttpResponse<byte[]> login() {
        return Reply.json(200, "{}").toResponse();
    }

    @Post("/ui/inspect")
    HttpResponse<byte[]> inspect() {
        return Reply.json(200, page.inspection().get()).toResponse();
    }

    @Post("/ui/forward")
    HttpResponse<byte[]> forward(
            Caller caller, HttpRequest<?> request, @Body @Nullable String body) {
        return CommandBody.required(request, body)
                .withScalars(fields -> page.forward(caller, fields))
                .toResponse();
    }
}
