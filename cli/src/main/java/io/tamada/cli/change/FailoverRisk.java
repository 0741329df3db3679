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
import io.tamada.rest.peer.PeerDocument;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Finds out what a manual failover may lose.
final class FailoverRisk {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    private FailoverRisk() {}

    static PromotionVerdict of(ClusterContext place, MemberName candidate) {
        ClusterView view = place.view();
        MemberApi api = place.api().withTimeout(QUERY_TIMEOUT);
        // While the leader lock is held, the positions of the members prove nothing.
        List<PeerReport> reports =
                view.leader() == null
                        ? view.members().stream().map(it -> report(api, it)).toList()
                        : List.of();
        return PromotionRule.decide(
                new PromotionFacts.ManualFailover(
                        candidate,
                        Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS),
                        view,
                        reports));
    }

    private static PeerReport report(MemberApi api, Member member) {
        MemberApi.MemberApiResponse response = api.get(member, "/patroni");
        return response.isSuccess()
                ? PeerDocument.report(
                        member.name(), response.text().getBytes(StandardCharsets.UTF_8))
                : new PeerReport.Unreachable(member.name(), response.text());
    }
}
