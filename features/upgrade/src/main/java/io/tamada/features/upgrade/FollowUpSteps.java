package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterEventRecorder;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepState;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// The steps that follow the switch to another major version. None of them can be undone.
final class FollowUpSteps {

    private static final String START = "start-primary";
    private static final String BACKUPS = "update-backups";
    private static final String EXTENSIONS = "update-extensions";
    private static final String STATISTICS = "gather-statistics";
    private static final String STANDBYS = "clone-standbys";

    /// `pg_upgrade` carries the optimizer statistics over from this version on.
    private static final int FIRST_THAT_KEEPS_STATISTICS = 18;

    /// Work on the primary, which returns its result as a message.
    private interface PrimaryWork {
        String run(VersionChange change) throws IOException, SqlFailure, InterruptedException;
    }

    private final UpgradeSite site;

    /// The results of the work that this agent has done, by operation and step. Another agent
    /// repeats the work, which is harmless.
    private final Map<String, String> results = new ConcurrentHashMap<>();

    FollowUpSteps(UpgradeSite site) {
        this.site = site;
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
                            UpgradeStep.LONG_TIMEOUT));
            steps.add(
                    OperationStep.of(
                            EXTENSIONS, "", "Update the extensions", UpgradeStep.LONG_TIMEOUT));
        }
        // The primary cannot archive its WAL before this step.
        steps.add(
                1,
                OperationStep.of(
                        BACKUPS, "", "Update the backup repository", Duration.ofMinutes(10)));
        steps.add(
                OperationStep.of(STANDBYS, "", "Re-clone the standbys", UpgradeStep.LONG_TIMEOUT));
        return steps;
    }

    Map<String, StepAction> actions() {
        return Map.of(
                START, UpgradeStep.anywhere(this::checkStarted, this::reportChange),
                BACKUPS, onPrimary(BACKUPS, "run pgbackrest stanza-upgrade", _ -> updateBackups()),
                STATISTICS,
                        onPrimary(
                                STATISTICS,
                                "run vacuumdb --all --analyze-in-stages",
                                this::gatherStatistics),
                EXTENSIONS,
                        onPrimary(
                                EXTENSIONS,
                                "run ALTER EXTENSION ... UPDATE",
                                _ -> updateExtensions()),
                STANDBYS, UpgradeStep.anywhere((_, _) -> checkStandbys(), _ -> {}));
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
        ClusterView view = site.view();
        Member primary = view.runningPrimary();
        VersionChange change = change(view);
        // The record of a former primary may not show yet that its server has stopped.
        MemberUpgradeReport report = primary == null ? null : site.reportOf(view, primary.name());
        if (primary != null && report != null && change.system().value().equals(report.system())) {
            String message =
                    "%s is the primary, and runs PostgreSQL %d."
                            .formatted(primary.name(), change.major());
            return step.executed() ? StepCheck.done(message) : StepCheck.execute(message);
        } else if (view.member(step.target()) == null) {
            return StepCheck.fail(
                    "%s is down, and no other member has the data of PostgreSQL %d. Start it."
                                    .formatted(step.target(), change.major())
                            + (change.isRollback()
                                    ? ""
                                    : " If it is lost, run tamada operation cancel %s --abandon, and then tamada upgrade rollback."
                                            .formatted(operation.id())));
        }
        ClusterConfig config = view.config();
        return StepCheck.waiting(
                config != null && config.pause()
                        ? "The cluster is paused, so the primary is not started. Run tamada resume."
                        : "Waiting for the primary to start.");
    }

    private void reportChange(DurableOperation operation) throws IOException {
        VersionChange change = change(site.view());
        ClusterEventRecorder recorder = site.context().features().find(ClusterEventRecorder.class);
        if (recorder != null) {
            recorder.record(EventKind.VERSION_CHANGED, "", describe(change), operation.actor());
        }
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
        return new UpgradeStep(
                _ -> site.isPrimaryLeader(),
                (operation, step) -> {
                    String result = results.remove(operation.id() + action);
                    if (result != null) {
                        return StepCheck.done(result);
                    }
                    return step.failures() > 1
                            ? StepCheck.skip(
                                    "This has failed, so %s yourself. %s"
                                            .formatted(remedy, step.error()))
                            : StepCheck.execute("Running on %s.".formatted(site.name()));
                },
                operation -> results.put(operation.id() + action, work.run(change(site.view()))),
                StepAction.NOTHING_TO_UNDO);
    }

    /// Returns the messages of the steps that were left to the operator, each on a new line.
    static String leftOver(DurableOperation operation) {
        return operation.steps().stream()
                .filter(step -> step.state() == StepState.SKIPPED)
                .map(step -> "\n%s: %s".formatted(step.description(), step.message()))
                .collect(Collectors.joining());
    }

    private String updateBackups() throws IOException, InterruptedException {
        return site.backups().adoptVersion()
                ? "A full backup begins when this operation has finished."
                : "The cluster has no repository.";
    }

    /// The first pass reads only a few rows of each table, so that queries get usable plans soon.
    private String gatherStatistics(VersionChange change) throws SqlFailure {
        List<String> passes =
                change.major() < FIRST_THAT_KEEPS_STATISTICS
                        ? List.of(
                                "SET default_statistics_target = 1",
                                "RESET default_statistics_target")
                        : List.of("RESET default_statistics_target");
        for (String pass : passes) {
            for (String database : site.databases()) {
                try (SqlSession session = site.connect(database)) {
                    // In strict synchronous mode, no standby confirms commits yet.
                    session.execute("SET synchronous_commit = local");
                    session.execute(pass);
                    session.execute("ANALYZE");
                }
            }
        }
        return "All databases have been analyzed.";
    }

    private String updateExtensions() throws SqlFailure {
        SortedSet<String> updated = new TreeSet<>();
        for (String database : site.databases()) {
            try (SqlSession session = site.connect(database)) {
                for (SqlRow row :
                        session.rows(
                                "SELECT name FROM pg_catalog.pg_available_extensions WHERE installed_version <> default_version")) {
                    session.execute(
                            "ALTER EXTENSION %s UPDATE"
                                    .formatted(SqlSession.identifier(row.text(1))));
                    updated.add(row.text(1));
                }
            }
        }
        return updated.isEmpty()
                ? "No extension needs an update."
                : "Updated %s.".formatted(String.join(", ", updated));
    }

    private StepCheck checkStandbys() throws IOException {
        ClusterView view = site.view();
        List<String> rejoining = UpgradeRules.rejoining(view);
        List<String> stuck = view.memberNames(Member::hasGivenUpRejoining);
        if (!rejoining.isEmpty()) {
            return StepCheck.waiting(
                    "Waiting for %s to be re-cloned.".formatted(String.join(", ", rejoining)));
        }
        return stuck.isEmpty()
                ? StepCheck.done("No standby is left to wait for.")
                : StepCheck.skip(
                        "%s could not rejoin the cluster. Run tamada why."
                                .formatted(String.join(", ", stuck)));
    }
}
