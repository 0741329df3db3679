package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepAction.ExecutionResult;
import io.tamada.features.operations.model.StepCheck;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The steps of an in-place restore. The target of each step is the member that restores the
/// backup. If that member has gone, another one checks the step, and fails or undoes it.
///
/// No step before `switch-timeline` changes the data of any member.
final class InPlaceSteps {

    static final String BEGIN = "begin";
    static final String PREPARE = "prepare-copy";
    static final String STOP = "stop-servers";
    static final String ARCHIVE = "archive-present-state";
    static final String SWITCH = "switch-timeline";
    static final String START = "start-primary";
    static final String REJOIN = "rejoin-standbys";

    /// The keys of the operation's notes.
    static final String TIMELINE = "timeline";

    static final String FORMER_TIMELINE = "former_timeline";
    static final String FORMER_END = "former_end";
    private static final String CHECKPOINT = "checkpoint";

    private static final String BARRIER_LOST =
            "The key tamada/restore in etcd was changed by somebody else.";

    private interface StepInspection {
        StepCheck of(DurableOperation operation, OperationStep step)
                throws BackupException, InterruptedException;
    }

    private interface StepWork {
        void on(DurableOperation operation) throws BackupException, InterruptedException;
    }

    /// @param site null if any member can run the step.
    private record RestoreAction(
            @Nullable RestoreSite site, StepInspection inspection, StepWork work, StepAction undo)
            implements StepAction {

        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return site == null
                    || site.name().equals(step.target())
                    || !site.wasPresent(step.target());
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step)
                throws InterruptedException {
            try {
                return inspection.of(operation, step);
            } catch (BackupException failure) {
                return StepCheck.waiting(failure.reason());
            }
        }

        @Override
        public ExecutionResult execute(DurableOperation operation, OperationStep step)
                throws InterruptedException {
            try {
                work.on(operation);
                return new ExecutionResult.Finished();
            } catch (BackupException failure) {
                return new ExecutionResult.Unsuccessful(failure.reason());
            }
        }
    }

    private final RestoreSite site;

    InPlaceSteps(RestoreSite site) {
        this.site = site;
    }

    Map<String, StepAction> actions() {
        StepAction nothing = StepAction.NOTHING_TO_UNDO;
        var reportFailure =
                new RestoreAction(
                        null,
                        (it, _) ->
                                once(it, EventKind.RESTORE_FAILED, "The cluster keeps its data."),
                        this::reportFailure,
                        nothing);
        var removeCopy =
                new RestoreAction(
                        site, this::checkRemoved, it -> site.removeFiles(it.id()), nothing);
        var release = new RestoreAction(null, this::checkReleased, this::release, nothing);
        return Map.of(
                BEGIN,
                        new RestoreAction(
                                site, local(this::checkBegun), this::reportStart, reportFailure),
                PREPARE,
                        new RestoreAction(
                                site,
                                local(this::checkPrepared),
                                it -> site.prepareCopy(it.id(), request(it), hasPrimary(it)),
                                removeCopy),
                STOP, new RestoreAction(site, local(this::checkStopped), this::stop, release),
                ARCHIVE,
                        new RestoreAction(
                                site, local(this::checkArchived), _ -> archive(), nothing),
                SWITCH, new RestoreAction(site, this::checkSwitched, this::switchTimeline, nothing),
                START, new RestoreAction(site, this::checkStarted, this::start, nothing),
                REJOIN, new RestoreAction(null, (_, _) -> checkRejoined(), _ -> {}, nothing));
    }

    /// Restricts a check to the restoring member. The step fails if that member has gone.
    private StepInspection local(StepInspection inspection) {
        return (operation, step) -> {
            if (site.name().equals(step.target())) {
                return inspection.of(operation, step);
            }
            return site.view().member(step.target()) == null
                    ? StepCheck.fail(
                            "%s, which was restoring the backup, is down.".formatted(step.target()))
                    : StepCheck.waiting("Waiting for " + step.target() + ".");
        };
    }

    private StepCheck checkBegun(DurableOperation operation, OperationStep step)
            throws BackupException {
        String obstacle = obstacle(operation, site.view());
        return obstacle != null
                ? StepCheck.fail(obstacle)
                : once(operation, EventKind.RESTORE_STARTED, "All members support the restore.");
    }

    /// Returns why the restore cannot continue while the servers are still running, or null.
    private @Nullable String obstacle(DurableOperation operation, ClusterView view) {
        LeaderKey leader = view.leader();
        if (hasPrimary(operation)
                && (leader == null || !leader.name().value().equals(site.name()))) {
            return site.name() + " is no longer the leader.";
        } else if (!hasPrimary(operation) && !InPlaceRules.isStranded(view)) {
            return "A member with the data of the previous restore has returned.";
        }
        String obstacle = InPlaceRules.obstacle(view);
        return obstacle == null ? site.obstacle(view) : obstacle;
    }

    private StepCheck checkPrepared(DurableOperation operation, OperationStep step)
            throws BackupException {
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
            // Another attempt may take hours, and would find the same damage.
            return StepCheck.fail(step.error());
        }
        return whenPossible(
                operation,
                site.view(),
                site.name() + " is restoring the backup. The cluster's data is unchanged.");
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
        if (!site.name().equals(step.target())) {
            return StepCheck.skip(step.target() + " removes the copy when it returns.");
        }
        return site.hasFiles(operation.id())
                ? StepCheck.execute("Removing the copy.")
                : StepCheck.done("The copy is removed.");
    }

    private StepCheck checkStopped(DurableOperation operation, OperationStep step)
            throws BackupException {
        ClusterView view = site.view();
        if (holdsBarrier(operation, view)) {
            return site.isStopped() && view.runningServers().isEmpty()
                    ? StepCheck.done("All servers have stopped.")
                    : StepCheck.waiting("Waiting for the servers to stop.");
        }
        Timeline timeline = timeline(operation);
        if (!timeline.equals(view.claimedTimeline())
                || !view.history().current().isBefore(timeline)) {
            return StepCheck.fail("A server has been promoted since the restore began.");
        }
        return whenPossible(operation, view, "Stopping the primary, and then the standbys.");
    }

    private void stop(DurableOperation operation) throws BackupException, InterruptedException {
        if (hasPrimary(operation)) {
            site.prepareShutdown();
        }
        // The write depends on this view. If the view is unsuitable, the next check says why.
        ClusterView view = site.view();
        if (timeline(operation).equals(view.claimedTimeline())
                && obstacle(operation, view) == null) {
            require(site.barrier().stopServers(view, operation.id()));
        }
    }

    private StepCheck checkReleased(DurableOperation operation, OperationStep step)
            throws BackupException {
        return holdsBarrier(operation, site.view())
                ? StepCheck.execute("Letting the servers start again.")
                : StepCheck.done("The members start their servers again.");
    }

    private void release(DurableOperation operation) throws BackupException {
        ClusterView view = site.view();
        if (holdsBarrier(operation, view)) {
            require(site.barrier().releaseServers(view));
        }
    }

    private StepCheck checkArchived(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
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

    private StepCheck whileRunning(DurableOperation operation) throws BackupException {
        return holdsBarrier(operation, site.view())
                ? StepCheck.waiting("Waiting for the server to stop.")
                : StepCheck.fail(BARRIER_LOST);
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
            throws BackupException, InterruptedException {
        ClusterView view = site.view();
        Timeline timeline = timeline(operation);
        if (view.restore().minimumTimeline().equals(timeline)) {
            return StepCheck.done(
                    "Only a member on timeline %s or later can become the leader."
                            .formatted(timeline));
        } else if (!holdsBarrier(operation, view)) {
            return StepCheck.fail(BARRIER_LOST);
        }
        StepCheck execute = StepCheck.execute("Passing the point of no return.");
        return step.executed()
                ? execute
                : local((_, _) -> lastCheck(operation, execute)).of(operation, step);
    }

    /// Verifies the results of the earlier steps again, because the agent may have been restarted.
    private StepCheck lastCheck(DurableOperation operation, StepCheck proceed)
            throws BackupException, InterruptedException {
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

    private void switchTimeline(DurableOperation operation) throws BackupException {
        ClusterView view = site.view();
        if (holdsBarrier(operation, view)) {
            var member = new MemberName(operation.steps().getFirst().target());
            Lsn checkpoint = Lsn.parse(Objects.requireNonNull(operation.notes().get(CHECKPOINT)));
            require(site.barrier().switchTo(view, timeline(operation), member, checkpoint));
        }
    }

    private StepCheck checkStarted(DurableOperation operation, OperationStep step)
            throws BackupException {
        ClusterView view = site.view();
        Member primary = view.runningPrimary();
        if (site.hasFiles(operation.id())) {
            return StepCheck.execute("Moving the copy into the data directory.");
        } else if (primary != null && !view.restore().excludes(primary.timeline())) {
            return once(
                    operation,
                    EventKind.RESTORE_COMPLETED,
                    primary.name() + " is running as the primary.");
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
            site.event(EventKind.RESTORE_COMPLETED, summary(operation), operation.actor());
        }
    }

    private StepCheck checkRejoined() throws BackupException {
        ClusterView view = site.view();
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

    static String summary(DurableOperation operation) {
        Map<String, String> notes = operation.notes();
        String restored =
                "The cluster was restored to %s, and continues on timeline %s."
                        .formatted(request(operation).shown(), notes.get(TIMELINE));
        return hasPrimary(operation)
                ? restored
                        + " To return to the state before the restore, run: tamada restore --in-place --at %s --timeline %s"
                                .formatted(notes.get(FORMER_END), notes.get(FORMER_TIMELINE))
                : restored;
    }

    static void require(WriteResult result) throws BackupException {
        switch (result) {
            case WriteResult.Done() -> {}
            case WriteResult.Refused(String reason) ->
                    throw new BackupException("A change in etcd was refused: " + reason);
            case WriteResult.Unknown(String reason) ->
                    throw new BackupException("A request to etcd has failed: " + reason);
        }
    }

    private static boolean holdsBarrier(DurableOperation operation, ClusterView view) {
        return operation.id().equals(view.restore().stoppedBy());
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
