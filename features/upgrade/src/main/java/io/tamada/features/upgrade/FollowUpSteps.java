package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepState;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The steps that follow the switch to another major version. None of them can be undone.
record FollowUpSteps(UpgradeEffects site) {

    private static final String START = "start-primary";
    private static final String BACKUPS = "update-backups";
    private static final String EXTENSIONS = "update-extensions";
    private static final String STATISTICS = "gather-statistics";
    private static final String STANDBYS = "clone-standbys";

    /// Work on the primary, which returns the result of its step.
    private interface PrimaryWork {
        StepCheck run(VersionChange change) throws IOException, SqlFailure, InterruptedException;
    }

    /// @param source the member that has the data of the version that takes over.
    static List<OperationStep> planned(String source, boolean isUpgrade) {
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        START, source, "Start the primary on " + source, Duration.ofMinutes(10)));
        if (isUpgrade) {
            steps.add(
                    OperationStep.of(
                            STATISTICS,
                            "",
                            "Gather optimizer statistics",
                            UpgradeRules.LONG_TIMEOUT));
            steps.add(
                    OperationStep.of(
                            EXTENSIONS, "", "Update the extensions", UpgradeRules.LONG_TIMEOUT));
        }
        // The primary cannot archive its WAL before this step.
        steps.add(
                1,
                OperationStep.of(
                        BACKUPS, "", "Update the backup repository", Duration.ofMinutes(10)));
        steps.add(
                OperationStep.of(STANDBYS, "", "Re-clone the standbys", UpgradeRules.LONG_TIMEOUT));
        return steps;
    }

    Map<String, StepAction> actions() {
        return Map.of(
                START, StepDefinition.of(this::checkStarted, this::reportChange),
                BACKUPS, onPrimary(BACKUPS, "run pgbackrest stanza-upgrade", _ -> updateBackups()),
                STATISTICS,
                        onPrimary(
                                STATISTICS,
                                "run vacuumdb --all --analyze-in-stages",
                                change -> site.analyze(change.major())),
                EXTENSIONS,
                        onPrimary(
                                EXTENSIONS,
                                "run ALTER EXTENSION ... UPDATE",
                                _ -> site.updateExtensions()),
                STANDBYS, (operation, _) -> checkStandbys(operation));
    }

    private VersionChange change(ClusterView view) throws IOException {
        VersionChange change = view.versionChange();
        if (change == null) {
            throw new IOException("The key tamada/upgrade is missing in etcd.");
        }
        return change;
    }

    private StepCheck checkStarted(DurableOperation operation, OperationStep step)
            throws IOException {
        ClusterView view = site.cluster().view();
        Member primary = view.runningPrimary();
        VersionChange change = change(view);
        // The record of a former primary may not show yet that its server has stopped.
        MemberUpgradeReport report = primary == null ? null : site.reportOf(view, primary.name());
        if (primary != null && report != null && change.system().value().equals(report.system())) {
            String message =
                    "%s is the primary, and runs PostgreSQL %d."
                            .formatted(primary.name(), change.major());
            return step.executed() ? StepCheck.done(message) : StepCheck.execute(message);
        }
        return checkWithoutPrimary(operation, view, StepCheck::fail);
    }

    /// @param ifLost gives the result from the advice for a lost primary. A step that can take
    ///     hours only waits, because the problem of a failed step is shown until the step is
    ///     complete.
    private StepCheck checkWithoutPrimary(
            DurableOperation operation, ClusterView view, Function<String, StepCheck> ifLost)
            throws IOException {
        VersionChange change = change(view);
        if (view.leader() == null && UpgradeRules.isDataLost(view, site.reports(view.members()))) {
            return ifLost.apply(
                    "%s is down, and no other member has the data of PostgreSQL %d. Start it."
                                    .formatted(change.source(), change.major())
                            + (change.isRollback()
                                    ? ""
                                    : " If it is lost, run tamada operation cancel %s --abandon, and then tamada upgrade rollback."
                                            .formatted(operation.id())));
        }
        ClusterConfig config = view.config();
        return StepCheck.waiting(
                config != null && config.pause()
                        ? "The cluster is paused, so the primary is not started. Run tamada cluster resume."
                        : "Waiting for the primary to start.");
    }

    private void reportChange(DurableOperation operation) throws IOException {
        site.cluster()
                .record(
                        EventKind.VERSION_CHANGED,
                        "",
                        describe(change(site.cluster().view())),
                        operation.actor());
    }

    static String describe(VersionChange change) {
        return "The cluster was %s from PostgreSQL %d to %d."
                .formatted(
                        change.isRollback() ? "rolled back" : "upgraded",
                        change.formerMajor(),
                        change.major());
    }

    /// An operation that is past its point of no return would repeat a failing step forever, so the
    /// step is left to the operator instead.
    private StepAction onPrimary(String action, String remedy, PrimaryWork work) {
        return StepDefinition.of(
                        (operation, step) -> {
                            StepCheck result = site.results().remove(operation.id() + action);
                            if (result != null) {
                                return result;
                            } else if (!site.isPrimaryLeader()) {
                                return checkWithoutPrimary(
                                        operation, site.cluster().view(), StepCheck::waiting);
                            }
                            return step.failures() > 1
                                    ? StepCheck.skip(
                                            "This has failed, so %s yourself. %s"
                                                    .formatted(remedy, step.error()))
                                    : StepCheck.execute("Running on %s.".formatted(site.name()));
                        },
                        operation ->
                                site.results()
                                        .put(
                                                operation.id() + action,
                                                work.run(change(site.cluster().view()))))
                .runsIf((_, _) -> site.isPrimaryLeader() || hadNoLeader());
    }

    /// Without a leader, any agent takes the step, so that the operation can say what is wrong.
    private boolean hadNoLeader() {
        ClusterView view = site.cluster().lastView();
        return !view.members().isEmpty() && view.leader() == null;
    }

    /// Returns the messages of the steps that were left to the operator, each on a new line.
    static String leftOver(DurableOperation operation) {
        return operation.steps().stream()
                .filter(step -> step.state() == StepState.SKIPPED)
                .map(step -> "\n%s: %s".formatted(step.description(), step.message()))
                .collect(Collectors.joining());
    }

    private StepCheck updateBackups() throws IOException, InterruptedException {
        return StepCheck.done(
                site.updateRepository()
                        ? "A full backup begins when this operation has finished."
                        : "The cluster has no repository.");
    }

    private StepCheck checkStandbys(DurableOperation operation) throws IOException {
        ClusterView view = site.cluster().view();
        Member primary = view.runningPrimary();
        if (primary == null) {
            return checkWithoutPrimary(operation, view, StepCheck::waiting);
        }
        VersionChange change = change(view);
        List<Member> standbys =
                view.members().stream().filter(member -> !member.equals(primary)).toList();
        List<String> rejoining = UpgradeRules.rejoining(view);
        if (!rejoining.isEmpty()) {
            return waitingFor(rejoining);
        }
        // The record of a member may still describe its former data.
        SortedMap<String, MemberUpgradeReport> reports = site.reports(view.members());
        List<String> unverified =
                view.memberNames(member -> {
                    MemberUpgradeReport report = reports.get(member.name().value());
                    String system = report == null ? null : report.system();
                    return member.hasGivenUpRejoining()
                            ? change.formerSystem().value().equals(system)
                            : !change.system().value().equals(system);
                });
        if (!unverified.isEmpty()) {
            return waitingFor(unverified);
        }
        SortedSet<String> missing = new TreeSet<>(StopServersStep.stoppedMembers(operation));
        missing.removeIf(name -> view.member(name) != null || view.hasLeft(name));
        missing.addAll(view.memberNames(Member::hasGivenUpRejoining));
        if (missing.isEmpty()) {
            return StepCheck.done("All standbys have rejoined the cluster.");
        }
        String problem =
                "%s could not rejoin the cluster. Run tamada why."
                        .formatted(String.join(", ", missing));
        return standbys.stream().anyMatch(member -> !member.hasGivenUpRejoining())
                ? StepCheck.skip(problem)
                // Waiting would keep the lock that prevents the first backup of this version.
                : StepCheck.abandon(
                        "%s It has no standby now, and cannot fail over. %s%s"
                                .formatted(describe(change), problem, leftOver(operation)));
    }

    private static StepCheck waitingFor(List<String> members) {
        return StepCheck.waiting(
                "Waiting for %s to be re-cloned.".formatted(String.join(", ", members)));
    }
}
