package io.tamada.features.api;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;

/// Connects to the leader's server as the superuser, from any member.
public final class LeaderSessions {

    private LeaderSessions() {}

    /// @throws ProblemException if the cluster has no leader.
    public static SqlSession open(FeatureContext context, ClusterView view, Duration timeout)
            throws SqlFailure {
        Member leader = view.leaderMember();
        HostPort server = leader == null ? null : HostPort.ofUrl(leader.connUrl(), 5432);
        if (leader == null || server == null) {
            throw ProblemException.unavailable("The cluster has no running primary.");
        }
        LocalInstance local = context.server();
        return leader.name().equals(context.settings().name())
                ? SqlSession.local(local.sessions(), local.settings().roles().superuser(), timeout)
                : SqlSession.remote(
                        local.sessions(),
                        new Upstream(server.host(), server.port()),
                        local.settings().roles().superuser(),
                        timeout);
    }
}
