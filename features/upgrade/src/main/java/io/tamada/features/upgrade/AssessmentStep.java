package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;

/// Checks on the primary whether the cluster can be upgraded in place. It leaves an empty cluster
/// of the new version behind, which the upgrade then fills.
final class AssessmentStep {

    static final String ACTION = "assess";
    private static final String RESULT = "tamada-assessment.json";
    private static final int MAX_TEXT_LENGTH = 700;

    private final UpgradeSite site;
    private final DataReconciler reconciler;

    AssessmentStep(UpgradeSite site, DataReconciler reconciler) {
        this.site = site;
        this.reconciler = reconciler;
    }

    static OperationStep planned(String primary) {
        return OperationStep.of(
                ACTION, primary, "Check the members and the data", Duration.ofHours(1));
    }

    /// @param mustBePossible whether the step fails if the upgrade is not possible.
    StepAction action(boolean mustBePossible) {
        return UpgradeStep.onTarget(
                        site, (operation, _) -> check(operation, mustBePossible), this::assess)
                .undoneBy(removal());
    }

    /// Returns the action that removes the files of an operation, and moves the data back.
    StepAction removal() {
        return UpgradeStep.onTarget(
                site,
                (operation, _) ->
                        reconciler.isOwnedBy(operation.id())
                                ? StepCheck.execute("Removing the files of the new version.")
                                : StepCheck.done(
                                        "The data directory has the data of the present version."),
                operation -> reconciler.undo(operation.id()),
                (_, step) -> StepCheck.skip(step.target() + " does this when it returns."));
    }

    private StepCheck check(DurableOperation operation, boolean mustBePossible) throws IOException {
        String json =
                reconciler.isOwnedBy(operation.id())
                        ? DurableFiles.readOrNull(site.directory().fresh().resolve(RESULT))
                        : null;
        if (json == null) {
            return site.isPrimaryLeader()
                    ? StepCheck.execute("Running pg_upgrade --check.")
                    : StepCheck.fail(site.name() + " is no longer the primary.");
        }
        UpgradeAssessment assessment = UpgradeAssessment.parse(json);
        StepCheck result;
        if (assessment.inPlacePossible()) {
            result = StepCheck.done("The cluster can be upgraded in place.");
        } else if (mustBePossible) {
            result =
                    StepCheck.fail(
                            "The cluster cannot be upgraded in place. See tamada upgrade check.\n"
                                    + assessment.text(Diagnosis.Grade.FAIL).strip());
        } else {
            result = StepCheck.done("The cluster cannot be upgraded in place.");
        }
        return result.noting(Map.of(UpgradeAssessment.NOTE, json));
    }

    private void assess(DurableOperation operation)
            throws IOException, SqlFailure, InterruptedException {
        int major = UpgradeRequest.of(operation).to();
        reconciler.runFor(
                operation.id(),
                () -> {
                    ClusterView view = site.view();
                    SourceFacts source = SourceFacts.read(site);
                    var findings =
                            new UpgradeFindings(
                                    view, source, site.reports(view.members(), major), major);
                    var diagnosis = new Diagnosis();
                    findings.addTo(diagnosis);
                    if (major > source.major()) {
                        site.backups().checkUpgrade(major, diagnosis);
                        if (site.installedVersions().containsKey(major)) {
                            tryNewVersion(source, major, diagnosis);
                        }
                    }
                    var assessment =
                            new UpgradeAssessment(
                                    source.major(),
                                    major,
                                    diagnosis.count(Diagnosis.Grade.FAIL) == 0,
                                    findings.keepers(),
                                    diagnosis.findings());
                    Files.createDirectories(site.directory().fresh());
                    DurableFiles.replace(
                            site.directory().fresh().resolve(RESULT), ApiJson.text(assessment));
                });
    }

    private void tryNewVersion(SourceFacts source, int major, Diagnosis diagnosis)
            throws IOException, InterruptedException {
        var run = new PgUpgradeRun(site, major);
        run.initialize(source);
        trySchemas(run, source, major, diagnosis);
        run.initialize(source);
        String rejected = run.configurationProblem();
        if (rejected == null) {
            diagnosis.ok("configuration", "PostgreSQL %d accepts the parameters".formatted(major));
        } else {
            diagnosis.fail("configuration", shortened(rejected), "remove or correct the parameter");
        }
        String objection = run.check();
        if (objection == null) {
            diagnosis.ok("pg_upgrade --check", "the clusters are compatible");
        } else {
            diagnosis.fail("pg_upgrade --check", shortened(objection), "");
        }
    }

    private void trySchemas(PgUpgradeRun run, SourceFacts source, int major, Diagnosis diagnosis)
            throws InterruptedException {
        try {
            String rejected = new SchemaTrial(site, run).run(source.owner());
            if (rejected == null) {
                diagnosis.ok(
                        SchemaTrial.SUBJECT, "PostgreSQL %d accepts all objects".formatted(major));
            } else {
                diagnosis.fail(
                        SchemaTrial.SUBJECT,
                        shortened("PostgreSQL %d rejects %s".formatted(major, rejected)),
                        "install the latest minor release of PostgreSQL %d, or change the object"
                                .formatted(major));
            }
        } catch (IOException failure) {
            diagnosis.warn(
                    SchemaTrial.SUBJECT,
                    shortened("the objects could not be tried: " + failure.getMessage()),
                    "");
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
