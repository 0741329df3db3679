package io.tamada.core.failover;

import io.tamada.core.failover.PromotionFacts.Source;
import io.tamada.core.failover.PromotionFacts.WalEnd;
import io.tamada.core.failover.PromotionVerdict.Risk;
import io.tamada.core.failover.PromotionVerdict.RiskKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a promotion can lose an acknowledged commit. Everything that turns a standby
/// into a primary asks this rule.
///
/// In a synchronous mode, nothing automatic promotes a server unless the verdict is safe. A command
/// may accept the risks: it prints them before it acts, records an event, and authorizes one
/// promotion.
public final class PromotionRule {

    private PromotionRule() {}

    public static PromotionVerdict decide(PromotionFacts facts) {
        return switch (facts) {
            case PromotionFacts.RecoveredEtcd recovered -> recoveredEtcd(recovered);
            case PromotionFacts.StandbyCluster standby -> standbyCluster(standby);
        };
    }

    private static PromotionVerdict recoveredEtcd(PromotionFacts.RecoveredEtcd facts) {
        return verdict(
                ("the copy of etcd on %s may be outdated, and the primary may have continued"
                                + " without its synchronous standbys")
                        .formatted(facts.node()),
                "the other nodes may be running, although they are unreachable from here");
    }

    private static PromotionVerdict standbyCluster(PromotionFacts.StandbyCluster facts) {
        String source = facts.sourceName();
        return switch (facts.source()) {
            case Source.Stopped(WalEnd end) -> verdict(whyLacking(facts, end), null);
            case Source.Writable(WalEnd written) ->
                    verdict(whyLacking(facts, written), source + " continues to accept writes");
            case Source.Unknown(String state) ->
                    verdict(
                            "%s %s, and may have written WAL after %s"
                                    .formatted(source, state, facts.own().position()),
                            source + " has not confirmed that it accepts no more writes");
        };
    }

    private static @Nullable String whyLacking(PromotionFacts.StandbyCluster facts, WalEnd end) {
        WalEnd own = facts.own();
        if (!own.timeline().equals(end.timeline())) {
            return "%s is on timeline %s, and this cluster is on timeline %s"
                    .formatted(facts.sourceName(), end.timeline(), own.timeline());
        }
        return own.position().isBefore(end.position())
                ? "this cluster lacks the last %d bytes of the WAL of %s"
                        .formatted(end.position().bytesSince(own.position()), facts.sourceName())
                : null;
    }

    private static PromotionVerdict verdict(
            @Nullable String missingCommits, @Nullable String otherPrimary) {
        List<Risk> risks = new ArrayList<>();
        if (missingCommits != null) {
            risks.add(new Risk(RiskKind.MISSING_COMMITS, missingCommits));
        }
        if (otherPrimary != null) {
            risks.add(new Risk(RiskKind.OTHER_PRIMARY, otherPrimary));
        }
        return new PromotionVerdict(risks);
    }
}
