package io.tamada.features.regions.change;

import io.tamada.command.StandbyPromotion;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepMove;
import io.tamada.features.regions.link.ArchiveFetch;
import io.tamada.features.regions.link.LeaderServer;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionConfig;
import io.tamada.features.regions.link.RegionContact;
import io.tamada.features.regions.link.RegionRules;
import io.tamada.features.regions.link.RegionState;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.features.regions.link.RegionText;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `region-promote`, which makes this region the primary one without the consent of
/// the other. Its lock is its own, because an interrupted switch may be waiting for that region.
public record PromoteOperation(LocalRegion region, InstantSource clock) implements OperationKind {

    public static final String KIND = "region-promote";

    private static final String CHECK = "check";
    private static final String REPLAY = "replay-archive";
    private static final String PROMOTE = "promote";

    /// The notes with the replayed position, and with the number of checks that have seen it.
    private static final String POSITION = "position";

    private static final String SEEN = "seen";

    /// The note with the timeline after which the new one begins.
    private static final String TIMELINE = "claimed_timeline";

    /// The note that exists if the operation has begun in the standby region.
    private static final String AS_STANDBY = "as_standby";

    /// The server's request to a repository that hangs ends before this many checks.
    private static final int MAX_STALLED_CHECKS = 15;

    /// The server gets this many checks to apply the configuration and to try the repository.
    private static final int MIN_CHECKS = 3;

    /// The operation has no parameters.
    public record PromoteRequest() {}

    public static PlanResult plan(ClusterView view) {
        return plan(view, "is not compared with this region", List.of());
    }

    /// Plans with what the leader knows about the other region, and says what may be lost.
    public static PlanResult plan(ClusterView view, RegionStatus status, Instant now) {
        boolean isUnlinked = RegionStatus.UNLINKED.equals(status.otherRole());
        boolean isUnreported = RegionStatus.UNREPORTED.equals(status.otherRole());
        if (status.otherWritable() && !mayIgnoreWrites(status.knownRole(), isUnlinked)) {
            return new PlanResult.NotPossible(
                    otherIsWritable(status.other(), isUnlinked, isUnreported));
        }
        return plan(
                view,
                state(
                        status.problem() == null || isUnlinked || isUnreported,
                        status.otherWritable()),
                RegionText.possibleLoss(status, now).lines().toList());
    }

    private static PlanResult plan(ClusterView view, String state, List<String> details) {
        PlanResult refusal = RegionSteps.refusal(view);
        if (refusal != null) {
            return refusal;
        }
        return new PlanResult.Planned(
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
                        OperationStep.of(PROMOTE, "", "Promote this region", Duration.ofMinutes(10))
                                .withIrreversible(true)),
                // No other operation may keep a region from replacing a lost one.
                ResourceClaims.replacing(ClusterResource.REGION_TERM),
                Stream.concat(Stream.of(verdict(view, state).warning()), details.stream())
                        .toList());
    }

    /// Only a switch makes the other region confirm the end of its WAL, so this verdict is never
    /// safe.
    private static PromotionVerdict verdict(ClusterView view, String state) {
        RegionLink link = RegionLink.of(view.config());
        return StandbyPromotion.verdict(
                link == null ? "the other region" : "the region " + link.other(),
                state,
                view.leaderMember());
    }

    private static String state(boolean responds, boolean isWritable) {
        if (!responds) {
            return "is unreachable";
        }
        return isWritable ? "is an independent cluster" : "responds without a running primary";
    }

    /// A region that has stepped down cannot remove its link, so it has no other way to accept
    /// writes again after the other region has become an independent cluster.
    private static boolean mayIgnoreWrites(@Nullable RegionRole own, boolean isUnlinked) {
        return isUnlinked && own == RegionRole.STEPPING_DOWN;
    }

    /// Explains why a region is not promoted while the other one accepts writes.
    private static String otherIsWritable(String other, boolean isUnlinked, boolean isUnreported) {
        String finding = "The region %s is responding, and accepts writes. ".formatted(other);
        if (isUnlinked) {
            return finding
                    + "It has removed the link. To make this region an independent cluster, run tamada cluster region remove and tamada cluster promote.";
        }
        return finding
                + (isUnreported
                        ? "It does not report its state, so run tamada doctor there. To replace it, stop its nodes first."
                        : "To move the primary here without losing a commit, run tamada cluster region switch.");
    }

    /// Returns null unless the other region accepts writes.
    private static @Nullable StepMove refusal(RegionState own, RegionContact other) {
        return other.isWritable() && !mayIgnoreWrites(own.role(), other.isUnlinked())
                ? StepMove.fail(
                        otherIsWritable(
                                own.link().other(),
                                other.isUnlinked(),
                                other instanceof RegionContact.StateWithheld))
                : null;
    }

    /// The operator has confirmed one promotion, so any other ends this operation. The undo of a
    /// switch also ends the term, but promotes nobody.
    private static boolean isStillConfirmed(RegionLink link, DurableOperation operation) {
        int term = RegionSteps.term(operation);
        return link.term() == term
                || (link.term() == term + 1
                        && !link.mayAcceptWrites()
                        && operation.notes().containsKey(AS_STANDBY));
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
                CHECK, RegionSteps.whileLinked(region, _ -> check()),
                REPLAY, RegionSteps.onLeader(region, this::replay),
                PROMOTE, RegionSteps.onLeader(region, this::promote));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "This is the primary region now. When the other region returns, it becomes read-only; then run tamada cluster region follow there.";
    }

    private StepMove check() throws UnavailableException {
        RegionContact other = region.contact();
        RegionState own = region.state();
        StepMove refusal = refusal(own, other);
        if (refusal != null) {
            return refusal;
        } else if (!own.readOnly()) {
            return StepMove.fail("This is the primary region already.");
        }
        Map<String, String> notes = new HashMap<>();
        notes.put(RegionSteps.TERM, Integer.toString(own.link().term()));
        if (own.role() == RegionRole.STANDBY) {
            notes.put(AS_STANDBY, "true");
        }
        return StepMove.of(
                StepCheck.done(
                                other instanceof RegionContact.NoResponse(String reason)
                                        ? reason
                                        : "The other region %s."
                                                .formatted(state(true, other.isWritable())))
                        .noting(notes));
    }

    private StepMove replay(DurableOperation operation)
            throws UnavailableException, InterruptedException {
        RegionConfig config = region.config();
        int term = config.requireLink().term();
        if (!isStillConfirmed(config.requireLink(), operation)) {
            return StepMove.fail("A region has been promoted since this operation began.");
        } else if (!config.hasRepository()) {
            return StepMove.of(StepCheck.skip("The cluster has no backup repository."));
        } else if (config.hasUpstream() && operation.notes().containsKey(POSITION)) {
            return StepMove.fail(otherIsWritable(config.requireLink().other(), false, false));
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
        boolean hasStopped = seen >= (server.atEnd() ? MIN_CHECKS : MAX_STALLED_CHECKS);
        StepCheck goesOn =
                StepCheck.waiting("Replaying the archived WAL.")
                        .noting(
                                Map.of(
                                        POSITION,
                                        position,
                                        SEEN,
                                        Integer.toString(Math.min(seen, MAX_STALLED_CHECKS))));
        return StepMove.of(hasStopped ? askRepository(goesOn, position) : goesOn);
    }

    /// The server cannot tell a slow repository from the end of the WAL, so the agent asks too. A
    /// promotion first replays the segments that have been copied.
    private StepCheck askRepository(StepCheck goesOn, String position)
            throws UnavailableException, InterruptedException {
        return switch (region.fetchArchivedWal()) {
            case ArchiveFetch.More() -> goesOn;
            case ArchiveFetch.End(String segment) ->
                    StepCheck.done(
                            "This region has all archived WAL, which ends before the segment %s."
                                    .formatted(segment));
            case ArchiveFetch.Failed(String reason) ->
                    StepCheck.skip(
                            "Archived commits after %s may be lost, because %s."
                                    .formatted(position, reason));
        };
    }

    private StepMove promote(DurableOperation operation) throws UnavailableException {
        RegionState own = region.state();
        if (!isStillConfirmed(own.link(), operation)) {
            return own.role() == RegionRole.PRIMARY
                    ? RegionSteps.promoted(own)
                    : StepMove.of(
                            StepCheck.abandon(
                                    "The other region has been promoted since this operation began."));
        }
        // The other region may have returned while this operation was interrupted.
        RegionContact other = region.contact();
        StepMove refusal = refusal(own, other);
        LeaderServer server = own.leader();
        int term = own.link().term();
        if (refusal != null) {
            return StepMove.of(StepCheck.abandon(refusal.check().message()));
        } else if (server == null) {
            return StepMove.waiting("Waiting for the leader's server.");
        }
        // Two regions that are both promoted must not choose the same number. A superseded region
        // has also missed the numbers that the other one has skipped.
        int gaps =
                (own.link().name().compareTo(own.link().other()) < 0 ? 1 : 2)
                        + (own.role() == RegionRole.SUPERSEDED ? 3 : 0);
        int first = server.timeline() + PromotionRule.SKIPPED_TIMELINES * gaps;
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
                    RegionConfig stored =
                            region.update(
                                    operation.actor(),
                                    config -> RegionRules.force(config, term, clock.instant()));
                    if (!stored.isReadOnly()) {
                        String state =
                                state(
                                        !(other instanceof RegionContact.NoResponse),
                                        other.isWritable());
                        region.cluster()
                                .record(
                                        EventKind.PROMOTION_FORCED,
                                        server.member(),
                                        verdict(view, state).warning(),
                                        operation.actor());
                    }
                });
    }
}
