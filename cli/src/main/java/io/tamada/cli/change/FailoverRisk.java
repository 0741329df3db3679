package io.tamada.cli.change;

import io.tamada.command.ControlCommand.ClusterContext;
import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.PeerProbe;
import io.tamada.rest.peer.PeerDocument;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;

/// Finds out what a manual failover may lose.
final class FailoverRisk {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    private FailoverRisk() {}

    static PromotionVerdict of(ClusterContext place, MemberName candidate) {
        ClusterView view = place.view();

        return PromotionRule.decide(
                PromotionFacts.ManualFailover.gather(
                        candidate,
                        Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS),
                        view,
                        members -> peers(place).query(members, QUERY_TIMEOUT)));
    }

    /// Queries the members with the credentials of the command.
    static PeerProbe peers(ClusterContext place) {
        return (members, timeout) -> {
            MemberApi api = place.api().withTimeout(timeout);
            return members.stream().map(it -> report(api, it)).toList();
        };
    }

    private static PeerReport report(MemberApi api, Member member) {
        MemberApi.MemberApiResponse response = api.get(member, "/patroni");
        return response.isSuccess()
                ? PeerDocument.report(
                        member.name(), response.text().getBytes(StandardCharsets.UTF_8))
                : new PeerReport.Unreachable(member.name(), response.text());
    }
}
