package io.tamada.features.rotation;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Shows the state of the cluster secret. A rotation consists of durable operations of the kind
/// `rotate-secret`, which `POST /v1/operations` starts.
@Controller(ClusterSecretStatus.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class ClusterSecretController {

    private final RunningFeatures features;

    ClusterSecretController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns how far this member has followed a rotation of the cluster secret.
    ///
    /// @param refresh `true` makes the member read the secret store again, after it has responded.
    @Get
    ClusterSecretStatus getClusterSecretStatus(@QueryValue("refresh") @Nullable String refresh) {
        return features.get(RotationFeature.class).clusterSecret("true".equals(refresh));
    }
}
