package io.tamada.rest.status;

import io.micronaut.http.HttpHeaders;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Header;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.WhyDocument;
import io.tamada.rest.health.HealthVerdict;
import io.tamada.rest.http.Answer;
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

    /// Agents compare WAL positions in a leader race, so they wait for a new reading. With quorum
    /// commit, only one standby may have the latest acknowledged transaction, and its position of a
    /// second ago would let another standby be promoted without that transaction.
    @Get("/patroni")
    HttpResponse<byte[]> status(@Header(HttpHeaders.USER_AGENT) @Nullable String client)
            throws InterruptedException {
        if (client == null || !(client.startsWith("Tamada/") || client.startsWith("Patroni/"))) {
            return api.status().toResponse();
        }
        Monotonic demanded = api.demandReading();
        while (!api.isReadSince(demanded) && !api.isLate(demanded)) {
            Thread.sleep(POLL_INTERVAL);
        }
        return api.statusReadSince(demanded).toResponse();
    }

    @Get("/metrics")
    HttpResponse<byte[]> metrics() {
        return api.metrics().toResponse();
    }

    @Get("/why")
    HttpResponse<byte[]> why() {
        Snapshot snapshot = api.snapshot();
        return (snapshot == null
                        ? Answer.error(503, HealthVerdict.NO_CLUSTER_VIEW.sentence())
                        : Answer.json(
                                200, WhyDocument.of(api.header(), snapshot, api.agent().why())))
                .toResponse();
    }
}
