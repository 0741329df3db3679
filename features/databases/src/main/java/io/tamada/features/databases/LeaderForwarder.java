package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.tamada.core.member.Member;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberClient;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Passes a request on to the leader, with the credentials of the client.
record LeaderForwarder(FeatureContext context, AgentPrimarySite site) {

    private static final Duration TIMEOUT = AgentPrimarySite.STATEMENT_TIMEOUT.plusSeconds(30);

    /// A read need not wait as long for a leader whose machine has failed.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    <T> T forward(Caller caller, HttpRequest<?> request, @Nullable Object body, Class<T> type) {
        Member leader = site.view().leaderMember();
        if (site.config().standbyCluster()) {
            throw new ProblemException(
                    409,
                    "standby_cluster",
                    "A standby cluster has no primary. Manage the databases in the cluster that it follows.");
        }

        if (leader == null
                || leader.name().value().equals(site.name())
                || MemberClient.isRelayed(request)) {
            throw new ProblemException(
                    503,
                    "no_primary",
                    "The cluster has no primary at the moment. Try again, or run tamada why.");
        }
        Duration timeout = request.getMethodName().equals("GET") ? READ_TIMEOUT : TIMEOUT;
        return context.cluster().members().relay(leader, caller, request, body, type, timeout);
    }
}
