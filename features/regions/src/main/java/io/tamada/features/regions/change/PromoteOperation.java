package io.tamada.features.regions.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.features.regions.link.LeaderServer;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionConfig;
import io.tamada.features.regions.link.RegionRules;
import io.tamada.features.regions.link.RegionState;
import io.tamada.features.regions.shared.RegionRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The operation `region-promote`, which makes this region the primary one without the consent of
/// the other. Its lock is its own, because an interrupted switch may be waiting for that region.
public record PromoteOperation(LocalRegion region) implements OperationKind {

    public static final String KIND = "region-promote";

    private static final String CHECK = "check";
    private static final String REPLAY = "replay-archive";
    private static final String PROMOTE = "promote";

    /// The notes with the replayed position, and with the number of checks that have seen it.
    private static final String POSITION = "position";

    private static final String SEEN = "seen";

    /// The note with the timeline after which the new one begins.
    private static final String TIMELINE = "claimed_timeline";

    /// A request to a repository that hangs ends before this many checks.
    private static final int MAX_STALLED_CHECKS = 15;

    /// The server gets this many checks to apply the configuration and to try the repository.
    private static final int MIN_CHECKS = 3;

    /// The other region may have had failovers that this one has not seen. pg_rewind and the
    /// archive cannot tell two timelines with the same number apart, so this many numbers are
    /// skipped.
    private static final int UNKNOWN_PROMOTIONS = 25;

    /// The operation has no parameters.
    public record PromoteRequest() {}

    public static PlanResult plan(ClusterView view) {
        return Objects.requireNonNullElseGet(
                RegionSteps.refusal(view),
                () ->
                        new PlanResult.Planned(
                                List.of(
                                        OperationStep.of(
                                                CHECK,
                                                "",
                                                "Check that the other region has no primary",
                                                Duration.ofMinutes(1)),
                                        OperationStep.of(
                                                REPLAY,
                                                "",
                                                "Replay the WAL that only the backup repository has",
                                                Duration.ofDays(1)),
                                        OperationStep.of(
                                                        PROMOTE,
                                                        "",
                                                        "Promote this region",
                                                        Duration.ofMinutes(10))
                                                .withIrreversible(true)),
                                Set.of(KIND),
                                List.of()));
    }

    /// Explains why a region is not promoted while the other one accepts writes.
    public static String otherIsWritable(String other) {
        return "The region %s is responding, and accepts writes. To move the primary here without losing a commit, run tamada cluster region switch."
                .formatted(other);
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(parameters, PromoteRequest.class, _ -> plan(cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Duration checkInterval(OperationStep step) {
        return Duration.ofMillis(step.action().equals(REPLAY) ? 1000 : 250);
    }

    /// A standby region that is not promoted after all streams again as soon as it can.
    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                CHECK, StepDefinition.ofRule(_ -> check()),
                REPLAY, RegionSteps.onLeader(region, this::replay),
                PROMOTE, RegionSteps.onLeader(region, this::promote));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "This is the primary region now. When the other region returns, it becomes read-only; then run tamada cluster region follow there.";
    }

    private StepMove check() throws UnavailableException {
        String finding;
        try {
            RegionState other = region.exchange();
            if (other.primary() != null) {
                return StepMove.fail(otherIsWritable(other.link().name()));
            }
            finding = "The other region is responding, but has no primary.";
        } catch (UnavailableException | ProblemException failure) {
            finding = String.valueOf(failure.getMessage());
        }
        return StepMove.of(
                StepCheck.done(finding)
                        .noting(
                                Map.of(
                                        RegionSteps.TERM,
                                        Integer.toString(region.config().requireLink().term()))));
    }

    private StepMove replay(DurableOperation operation) throws UnavailableException {
        RegionConfig config = region.config();
        int term = RegionSteps.term(operation);
        if (config.requireLink().term() != term) {
            return StepMove.fail("A region has been promoted since this operation began.");
        } else if (!config.hasRepository()) {
            return StepMove.of(StepCheck.skip("The cluster has no backup repository."));
        } else if (config.hasUpstream() && operation.notes().containsKey(POSITION)) {
            return StepMove.fail(otherIsWritable(config.requireLink().other()));
        } else if (config.hasUpstream() || !config.usesRepository()) {
            // A connection to a lost machine would keep the server from reading the archive.
            return StepMove.execute(
                    "Ending the connection to the other region.",
                    () -> {
                        var _ =
                                region.update(
                                        operation.actor(),
                                        it -> {
                                            if (it.requireLink().term() == term) {
                                                it.detach();
                                                it.useRepository();
                                            }
                                        });
                    });
        }
        LeaderServer server = region.state().leader();
        if (server == null) {
            return StepMove.waiting("Waiting for the leader's server.");
        }
        if (!server.replayWait().isEmpty()) {
            return StepMove.of(
                    StepCheck.waiting("The %s.".formatted(server.replayWait()))
                            .noting(Map.of(SEEN, "0")));
        }
        String position = new Lsn(server.position()).toString();
        int seen =
                position.equals(operation.notes().get(POSITION))
                        ? Integer.parseInt(operation.notes().getOrDefault(SEEN, "0")) + 1
                        : 1;
        if (server.atEnd() && seen >= MIN_CHECKS) {
            return StepMove.done(
                    "The repository has no WAL after %s, or cannot be read from here."
                            .formatted(position));
        }
        return StepMove.of(
                seen >= MAX_STALLED_CHECKS
                        ? StepCheck.skip(
                                "The repository is not responding, so the WAL ends at %s."
                                        .formatted(position))
                        : StepCheck.waiting("Replaying the archived WAL.")
                                .noting(Map.of(POSITION, position, SEEN, Integer.toString(seen))));
    }

    private StepMove promote(DurableOperation operation) throws UnavailableException {
        RegionState own = region.state();
        int term = RegionSteps.term(operation);
        LeaderServer server = own.leader();
        if (own.link().term() != term) {
            return own.role() == RegionRole.PRIMARY
                    ? RegionSteps.promoted(own)
                    : StepMove.of(
                            StepCheck.abandon(
                                    "The other region has been promoted since this operation began."));
        } else if (server == null) {
            return StepMove.waiting("Waiting for the leader's server.");
        }
        // Two regions that are both promoted must not choose the same number. A superseded region
        // has also missed the numbers that the other one has skipped.
        int gaps =
                (own.link().name().compareTo(own.link().other()) < 0 ? 1 : 2)
                        + (own.role() == RegionRole.SUPERSEDED ? 3 : 0);
        int first = server.timeline() + UNKNOWN_PROMOTIONS * gaps;
        var timeline =
                new Timeline(
                        Integer.parseInt(
                                operation.notes().getOrDefault(TIMELINE, Integer.toString(first))));
        return new StepMove(
                StepCheck.execute("Promoting this region.")
                        .noting(Map.of(TIMELINE, timeline.toString())),
                () -> {
                    ClusterView view = region.cluster().view();
                    if (view.claimedTimeline() == null
                            || view.claimedTimeline().isBefore(timeline)) {
                        ClusterAccess.require(
                                region.cluster().barrier().claimTimeline(view, timeline));
                    }
                    var _ =
                            region.update(
                                    operation.actor(),
                                    config -> RegionRules.promote(config, term, ""));
                });
    }
}
