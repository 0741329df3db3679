package io.tamada.features.operations;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.restart.ClusterAccess;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.RestServerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the cluster and calls its members with the connections and credentials of this agent.
final class AgentClusterAccess implements ClusterAccess {

    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(3);

    private final FeatureContext context;
    private final ControlStore store;

    /// The agent must be connected to etcd.
    AgentClusterAccess(FeatureContext context) {
        this.context = context;
        this.store =
                new PatroniControlStore(
                        Objects.requireNonNull(context.etcd()).kv(),
                        context.settings().namespace(),
                        context.settings().scope());
    }

    @Override
    public @Nullable ClusterView view() {
        return store.read(ETCD_TIMEOUT) instanceof ControlStore.ClusterReadResult.Seen seen
                ? seen.view()
                : null;
    }

    @Override
    public List<MemberResponse> send(
            List<Member> members,
            String method,
            String path,
            @Nullable String body,
            String actor,
            Duration timeout) {
        RestServerSettings.BasicAuth login =
                method.equals("GET") ? null : context.restSettings().login();
        var request =
                new PeerRequest(
                        method,
                        path,
                        login == null ? null : "Basic " + login.encoded(),
                        body,
                        actor.isEmpty() ? null : actor);
        return context.http().send(members, request, timeout).stream()
                .map(
                        result ->
                                switch (result) {
                                    case WebRequests.WebResult.Responded(int status, String text) ->
                                            new MemberResponse(status, text);
                                    case WebRequests.WebResult.NoResponse(String reason) ->
                                            new MemberResponse(0, reason);
                                })
                .toList();
    }
}
