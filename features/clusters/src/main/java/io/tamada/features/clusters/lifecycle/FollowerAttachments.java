package io.tamada.features.clusters.lifecycle;

import io.tamada.features.clusters.host.ClusterRelay;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The attachments of applications to a follower. Their logins are created in the source, from
/// which they are replicated.
record FollowerAttachments(HostMachine host, String source, String follower) {

    private record AttachedLogin(
            String application, String database, String cluster, String prefix) {}

    /// Returns why the follower cannot be destroyed, or null. If neither cluster responds, the
    /// attachments cannot be removed and do not work either, so they are no obstacle.
    @Nullable String obstacleToDestruction() {
        List<AttachedLogin> attached = read(source, "other_attachments");
        attached = attached == null ? read(follower, "attachments") : attached;
        return attached == null || attached.isEmpty()
                ? null
                : "Applications are attached to the follower %s. Detach them first: %s"
                        .formatted(
                                follower,
                                attached.stream()
                                        .map(it ->
                                                "tamada db detach %s --app %s --cluster %s"
                                                        .formatted(
                                                                it.database(),
                                                                it.application(),
                                                                follower))
                                        .distinct()
                                        .collect(Collectors.joining("; ")));
    }

    /// Checks that the source no longer has the logins. Unfollowing must not depend on the source,
    /// so the step is skipped if the source does not respond or has refused.
    StepCheck checkRevocation(boolean hasFailed) {
        List<AttachedLogin> attached = read(source, "other_attachments");
        if (attached == null || (hasFailed && !attached.isEmpty())) {
            return StepCheck.skip(
                    "%1$s cannot be changed now, so it keeps any logins of the applications that are attached to %2$s. Remove them later with tamada db detach."
                            .formatted(source, follower));
        }
        return attached.isEmpty()
                ? StepCheck.done(
                        "The applications of %s have no logins in %s.".formatted(follower, source))
                : StepCheck.execute("Revoking the logins.");
    }

    /// Revokes the logins in the source. The follower must have been promoted, so that it keeps
    /// them.
    void revoke(String actor) throws IOException {
        try {
            for (AttachedLogin login :
                    Objects.requireNonNullElse(
                            read(source, "other_attachments"), List.<AttachedLogin>of())) {
                String path =
                        "/v1/databases/%s/attachments/%s?prefix=%s&follower=%s&cluster=%s"
                                .formatted(
                                        login.database(),
                                        login.application(),
                                        login.prefix(),
                                        follower,
                                        URLEncoder.encode(source, StandardCharsets.UTF_8));
                var _ =
                        new ClusterRelay(host)
                                .send(
                                        source,
                                        HostedClusters.RelayedRequest.of(
                                                "DELETE", path, null, actor));
            }
        } catch (ProblemException refusal) {
            throw new IOException(refusal.problem().detail(), refusal);
        }
    }

    /// Returns null if the cluster does not respond.
    private @Nullable List<AttachedLogin> read(String cluster, String field) {
        try {
            return new ClusterRelay(host)
                    .send(cluster, HostedClusters.RelayedRequest.get("/v1/databases"))
                    .path("databases")
                    .valueStream()
                    .flatMap(database -> database.path(field).valueStream())
                    .map(it -> ApiJson.convert(it, AttachedLogin.class))
                    .filter(it -> it.cluster().equals(follower))
                    .toList();
        } catch (ProblemException _) {
            return null;
        }
    }
}
