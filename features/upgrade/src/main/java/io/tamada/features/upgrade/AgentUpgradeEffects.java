package io.tamada.features.upgrade;

import io.tamada.core.cluster.VersionChange;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.PlannedStopHook;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.operation.ArchiveBacklog;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Carries out the steps of an upgrade with this agent's etcd, server and files.
final class AgentUpgradeEffects implements UpgradeEffects {

    private final UpgradeSite site;
    private final DataReconciler reconciler;
    private final MemberAssessor assessor;
    private final Map<String, StepCheck> results = new ConcurrentHashMap<>();

    AgentUpgradeEffects(UpgradeSite site, DataReconciler reconciler) {
        this.site = site;
        this.reconciler = reconciler;
        this.assessor = new MemberAssessor(site);
    }

    @Override
    public MemberName name() {
        return site.name();
    }

    @Override
    public ClusterAccess cluster() {
        return site.cluster();
    }

    @Override
    public boolean isPrimaryLeader() {
        Snapshot snapshot = site.context().snapshot();
        return snapshot != null
                && snapshot.postgres().isPrimary()
                && snapshot.lease() instanceof LeaderLease.Held;
    }

    @Override
    public @Nullable ControlData stoppedControl() {
        return site.stoppedControl();
    }

    @Override
    public SortedMap<String, MemberUpgradeReport> reports(List<Member> members) {
        return site.reports(members, 0);
    }

    @Override
    public Map<String, StepCheck> results() {
        return results;
    }

    @Override
    public void assess(String operation, int major)
            throws IOException, SqlFailure, InterruptedException {
        reconciler.runFor(
                operation,
                () -> {
                    UpgradeAssessment assessment = assessor.assessPrimary(major);
                    Files.createDirectories(site.directory().fresh());
                    DurableFiles.replace(assessmentFile(), ApiJson.text(assessment));
                });
    }

    @Override
    public @Nullable UpgradeAssessment assessment(String operation) throws IOException {
        String json = hasFilesOf(operation) ? DurableFiles.readOrNull(assessmentFile()) : null;
        return json == null ? null : UpgradeAssessment.parse(json);
    }

    private Path assessmentFile() {
        return site.directory().fresh().resolve("tamada-assessment.json");
    }

    @Override
    public Diagnosis rehearseStandby(int from, int to)
            throws IOException, SqlFailure, InterruptedException {
        return assessor.assessStandby(from, to);
    }

    @Override
    public Diagnosis rehearseRollback(VersionChange upgrade)
            throws IOException, SqlFailure, InterruptedException {
        return assessor.assessKeeper(upgrade);
    }

    @Override
    public void awaitArchiver() throws IOException, SqlFailure, InterruptedException {
        String problem = PrimaryArchive.read(site).awaitBacklog();
        if (problem != null) {
            throw new IOException(
                    "The archive would lack WAL of the old version: %s.".formatted(problem));
        }
    }

    @Override
    public void pauseClients() throws IOException, SqlFailure, InterruptedException {
        try (SqlSession session = site.connect()) {
            // The shutdown checkpoint then has little to write while the clients wait.
            session.execute("CHECKPOINT");
        }
        pausePoolers();
    }

    private void pausePoolers() throws IOException, InterruptedException {
        FeatureContext context = site.context();
        Snapshot snapshot = Objects.requireNonNull(context.snapshot());
        PlannedStopHook poolers = context.features().find(PlannedStopHook.class);
        if (poolers == null || !snapshot.config().pooling().pauses()) {
            return;
        }
        BlockingQueue<Optional<String>> answers = new LinkedBlockingQueue<>();
        var stop =
                new PlannedStopHook.PlannedStop(
                        context.clock().now(),
                        /* abortTransactions= */ false,
                        snapshot,
                        refusal -> answers.add(Optional.ofNullable(refusal)));
        var _ =
                context.threads()
                        .start(
                                "pause-poolers",
                                () -> {
                                    try {
                                        poolers.beforeStop(stop);
                                    } finally {
                                        answers.add(Optional.empty());
                                    }
                                });
        Optional<String> refusal = answers.take();
        if (refusal.isPresent()) {
            throw new IOException(
                    "The poolers were not paused, because %s.".formatted(refusal.get()));
        }
    }

    @Override
    public void archiveLastWal(int major, Duration timeout)
            throws IOException, InterruptedException {
        try {
            new ArchiveBacklog(site.settings(), major, "upgrade-archive").archiveAll(timeout);
        } catch (IOException failure) {
            throw new IOException(
                    "The last WAL of PostgreSQL %d was not archived: %s"
                            .formatted(major, FileFailure.text(failure)),
                    failure);
        }
    }

    @Override
    public void upgrade(String operation, UpgradeAssessment assessment)
            throws IOException, SqlFailure, InterruptedException {
        reconciler.runFor(
                operation,
                () -> {
                    var run = new PgUpgradeRun(site, assessment.to());
                    // The agent would stop a server that pg_upgrade starts in the data directory.
                    reconciler.markAndAwaitStop();
                    site.directory().moveOut();
                    site.directory().recordReady(run.upgrade(assessment.keepers().isEmpty()));
                });
    }

    @Override
    public UpgradeDirectory.@Nullable UpgradedData upgraded(String operation) throws IOException {
        return hasFilesOf(operation) ? site.directory().ready() : null;
    }

    @Override
    public boolean hasFilesOf(String operation) throws IOException {
        return reconciler.isOwnedBy(operation);
    }

    @Override
    public void removeFilesOf(String operation) throws IOException, InterruptedException {
        reconciler.undo(operation);
    }

    @Override
    public boolean updateRepository() throws IOException, InterruptedException {
        return site.backups().adoptVersion();
    }

    @Override
    public StepCheck analyze(int major) throws SqlFailure, InterruptedException {
        return new DatabaseMaintenance(site).analyze(major);
    }

    @Override
    public StepCheck updateExtensions() throws SqlFailure, InterruptedException {
        return new DatabaseMaintenance(site).updateExtensions();
    }
}
