package io.tamada.rest.status;

import io.micronaut.http.HttpHeaders;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Header;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.StatusDocument;
import io.tamada.rest.http.ReadApi;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reports the state of this member.
@Controller
@RequiresAccess(AccessLevel.PUBLIC)
final class MemberStatusController {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final ReadApi api;

    MemberStatusController(ReadApi api) {
        this.api = api;
    }

    /// Shows the status of this member.
    @Get("/patroni")
    @RequiresAccess(AccessLevel.OPEN)
    @ApiResponse(
            responseCode = "200",
            description = "The status of this member.",
            content = @Content(schema = @Schema(implementation = StatusDocument.class)))
    HttpResponse<byte[]> status(@Header(HttpHeaders.USER_AGENT) @Nullable String client)
            throws InterruptedException {
        if (client == null || !(client.startsWith("Tamada/") || client.startsWith("Patroni/"))) {
            return api.status().toResponse();
        }
        // Agents compare WAL positions in a leader race, so they wait for a new reading. With
        // quorum commit, only one standby may have the latest acknowledged transaction, and its
        // position of a second ago would let another standby be promoted without that transaction.
        Monotonic demanded = api.demandReading();
        while (!api.isReadSince(demanded) && !api.isLate(demanded)) {
            Thread.sleep(POLL_INTERVAL);
        }
        return api.statusReadSince(demanded).toResponse();
    }

    /// Exports the metrics of this member.
    @Get("/metrics")
    @ApiResponse(
            responseCode = "200",
            description = "The metrics in the Prometheus text format.",
            content = @Content(mediaType = "text/plain", schema = @Schema(type = "string")))
    HttpResponse<byte[]> metrics() {
        return api.metrics().toResponse();
    }
}
