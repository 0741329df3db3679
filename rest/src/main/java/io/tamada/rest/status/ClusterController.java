package io.tamada.rest.status;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.ClusterDocument;
import io.tamada.rest.document.MembershipPart;
import io.tamada.rest.document.SmallDocuments;
import io.tamada.rest.health.HealthVerdict;
import io.tamada.rest.http.Answer;
import io.tamada.rest.http.ReadApi;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;

/// Reports the state of the cluster as this member last read it from etcd.
@Controller
@RequiresAccess(AccessLevel.PUBLIC)
final class ClusterController {

    private final ReadApi api;

    ClusterController(ReadApi api) {
        this.api = api;
    }

    @Get("/cluster")
    HttpResponse<byte[]> cluster() {
        MembershipStatus nodes = api.membership();
        Snapshot snapshot = api.snapshot();
        if (snapshot != null && snapshot.view() != null) {
            return Answer.json(
                            200, ClusterDocument.of(api.header(), snapshot, snapshot.view(), nodes))
                    .toResponse();
        }
        String error = HealthVerdict.NO_CLUSTER_VIEW.sentence();
        return (nodes == null
                        ? Answer.error(503, error)
                        : Answer.json(503, MembershipPart.beginning(error, nodes)))
                .toResponse();
    }

    @Get("/ui/overview")
    HttpResponse<byte[]> overview() {
        return withView(
                503,
                (snapshot, view) -> {
                    byte[] cluster =
                            ClusterDocument.of(api.header(), snapshot, view, api.membership());
                    return Answer.json(
                            200,
                            api.monitoring()
                                    .overview(snapshot, cluster)
                                    .getBytes(StandardCharsets.UTF_8));
                });
    }

    @Get("/history")
    HttpResponse<byte[]> history() {
        return withView(503, (_, view) -> Answer.json(200, SmallDocuments.history(view.history())));
    }

    @Get("/config")
    HttpResponse<byte[]> config() {
        return withView(
                502,
                (_, view) ->
                        view.config() == null
                                ? Answer.error(502, "there is no configuration in the store")
                                : Answer.json(200, SmallDocuments.config(view.config().json())));
    }

    @Get("/failsafe")
    HttpResponse<byte[]> failsafeMembers() {
        return withView(
                502,
                (snapshot, view) ->
                        snapshot.config().failsafeMode()
                                ? Answer.json(200, SmallDocuments.failsafe(view))
                                : Answer.error(502, "failsafe mode is disabled"));
    }

    private HttpResponse<byte[]> withView(
            int statusWithoutView, BiFunction<Snapshot, ClusterView, Answer> document) {
        Snapshot snapshot = api.snapshot();
        return (snapshot == null || snapshot.view() == null
                        ? Answer.error(statusWithoutView, HealthVerdict.NO_CLUSTER_VIEW.sentence())
                        : document.apply(snapshot, snapshot.view()))
                .toResponse();
    }
}
