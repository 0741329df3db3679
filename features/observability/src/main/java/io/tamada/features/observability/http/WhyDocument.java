package io.tamada.features.observability.http;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.Decision;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.rest.document.DocumentHeader;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The current decision of a member, and the reasons for the latest changes of leader.
///
/// @param time the current time on the member.
/// @param leads whether this member is the leader.
/// @param whyNot why this member is not eligible as the leader.
/// @param storeFailure why etcd is unreachable.
/// @param leaders the last ten terms of leaders, oldest first.
public record WhyDocument(
        String scope,
        String member,
        String version,
        Instant time,
        CurrentDecision decision,
        boolean leads,
        @Nullable String leader,
        @Nullable String whyNot,
        @Nullable String storeFailure,
        List<TermDocument> leaders) {

    private static final int MAX_TERMS = 10;

    /// The rule that is in effect on the member.
    ///
    /// @param because the facts that made the rule apply.
    public record CurrentDecision(
            String rule, String sentence, @Nullable String because, @Nullable Instant since) {}

    /// A period in which one member was the leader.
    public record TermDocument(
            String leader, long timeline, TermBoundary began, @Nullable TermBoundary ended) {

        static TermDocument of(LeaderTerm term) {
            return new TermDocument(
                    term.leader().value(),
                    term.timeline(),
                    TermBoundary.of(term.began()),
                    term.ended() == null ? null : TermBoundary.of(term.ended()));
        }
    }

    /// The time at which a term began or ended, and the rule that caused it.
    public record TermBoundary(String at, String rule, String sentence, @Nullable String because) {

        static TermBoundary of(LeaderTerm.Transition transition) {
            return new TermBoundary(
                    transition.at(),
                    transition.rule(),
                    transition.message(),
                    transition.because().isEmpty() ? null : transition.because());
        }
    }

    static WhyDocument of(
            DocumentHeader header,
            Snapshot snapshot,
            Instant now,
            @Nullable Instant since,
            List<LeaderTerm> terms) {
        Decision decision = snapshot.decision();
        ClusterView view = snapshot.view();
        return new WhyDocument(
                header.scope(),
                header.member().value(),
                header.productVersion(),
                now.truncatedTo(ChronoUnit.MILLIS),
                new CurrentDecision(
                        decision.rule().code(),
                        decision.rule().message(),
                        decision.because().isEmpty() ? null : decision.because(),
                        since == null ? null : since.truncatedTo(ChronoUnit.MILLIS)),
                snapshot.lease() instanceof LeaderLease.Held,
                view == null || view.leader() == null ? null : view.leader().name().value(),
                snapshot.whyNot(),
                snapshot.storeFailure(),
                terms.stream()
                        .skip(Math.max(0, terms.size() - MAX_TERMS))
                        .map(TermDocument::of)
                        .toList());
    }
}
