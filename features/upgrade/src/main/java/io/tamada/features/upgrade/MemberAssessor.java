package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.port.TimeSource;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.Diagnosis;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Examines this member before a change of the major version.
record MemberAssessor(UpgradeSite site) {

    private static final String ARCHIVE = "WAL archive";

    /// The findings are stored with the operation.
    private static final int MAX_NAMED_OBJECTS = 50;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// Leaves the empty cluster that `pg_upgrade` fills.
    UpgradeAssessment assessPrimary(int major)
            throws IOException, SqlFailure, InterruptedException {
        ClusterView view = site.cluster().view();
        SourceFacts source = SourceFacts.read(site);
        var findings =
                new UpgradeFindings(view, source, site.reports(view.members(), major), major);
        var diagnosis = new Diagnosis();
        findings.addTo(diagnosis);
        if (major > source.major()) {
            site.backups().checkUpgrade(major, diagnosis);
            if (site.installedVersions().containsKey(major)) {
                var run = new PgUpgradeRun(site, major);
                tryNewVersion(run, source, major, diagnosis);
                checkArchive(run, view, source, diagnosis);
            }
        }
        return new UpgradeAssessment(
                source.major(),
                major,
                diagnosis.count(Diagnosis.Grade.FAIL) == 0,
                findings.keepers(),
                diagnosis.findings());
    }

    private void tryNewVersion(PgUpgradeRun run, SourceFacts source, int major, Diagnosis diagnosis)
            throws IOException, SqlFailure, InterruptedException {
        run.initialize(source);
        trySchemas(run, source, major, diagnosis);
        run.initialize(source);
        new Rehearsal(site, major, Rehearsal.RehearsalPurpose.UPGRADED_PRIMARY)
                .run(List.of(site.directory().data()), readSessions(source.major()), diagnosis);
        String objection = run.check();
        if (objection == null) {
            diagnosis.ok("pg_upgrade --check", "the clusters are compatible");
            // Later, the clients would wait for this.
            run.installGuard();
        } else {
            diagnosis.fail("pg_upgrade --check", UpgradeFindings.shortened(objection), "");
        }
    }

    private void trySchemas(PgUpgradeRun run, SourceFacts source, int major, Diagnosis diagnosis)
            throws InterruptedException {
        try {
            SchemaTrial.SchemaVerdict trial = new SchemaTrial(site, run).run(source.owner());
            String rejected = trial.rejected();
            if (rejected == null) {
                diagnosis.ok(
                        SchemaTrial.SUBJECT, "PostgreSQL %d accepts all objects".formatted(major));
            } else {
                diagnosis.fail(
                        SchemaTrial.SUBJECT,
                        UpgradeFindings.shortened(
                                "PostgreSQL %d rejects %s".formatted(major, rejected)),
                        "install the latest minor release of PostgreSQL %d, or change the object"
                                .formatted(major));
            }
            trial.differences().stream()
                    .limit(MAX_NAMED_OBJECTS)
                    .forEach(it ->
                            diagnosis.warn(
                                    it.name(),
                                    it.text().replace("in the copy", "in the new version"),
                                    ""));
            if (trial.differences().size() > MAX_NAMED_OBJECTS) {
                diagnosis.warn(
                        SchemaTrial.SUBJECT,
                        "%d more objects would differ"
                                .formatted(trial.differences().size() - MAX_NAMED_OBJECTS),
                        "");
            }
        } catch (IOException failure) {
            // pg_upgrade would run the same programs while the clients wait.
            diagnosis.fail(
                    SchemaTrial.SUBJECT,
                    UpgradeFindings.shortened(
                            "the objects could not be tried: " + failure.getMessage()),
                    "correct that, because otherwise only the upgrade itself would show whether PostgreSQL %d accepts them"
                            .formatted(major));
        }
    }

    private void checkArchive(
            PgUpgradeRun run, ClusterView view, SourceFacts source, Diagnosis diagnosis)
            throws IOException, SqlFailure, InterruptedException {
        PrimaryArchive archive = PrimaryArchive.read(site);
        String problem = archive.test();
        if (problem != null) {
            diagnosis.fail(
                    ARCHIVE,
                    problem,
                    "the archive would lack the last WAL of the old version, so correct the cause that the server log names");
        } else if (archive.archives()) {
            diagnosis.ok(ARCHIVE, "the primary has archived all complete WAL segments");
        }
        if (!archive.isUsers()) {
            return;
        }
        String hint =
                "take a base backup after the upgrade; if your tool accepts only one system identifier, upgrade its repository then, or give the archive a new path";
        // pg_resetwal would remove the WAL that the migrated slots need.
        if (source.slots().stream().anyMatch(SourceFacts.PresentSlot::isLogical)) {
            diagnosis.warn(
                    ARCHIVE,
                    "with logical slots, the new version begins again on timeline 1, and the history files in your own archive would keep its standbys from starting",
                    "give archive_command and restore_command a new path when the primary runs the new version, and take a base backup");
        } else {
            Timeline timeline = UpgradeRules.timelineInOwnArchive(view);
            run.continueOn(timeline);
            diagnosis.warn(
                    ARCHIVE,
                    "the new version continues your own archive on timeline %s, and cannot use its base backups"
                            .formatted(timeline),
                    hint);
        }
    }

    Diagnosis assessStandby(int from, int to) throws IOException, SqlFailure, InterruptedException {
        SessionFacts sessions = site.acceptsConnections() ? readSessions(from) : SessionFacts.NONE;
        Diagnosis diagnosis = rehearseStandby(to, Rehearsal.RehearsalPurpose.STANDBY, sessions);
        // The files in the data directory are a copy of the primary's, which may be outdated. A
        // failure is certain only if it also occurs without them.
        if (diagnosis.count(Diagnosis.Grade.FAIL) > 0
                && rehearseStandby(
                                        to,
                                        Rehearsal.RehearsalPurpose.STANDBY_WITHOUT_CLONED_FILES,
                                        sessions)
                                .count(Diagnosis.Grade.FAIL)
                        == 0) {
            List<Diagnosis.DoctorFinding> findings = diagnosis.findings();
            diagnosis = new Diagnosis();
            for (Diagnosis.DoctorFinding finding : findings) {
                diagnosis.warn(
                        finding.about(),
                        finding.text(),
                        "the re-clone replaces the files in its data directory, so this matters only if the primary has the same setting");
            }
        }
        if (!awaitOwedWal()) {
            diagnosis.fail(
                    ARCHIVE,
                    "%s has WAL from its time as the primary that is not archived yet, and a re-clone would remove it"
                            .formatted(site.name()),
                    "correct the cause that the log of its agent names");
        }
        return diagnosis;
    }

    private Diagnosis rehearseStandby(
            int major, Rehearsal.RehearsalPurpose purpose, SessionFacts sessions)
            throws IOException, SqlFailure, InterruptedException {
        var diagnosis = new Diagnosis();
        new Rehearsal(site, major, purpose)
                .run(List.of(site.directory().data()), sessions, diagnosis);
        return diagnosis;
    }

    private boolean awaitOwedWal() throws IOException, InterruptedException {
        var state = new StateDirectory(site.context().stateDirectory());
        TimeSource clock = site.context().clock();
        Deadline deadline = Deadline.after(PrimaryArchive.FILE_TIMEOUT, clock);
        while (state.owesWal() && !deadline.hasPassed()) {
            Thread.sleep(POLL_INTERVAL);
        }
        return !state.owesWal();
    }

    /// Also records the facts, because this member may become the one that keeps the old version.
    private SessionFacts readSessions(int major) throws IOException, SqlFailure {
        try (SqlSession session = site.connect()) {
            SessionFacts facts = SessionFacts.read(session);
            facts.record(site.context().stateDirectory(), major);
            return facts;
        }
    }

    /// A rollback keeps the member's present configuration files, and takes only the missing ones
    /// from the kept data.
    Diagnosis assessKeeper(VersionChange upgrade)
            throws IOException, SqlFailure, InterruptedException {
        int major = upgrade.formerMajor();
        Path kept = site.directory().kept(upgrade.formerSystem().value());
        Path data = Files.exists(kept) ? kept : site.directory().data();
        var diagnosis = new Diagnosis();
        var binaries = InstanceSettings.PostgresBinaries.in(site.binariesOf(major));
        if (!(new ControlFile(binaries, data).read() instanceof ControlFile.Parsed parsed)
                || !parsed.data().system().equals(upgrade.formerSystem())) {
            diagnosis.fail(
                    "kept data",
                    "PostgreSQL %d cannot read the control file in %s".formatted(major, data),
                    "");
        }
        SessionFacts sessions = SessionFacts.recorded(site.context().stateDirectory(), major);
        new Rehearsal(site, major, Rehearsal.RehearsalPurpose.ROLLED_BACK_PRIMARY)
                .run(List.of(kept, site.directory().data()), sessions, diagnosis);
        if (!sessions.subscriptions().isEmpty()) {
            diagnosis.warn(
                    "subscriptions",
                    UpgradeFindings.shortened(
                            "the publishers do not send the changes since the upgrade again to "
                                    + String.join(", ", sessions.subscriptions())),
                    "empty their tables, and create these subscriptions again");
        }
        return diagnosis;
    }
}
