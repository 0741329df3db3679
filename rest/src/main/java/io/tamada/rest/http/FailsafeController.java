package io.tamada.rest.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Acknowledges a leader that has lost its connection to etcd.
@Controller
@RequiresAccess(AccessLevel.MEMBER)
final class FailsafeController {

    private final FailsafeApi failsafe;

    FailsafeController(FailsafeApi failsafe) {
        this.failsafe = failsafe;
    }

    @Post("/failsafe")
    HttpResponse<byte[]> acknowledgeLeader(@Body @Nullable String body) {
        return failsafe.post(body == null ? "" : body).toResponse();
    }
}
