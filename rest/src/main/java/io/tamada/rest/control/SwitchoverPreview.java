package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.port.PeerProbe;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Applies the checks of `POST /switchover` without making the request.
///
/// @param candidate null to leave the choice to the cluster.
/// @param site the site from which the candidate is chosen; null for any.
public record SwitchoverPreview(
        PeerProbe peers,
        ClusterView view,
        String leader,
        @Nullable String candidate,
        @Nullable String site) {

    /// Returns null if a member can take over.
    ///
    /// @param scheduledAt null for a switchover that happens at once.
    public @Nullable String whyRefused(@Nullable String scheduledAt, Instant now) {
        boolean isPaused = view.config() != null && view.config().pause();
        CommandResponse refused =
                LeaderRequests.whyRefused(
                        LeaderRequests.LeaderAction.SWITCHOVER,
                        leader,
                        candidate,
                        scheduledAt,
                        isPaused);
        if (refused != null) {
            return refused.text();
        }
        if (scheduledAt != null
                && Schedule.parse(scheduledAt, "switchover", now)
                        instanceof Schedule.Refused(CommandResponse response)) {
            return response.text();
        }
        CandidateCheck.CandidateRefusal refusal = check().refusal();
        return refusal == null ? null : (refusal.message() + "\n" + refusal.reasons()).strip();
    }

    /// Returns null unless the leader would wait for the copy of a logical slot.
    public @Nullable String whySlotsAreNotReady() {
        return check().slotRefusal();
    }

    private CandidateCheck check() {
        var options =
                new FailoverRequest.FailoverOptions(
                        new StopOptions(Duration.ZERO, false), false, null, site, false);
        return new CandidateCheck(
                peers, new FailoverRequest(leader, candidate, null, null, 0, options), view);
    }
}
