package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StopAllServers;
import io.tamada.rest.api.UnavailableException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The steps of an in-place restore. The target of each step is the member that restores the
/// backup. If that member has gone, another one checks the step, and fails or undoes it.
///
/// No step before `switch-timeline` changes the data of any member.
record InPlaceSteps(ClusterAccess cluster, RepositoryNumber number, RestoreSite site) {

    static final String BEGIN = "begin";
    static final String PREPARE = "prepare-copy";
    static final String STOP = StopAllServers.ACTION;
    static final String ARCHIVE = "archive-present-state";
    static final String SWITCH = "switch-timeline";
    static final String START = "start-primary";
    static final String REJOIN = "rejoin-standbys";

    /// The keys of the operation's notes.
    static final String TIMELINE = "timeline";

    static final String FORMER_TIMELINE = "former_timeline";
    static final String FORMER_END = "former_end";
    private static final String PRIMARY_TIMELINE = "primary_timeline";
    private static final String CHECKPOINT = "checkpoint";

    Map<String, StepAction> actions() {
        var reportFailure =
                StepDefinition.of(
                        (it, _) ->
                                once(it, EventKind.RESTORE_FAILED, "The cluster keeps its data."),
                        this::reportFailure);
        var removeCopy =
                StepDefinition.of(this::checkRemoved, it -> site.removeFiles(it.id()))
                        .prefersTarget(cluster);
        var stop =
                new StopAllServers(
                        cluster,
                        this::beforeStop,
                        this::prepareShutdown,
                        (_, view) ->
                                StopAllServers.allStopped(
                                        site.isStopped() && view.runningServers().isEmpty()));
        return Map.of(
                BEGIN,
                        local(StepDefinition.of(this::checkBegun, this::reportStart))
                                .undoneBy(reportFailure),
                PREPARE,
                        local(
                                        StepDefinition.of(
                                                this::checkPrepared,
                                                it ->
                                                        site.prepareCopy(
                                                                it.id(),
                                                                request(it),
                                                                hasPrimary(it))))
                                .undoneBy(removeCopy),
                STOP, local(stop),
                ARCHIVE, local(StepDefinition.of(this::checkArchived, _ -> archive())),
                SWITCH,
                        StepDefinition.of(this::checkSwitched, this::switchTimeline)
                                .prefersTarget(cluster),
                START, StepDefinition.of(this::checkStarted, this::start).prefersTarget(cluster),
                REJOIN, (_, _) -> checkRejoined());
    }

    /// Restricts a step to the restoring member. The step fails if that member has gone.
    private StepDefinition local(StepAction action) {
        return StepDefinition.of(action)
                .onTarget(
                        cluster,
                        (_, step) ->
                                StepCheck.fail(
                                        "%s, which was restoring the backup, is down."
                                                .formatted(step.target())));
    }

    private StepCheck checkBegun(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        String obstacle = obstacle(operation, cluster.view());
        return obstacle != null
                ? StepCheck.fail(obstacle)
                : once(operation, EventKind.RESTORE_STARTED, "All members support the restore.");
    }

    /// Returns why the restore cannot continue while the servers are still running, or null.
    private @Nullable String obstacle(DurableOperation operation, ClusterView view) {
        LeaderKey leader = view.leader();
        if (hasPrimary(operation)
                && (leader == null || !leader.name().value().equals(cluster.name()))) {
            return cluster.name() + " is no longer the leader.";
        } else if (!hasPrimary(operation) && !InPlaceRules.isStranded(view)) {
            return "A member with the data of the previous restore has returned.";
        }
        String obstacle = InPlaceRules.obstacle(number, view);
        return obstacle == null ? site.obstacle(view) : obstacle;
    }

    private StepCheck checkPrepared(DurableOperation operation, OperationStep step)
            throws BackupException, UnavailableException {
        RestoreSite.RecoveredCopy copy = site.copy(operation.id());
        if (copy != null) {
            return StepCheck.done(
                            "The copy has reached the target, and has begun timeline %s. %s"
                                    .formatted(copy.timeline(), String.join(" ", copy.notices()))
                                    .strip())
                    .noting(
                            Map.of(
                                    TIMELINE,
                                    copy.timeline().toString(),
                                    CHECKPOINT,
                                    copy.checkpoint().toString()));
        } else if (step.failures() > 0) {
            // Another attempt may take hours, and would find the same damage. A change of leader
            // makes the recovery fail too, with an error that does not name that cause.
            String obstacle = obstacle(operation, cluster.view());
            return StepCheck.fail(obstacle == null ? step.error() : obstacle + " " + step.error());
        }
        return whenPossible(
                operation,
                cluster.view(),
                cluster.name() + " is restoring the backup. The cluster's data is unchanged.");
    }

    private StepCheck whenPossible(DurableOperation operation, ClusterView view, String message) {
        String obstacle = obstacle(operation, view);
        if (obstacle != null) {
            return StepCheck.fail(obstacle);
        }
        return hasPrimary(operation) && view.runningPrimary() == null
                ? StepCheck.waiting("The primary is not running.")
                : StepCheck.execute(message);
    }

    private StepCheck checkRemoved(DurableOperation operation, OperationStep step) {
        if (!cluster.name().equals(step.target())) {
            return StepCheck.skip(step.target() + " removes the copy when it returns.");
        }
        return site.hasFiles(operation.id())
                ? StepCheck.execute("Removing the copy.")
                : StepCheck.done("The copy is removed.");
    }

    private StepCheck beforeStop(DurableOperation operation, ClusterView view) {
        Timeline timeline = timeline(operation);
        if (!timeline.equals(view.claimedTimeline())
                || !view.history().current().isBefore(timeline)) {
            return StepCheck.fail("A server has been promoted since the restore began.");
        }
        return whenPossible(operation, view, StopAllServers.STOP.message());
    }

    private void prepareShutdown(DurableOperation operation)
            throws BackupException, InterruptedException {
        if (hasPrimary(operation)) {
            site.prepareShutdown();
        }
    }

    private StepCheck checkArchived(DurableOperation operation, OperationStep step)
            throws BackupException, UnavailableException, InterruptedException {
        if (!site.isStopped()) {
            return whileRunning(operation);
        }
        RestoreSite.WalEnd end = site.walEnd();
        if (end == null) {
            return StepCheck.fail(
                    "The primary was not shut down cleanly, so its last commits may be missing from the archive.");
        }
        return step.executed() && site.isRestorable(end)
                ? StepCheck.done(
                                "The archive has every commit of timeline %d, up to %s."
                                        .formatted(end.timeline(), end.lastRecord()))
                        .noting(notes(end))
                : StepCheck.execute("Archiving the remaining WAL.");
    }

    private StepCheck whileRunning(DurableOperation operation) throws UnavailableException {
        return StopAllServers.holdsBarrier(operation, cluster.view())
                ? StepCheck.waiting("Waiting for the server to stop.")
                : StepCheck.fail(StopAllServers.BARRIER_LOST);
    }

    private void archive() throws BackupException, InterruptedException {
        RestoreSite.WalEnd end = site.walEnd();
        if (end != null) {
            site.archive(end);
        }
    }

    private static Map<String, String> notes(RestoreSite.WalEnd end) {
        return Map.of(
                FORMER_TIMELINE,
                Integer.toString(end.timeline()),
                FORMER_END,
                end.lastRecord().toString());
    }

    private StepCheck checkSwitched(DurableOperation operation, OperationStep step)
            throws Exception {
        ClusterView view = cluster.view();
        Timeline timeline = timeline(operation);
        if (view.restore().minimumTimeline().equals(timeline)) {
            return StepCheck.done(
                    "Only a member on timeline %s or later can become the leader."
                            .formatted(timeline));
        } else if (!StopAllServers.holdsBarrier(operation, view)) {
            return StepCheck.fail(StopAllServers.BARRIER_LOST);
        }
        StepCheck execute = StepCheck.execute("Passing the point of no return.");
        return step.executed()
                ? execute
                : local((_, _) -> lastCheck(operation, execute)).check(operation, step);
    }

    /// Verifies the results of the earlier steps again, because the agent may have been restarted.
    private StepCheck lastCheck(DurableOperation operation, StepCheck proceed)
            throws BackupException, UnavailableException, InterruptedException {
        if (!site.isStopped()) {
            return whileRunning(operation);
        } else if (site.copy(operation.id()) == null) {
            return StepCheck.fail("The restored copy is missing.");
        } else if (!hasPrimary(operation)) {
            return proceed;
        }
        RestoreSite.WalEnd end = site.walEnd();
        return end != null && operation.notes().entrySet().containsAll(notes(end).entrySet())
                ? proceed
                : StepCheck.fail("The server has run again after its WAL was archived.");
    }

    private void switchTimeline(DurableOperation operation) throws UnavailableException {
        ClusterView view = cluster.view();
        if (StopAllServers.holdsBarrier(operation, view)) {
            var member = new MemberName(operation.steps().getFirst().target());
            Lsn checkpoint = Lsn.parse(Objects.requireNonNull(operation.notes().get(CHECKPOINT)));
            ClusterAccess.require(
                    cluster.barrier().switchTo(view, timeline(operation), member, checkpoint));
        }
    }

    private StepCheck checkStarted(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        ClusterView view = cluster.view();
        Member primary = view.runningPrimary();
        if (site.hasFiles(operation.id())) {
            return StepCheck.execute("Moving the copy into the data directory.");
        } else if (primary != null && !view.restore().excludes(primary.timeline())) {
            StepCheck started =
                    once(
                            operation,
                            EventKind.RESTORE_COMPLETED,
                            primary.name() + " is running as the primary.");
            // A member that had no leader lock is promoted, which begins a further timeline.
            Map<String, String> notes = new HashMap<>(started.notes());
            notes.put(
                    PRIMARY_TIMELINE,
                    Objects.requireNonNullElse(primary.timeline(), timeline(operation)).toString());
            return started.noting(notes);
        } else if (view.member(step.target()) == null) {
            return StepCheck.fail(
                    "%s is down, and no other member has the restored data. Start it. If it is lost, run tamada operation cancel %s --abandon, and then repeat the restore."
                            .formatted(step.target(), operation.id()));
        }
        ClusterConfig config = view.config();
        return StepCheck.waiting(
                config != null && config.pause()
                        ? "The cluster is paused, so the primary is not started. Run tamada cluster resume."
                        : "Waiting for the primary to start.");
    }

    private void start(DurableOperation operation) throws BackupException, InterruptedException {
        if (site.hasFiles(operation.id())) {
            site.install(operation.id());
        } else {
            site.event(EventKind.RESTORE_COMPLETED, summary(number, operation), operation.actor());
        }
    }

    private StepCheck checkRejoined() throws UnavailableException {
        ClusterView view = cluster.view();
        if (view.leader() == null) {
            return StepCheck.skip(
                    "The cluster has lost its leader. The standbys rejoin when it has one.");
        }
        List<String> rejoining = InPlaceRules.rejoining(view);
        if (!rejoining.isEmpty()) {
            return StepCheck.waiting(
                    "Waiting for %s to be rewound or re-cloned."
                            .formatted(String.join(", ", rejoining)));
        }
        List<String> stuck = view.memberNames(Member::hasGivenUpRejoining);
        return StepCheck.done(
                stuck.isEmpty()
                        ? "No standby is left to wait for."
                        : "%s cannot rejoin the cluster. Run tamada why."
                                .formatted(String.join(", ", stuck)));
    }

    private void reportStart(DurableOperation operation) {
        site.event(
                EventKind.RESTORE_STARTED,
                "An in-place restore to %s has started.".formatted(request(operation).shown()),
                operation.actor());
    }

    private void reportFailure(DurableOperation operation) {
        site.event(
                EventKind.RESTORE_FAILED,
                "The in-place restore was undone, and the cluster keeps its data. "
                        + operation.result(),
                operation.actor());
    }

    /// Asks for one execution, which reports the event, and completes the step afterward.
    private static StepCheck once(DurableOperation operation, EventKind event, String message) {
        String key = event.name().toLowerCase(Locale.ROOT);
        return operation.notes().containsKey(key)
                ? StepCheck.done(message)
                : StepCheck.execute(message).noting(Map.of(key, "reported"));
    }

    static String summary(RepositoryNumber number, DurableOperation operation) {
        Map<String, String> notes = operation.notes();
        String restored =
                "The cluster was restored to %s, and continues on timeline %s."
                        .formatted(
                                request(operation).shown(),
                                notes.getOrDefault(PRIMARY_TIMELINE, notes.get(TIMELINE)));
        return hasPrimary(operation)
                ? restored
                        + " To return to the state before the restore, run: %s --in-place --at %s --timeline %s"
                                .formatted(
                                        number.command("restore"),
                                        notes.get(FORMER_END),
                                        notes.get(FORMER_TIMELINE))
                : restored;
    }

    /// See [InPlaceRules#isStranded] for a restore without a primary.
    private static boolean hasPrimary(DurableOperation operation) {
        return operation.steps().stream().anyMatch(step -> step.action().equals(ARCHIVE));
    }

    private static Timeline timeline(DurableOperation operation) {
        return new Timeline(
                Integer.parseInt(Objects.requireNonNull(operation.notes().get(TIMELINE))));
    }

    private static InPlaceRestoreRequest request(DurableOperation operation) {
        return OperationParameters.of(operation, InPlaceRestoreRequest.class);
    }
}
