package io.tamada.core.failover;

import java.util.List;
import java.util.stream.Collectors;

/// The answer of [PromotionRule]. Without a risk, the server has every acknowledged commit, and no
/// other server can acknowledge one.
public record PromotionVerdict(List<Risk> risks) {

    public static final PromotionVerdict SAFE = new PromotionVerdict(List.of());

    public enum RiskKind {
        /// The server may lack commits that have been acknowledged.
        MISSING_COMMITS,
        /// Another server may acknowledge commits after the promotion.
        OTHER_PRIMARY
    }

    /// @param reason a clause that can follow "because".
    public record Risk(RiskKind kind, String reason) {}

    public PromotionVerdict {
        risks = List.copyOf(risks);
    }

    public boolean isSafe() {
        return risks.isEmpty();
    }

    public boolean hasEveryCommit() {
        return risks.stream().noneMatch(risk -> risk.kind() == RiskKind.MISSING_COMMITS);
    }

    /// Returns the reasons as one clause, for a line of the log.
    public String reasons() {
        return risks.stream().map(Risk::reason).collect(Collectors.joining("; "));
    }

    /// Returns what a command prints before it acts, and what its event says. The text is empty if
    /// the promotion is safe.
    public String warning() {
        return risks.stream().map(PromotionVerdict::sentence).collect(Collectors.joining(" "));
    }

    private static String sentence(Risk risk) {
        return switch (risk.kind()) {
            case MISSING_COMMITS ->
                    "Acknowledged commits may be lost, because " + risk.reason() + ".";
            case OTHER_PRIMARY ->
                    "Another primary may accept commits that the new one will not have, because "
                            + risk.reason()
                            + ".";
        };
    }
}
