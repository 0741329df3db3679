package io.tamada.rest.status;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.ClusterDocument;
import io.tamada.rest.document.ErrorDocument;
import io.tamada.rest.document.HistoryDocument;
import io.tamada.rest.document.MembershipDocument;
import io.tamada.rest.health.HealthVerdict;
import io.tamada.rest.http.ReadApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/// Reports the state of the cluster as this member last read it from etcd.
@Controller
@RequiresAccess(AccessLevel.PUBLIC)
final class ClusterController {

    private final ReadApi api;
    private final AccessPort access;

    ClusterController(ReadApi api, Optional<AccessPort> access) {
        this.access = access.orElse(AccessPort.NONE);
        this.api = api;
    }

    /// Lists the members of the cluster.
    @Get("/cluster")
    @ApiResponse(
            responseCode = "200",
            description = "The members and their states.",
            content = @Content(schema = @Schema(implementation = ClusterDocument.class)))
    HttpResponse<?> cluster() {
        MembershipStatus nodes = api.membership();
        Snapshot snapshot = api.snapshot();
        if (snapshot != null && snapshot.view() != null) {
            return HttpResponse.ok(
                    ClusterDocument.of(api.header(), snapshot, snapshot.view(), nodes));
        }
        return HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE)
                .body(
                        new ErrorDocument(
                                HealthVerdict.NO_CLUSTER_VIEW.message(),
                                nodes == null ? null : MembershipDocument.of(nodes)));
    }

    /// Lists the timeline switches of the cluster. Each row has the timeline that ended, the WAL
    /// position in bytes, the reason and, if they are known, the time and the new leader.
    ///
    /// @return The rows, oldest first.
    @Get("/history")
    List<List<Object>> history() {
        return withView(503, (_, view) -> HistoryDocument.of(view.history()));
    }

    /// Shows the dynamic configuration.
    @Get("/config")
    @ApiResponse(
            responseCode = "200",
            description = "The configuration as it is stored in etcd.",
            content = @Content(schema = @Schema(ref = "DynamicConfiguration")))
    String config(Caller caller) {
        ClusterConfig config = withView(502, (_, view) -> view).config();
        if (config == null) {
            throw unavailable(502, "there is no configuration in etcd");
        }
        return access.visibleConfig(caller.account(), config.json());
    }

    /// Lists the members that a leader must reach in failsafe mode.
    ///
    /// @return The API URLs by member name.
    @Get("/failsafe")
    Map<String, String> failsafeMembers() {
        return withView(
                502,
                (snapshot, view) -> {
                    if (!snapshot.config().failsafeMode()) {
                        throw unavailable(502, "failsafe mode is disabled");
                    }
                    return view.failsafe().urls();
                });
    }

    private <T> T withView(int statusWithoutView, BiFunction<Snapshot, ClusterView, T> document) {
        Snapshot snapshot = api.snapshot();
        if (snapshot == null || snapshot.view() == null) {
            throw unavailable(statusWithoutView, HealthVerdict.NO_CLUSTER_VIEW.message());
        }
        return document.apply(snapshot, snapshot.view());
    }

    /// Patroni responds with 502 on some of these endpoints, and with 503 on the others.
    private static ProblemException unavailable(int status, String message) {
        return new ProblemException(status, "unavailable", message);
    }
}
