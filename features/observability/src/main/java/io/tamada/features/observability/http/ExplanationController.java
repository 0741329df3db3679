package io.tamada.features.observability.http;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.observability.Observability;
import io.tamada.features.observability.monitoring.ClusterOverview;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.document.ClusterDocument;
import io.tamada.rest.health.HealthVerdict;
import io.tamada.rest.http.ReadApi;
import java.time.Instant;
import java.util.List;

/// Explains the state of this member and of the cluster to operators.
@Controller
@RequiresAccess(AccessLevel.PUBLIC)
final class ExplanationController {

    private final ReadApi api;
    private final RunningFeatures features;

    ExplanationController(ReadApi api, RunningFeatures features) {
        this.api = api;
        this.features = features;
    }

    /// Explains the current decision of this member and the latest changes of leader.
    ///
    /// @return The explanation.
    @Get("/why")
    WhyDocument why() {
        Snapshot snapshot = api.snapshot();
        if (snapshot == null) {
            throw noClusterView();
        }
        // The decision is also shown if the feature has failed.
        Observability feature = features.find(Observability.class);
        return WhyDocument.of(
                api.header(),
                snapshot,
                Instant.now(),
                feature == null ? null : feature.ruleSince(snapshot),
                feature == null ? List.of() : feature.terms());
    }

    /// Shows the health of the cluster for the dashboard.
    ///
    /// @return The overview.
    @Get("/ui/overview")
    ClusterOverview overview() {
        Snapshot snapshot = api.snapshot();
        if (snapshot == null || snapshot.view() == null) {
            throw noClusterView();
        }
        var cluster = ClusterDocument.of(api.header(), snapshot, snapshot.view(), api.membership());
        return features.get(Observability.class)
                .monitoring()
                .overview(snapshot, ApiJson.MAPPER.valueToTree(cluster));
    }

    private static ProblemException noClusterView() {
        return ProblemException.unavailable(HealthVerdict.NO_CLUSTER_VIEW.message());
    }
}
