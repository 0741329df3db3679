package io.tamada.features.regions.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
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
import io.tamada.features.regions.link.HandoverRequest;
import io.tamada.features.regions.link.LeaderServer;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionContact;
import io.tamada.features.regions.link.RegionRules;
import io.tamada.features.regions.link.RegionState;
import io.tamada.features.regions.link.RegionText;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// The operation `region-switch`, which makes this standby region the primary one without losing a
/// commit. It runs in the region that is promoted, so the promotion and the undo exclude each other
/// by the operation's point of no return.
public record SwitchOperation(LocalRegion region) implements OperationKind {

    public static final String KIND = "region-switch";

    private static final String PREPARE = "prepare";
    private static final String DEMOTE = "demote";
    private static final String PROVE = "prove";
    private static final String PROMOTE = "promote";
    private static final String FOLLOW = "follow";

    /// The notes with the primary that is demoted, its timeline, and the end of its WAL.
    private static final String SOURCE = "source";

    private static final String TIMELINE = "timeline";
    private static final String END = "end";
    private static final String END_TIMELINE = "end_timeline";

    /// Writes stop only when this region can replay the rest within a moment.
    private static final long MAX_LAG_BYTES = 32L << 20;

    /// Limits each step during which no region accepts writes.
    private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(45);

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);

    /// The operation has no parameters.
    public record SwitchRequest() {}

    public static PlanResult plan(ClusterView view) {
        PlanResult refusal = RegionSteps.refusal(view);
        RegionLink link = RegionLink.of(view.config());
        if (refusal != null || link == null) {
            return Objects.requireNonNull(refusal);
        }
        RegionRole role = link.role(true);
        if (role != RegionRole.STANDBY) {
            return new PlanResult.NotPossible(
                    RegionText.role(role, link.name(), link.other())
                            + " Run tamada cluster region.");
        }
        String other = link.other();
        return new PlanResult.Planned(
                List.of(
                        OperationStep.of(PREPARE, "", "Check both regions", STEP_TIMEOUT),
                        OperationStep.of(DEMOTE, "", "Stop the writes in " + other, OUTAGE_TIMEOUT),
                        OperationStep.of(
                                PROVE,
                                "",
                                "Verify that %s has replayed the last record"
                                        .formatted(link.name()),
                                OUTAGE_TIMEOUT),
                        OperationStep.of(PROMOTE, "", "Promote " + link.name(), OUTAGE_TIMEOUT)
                                .withIrreversible(true),
                        OperationStep.of(
                                FOLLOW,
                                "",
                                "Wait until %s follows".formatted(other),
                                STEP_TIMEOUT)),
                ResourceClaims.replacing(ClusterResource.SERVERS),
                List.of());
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(parameters, SwitchRequest.class, _ -> plan(cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Duration checkInterval(OperationStep step) {
        return Duration.ofMillis(Set.of(PREPARE, FOLLOW).contains(step.action()) ? 250 : 50);
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                PREPARE, RegionSteps.onLeader(region, this::prepare),
                DEMOTE,
                        RegionSteps.onLeader(region, this::demote)
                                .undoneBy(RegionSteps.whileLinked(region, this::resume)),
                PROVE, RegionSteps.onLeader(region, this::prove),
                PROMOTE, RegionSteps.onLeader(region, this::promote),
                FOLLOW, RegionSteps.onLeader(region, this::follow));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "This is the primary region now, and no commit was lost. "
                + operation.steps().getLast().message();
    }

    private StepMove prepare(DurableOperation operation) throws UnavailableException {
        RegionState other = region.exchange();
        RegionState own = region.state();
        LeaderServer primary = other.primary();
        LeaderServer standby = own.leader();
        if (own.role() != RegionRole.STANDBY) {
            return StepMove.fail("This is no longer the standby region.");
        } else if (primary == null) {
            return StepMove.waiting(
                    "The region %s has no primary. If it is lost, run tamada cluster region promote."
                            .formatted(own.link().other()));
        } else if (standby == null
                || !standby.streaming()
                || standby.timeline() != primary.timeline()
                || primary.position() - standby.position() > MAX_LAG_BYTES) {
            return StepMove.waiting("Waiting for this region to catch up.");
        } else if (standby.copied() != null
                && primary.position() - standby.copied() > MAX_LAG_BYTES) {
            return StepMove.waiting("Waiting for a second member of this region to catch up.");
        }
        int term = other.link().term();
        // The checkpoint is harmless, and nothing shows later that it was written.
        region.request(request(HandoverRequest.HandoverAction.PREPARE, operation, term));
        return StepMove.of(
                StepCheck.done("This region streams from %s.".formatted(primary.member()))
                        .noting(
                                Map.of(
                                        RegionSteps.TERM,
                                        Integer.toString(term),
                                        SOURCE,
                                        primary.member(),
                                        TIMELINE,
                                        Integer.toString(primary.timeline()))));
    }

    private StepMove demote(DurableOperation operation) throws UnavailableException {
        RegionState other = region.exchange();
        if (isSteppingDown(other, operation)) {
            return StepMove.done("The region %s stops its primary.".formatted(other.link().name()));
        } else if (other.link().term() != RegionSteps.term(operation)) {
            return StepMove.fail("A region has been promoted since the switch began.");
        }
        return StepMove.execute(
                "Demoting the other region.",
                () ->
                        region.request(
                                request(
                                        HandoverRequest.HandoverAction.BEGIN,
                                        operation,
                                        RegionSteps.term(operation))));
    }

    private StepMove resume(DurableOperation operation) throws UnavailableException {
        int term = RegionSteps.term(operation);
        RegionLink own = region.config().requireLink();
        if (own.mayAcceptWrites()) {
            return StepMove.done("This region has been promoted by force.");
        }
        RegionContact contact = region.contact();
        if (contact.isUnlinked()) {
            return StepMove.done("The region %s has removed the link.".formatted(own.other()));
        }
        RegionState other = contact.requireState();
        if (other.link().term() == term) {
            return StepMove.execute(
                    "Letting the other region accept writes again.",
                    () ->
                            region.request(
                                    request(
                                            HandoverRequest.HandoverAction.CANCEL,
                                            operation,
                                            term)));
        }
        if (other.primary() != null) {
            return StepMove.done("The region %s accepts writes again.".formatted(own.other()));
        }
        // Only a member with the last commits may become the primary there, and it may be lost.
        String waiting = "Waiting for a primary in %s.".formatted(own.other());
        return operation.problem().endsWith(waiting)
                ? StepMove.of(
                        StepCheck.abandon(
                                "The switch was undone, but the region %s has no primary. Run tamada why there. If the member with its last commits is lost, run tamada cluster region promote here."
                                        .formatted(own.other())))
                : StepMove.waiting(waiting);
    }

    /// The former primary has been shut down cleanly, or has replayed its own WAL in recovery, so
    /// its position is the end of that WAL. Another member could lack commits.
    private StepMove prove(DurableOperation operation) throws UnavailableException {
        RegionState other = region.exchange();
        LeaderServer source = other.leader();
        if (!isSteppingDown(other, operation)) {
            return StepMove.fail("The other region is no longer stepping down.");
        } else if (source != null && !source.member().equals(operation.notes().get(SOURCE))) {
            return StepMove.fail(
                    "The leader of the other region has changed, and may lack the last commits.");
        } else if (source == null) {
            return StepMove.waiting(
                    "Waiting for %s of the other region to report the end of its WAL."
                            .formatted(operation.notes().get(SOURCE)));
        } else if (source.writable() || !source.atEnd()) {
            return StepMove.waiting("Waiting for the primary of the other region to stop.");
        }
        LeaderServer own = region.state().leader();
        String end = new Lsn(source.position()).toString();
        return own != null && isSafe(own, source.timeline(), source.position())
                ? StepMove.of(
                        StepCheck.done(
                                        "%s has replayed all WAL, up to %s."
                                                .formatted(own.member(), new Lsn(own.position())))
                                .noting(
                                        Map.of(
                                                END,
                                                end,
                                                END_TIMELINE,
                                                Integer.toString(source.timeline()))))
                : StepMove.waiting(
                        "Waiting for this region to replay the WAL up to %s.".formatted(end));
    }

    /// A second member must have the WAL too, in case the leader fails during its promotion.
    private static boolean isSafe(LeaderServer server, int timeline, long end) {
        long position =
                Math.min(server.position(), Objects.requireNonNullElse(server.copied(), end));
        return PromotionRule.decide(
                        new PromotionFacts.StandbyCluster(
                                "the other region",
                                new PromotionFacts.Source.Stopped(
                                        new PromotionFacts.WalPoint(
                                                new Timeline(timeline), new Lsn(end))),
                                new PromotionFacts.WalPoint(
                                        new Timeline(server.timeline()), new Lsn(position))))
                .isSafe();
    }

    private StepMove promote(DurableOperation operation) throws UnavailableException {
        RegionState own = region.state();
        int term = RegionSteps.term(operation);
        long end = Lsn.parse(Objects.requireNonNull(operation.notes().get(END))).value();
        if (own.role() == RegionRole.PRIMARY && own.link().handover().equals(operation.id())) {
            LeaderServer primary = own.primary();
            if (primary == null
                    || Integer.toString(primary.timeline())
                            .equals(operation.notes().get(TIMELINE))) {
                return StepMove.waiting("Waiting for the leader to leave recovery.");
            }
            return primary.forkedAt() >= end
                    ? RegionSteps.promoted(own)
                    : StepMove.of(
                            StepCheck.abandon(
                                    "The members with the last commits have failed during the switch. %s is the primary, and lacks the WAL after %s. Restore those commits from a backup with --timeline %s."
                                            .formatted(
                                                    primary.member(),
                                                    new Lsn(primary.forkedAt()),
                                                    operation.notes().get(TIMELINE))));
        } else if (own.link().term() != term) {
            return StepMove.of(
                    StepCheck.abandon(
                            "A region has been promoted by force. Run tamada cluster region."));
        }
        String timeline =
                operation.notes().getOrDefault(END_TIMELINE, operation.notes().get(TIMELINE));
        return own.leader() == null || !isSafe(own.leader(), Integer.parseInt(timeline), end)
                ? StepMove.waiting("Waiting for the leader to replay the last record.")
                : StepMove.execute(
                        "Promoting this region.",
                        () -> {
                            if (isStillStopped(operation)) {
                                region.promoteThisMember(
                                        operation.actor(),
                                        config ->
                                                RegionRules.completeSwitch(
                                                        config, term, operation.id()));
                            }
                        });
    }

    /// The proof may be old, and the other region may have been promoted by force since.
    private boolean isStillStopped(DurableOperation operation) {
        try {
            return isSteppingDown(region.exchange(), operation);
        } catch (UnavailableException _) {
            return false;
        }
    }

    /// The agents keep working on this, so the operation does not hold its lock after a timeout.
    private StepMove follow(DurableOperation operation) throws UnavailableException {
        if (!operation.problem().isEmpty()) {
            return StepMove.of(
                    StepCheck.abandon(
                            "This is the primary region now, and no commit was lost, but the other region does not follow yet. Run tamada why there."));
        }
        RegionState other = region.exchange();
        LeaderServer own = region.state().leader();
        return other.role() == RegionRole.STANDBY
                        && other.leader() != null
                        && other.leader().streaming()
                        && own != null
                        && other.leader().timeline() == own.timeline()
                ? StepMove.done("The region %s follows it.".formatted(other.link().name()))
                : StepMove.waiting("Waiting for the other region to stream.");
    }

    private static boolean isSteppingDown(RegionState other, DurableOperation operation) {
        return other.role() == RegionRole.STEPPING_DOWN
                && other.link().handover().equals(operation.id());
    }

    private HandoverRequest request(
            HandoverRequest.HandoverAction action, DurableOperation operation, int term)
            throws UnavailableException {
        return new HandoverRequest(
                action,
                region.config().requireLink().id(),
                term,
                operation.id(),
                operation.actor());
    }
}
