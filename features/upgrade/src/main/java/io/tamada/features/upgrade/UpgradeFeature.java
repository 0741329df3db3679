package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this member's data directory in line with the major version of the cluster.
final class UpgradeFeature implements Feature, OperationKindSource {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeFeature.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final UpgradeSite site;
    private final DataReconciler reconciler;
    private final UpgradeEffects effects;
    private final OnDemandWorker worker;
    private @Nullable VersionChange observedChange;
    private boolean hasObserved;
    private boolean awaitsRestore;
    private volatile @Nullable String problem;

    UpgradeFeature(FeatureContext context) {
        this.site = new UpgradeSite(context);
        this.reconciler = new DataReconciler(site);
        this.effects = new AgentUpgradeEffects(site, reconciler);
        this.worker = new OnDemandWorker(context.threads(), "reconciler", this::pass);
    }

    @Override
    public List<OperationKind> kinds() {
        return List.of(
                new UpgradeCheckOperation(effects),
                new InPlaceUpgradeOperation(effects),
                new UpgradeRollbackOperation(effects),
                new UpgradeConfirmOperation(effects));
    }

    MemberUpgradeReport report(int major) throws IOException {
        return site.ownReport(major);
    }

    @Override
    public void start() {
        try {
            RehearsalServer.remove(RehearsalServer.rootIn(site.context().stateDirectory()));
        } catch (IOException failure) {
            LOG.warn(
                    "The files of an interrupted upgrade check cannot be removed: {}",
                    FileFailure.text(failure));
        }
    }

    @Override
    public void observe(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        if (view == null) {
            return;
        }
        awaitsRestore = snapshot.decision().rule() == RuleId.RESTORE_WAITS;
        boolean isDue =
                !Objects.equals(view.versionChange(), observedChange)
                        || awaitsRestore
                        || (!hasObserved && Files.exists(site.directory().root()));
        observedChange = view.versionChange();
        hasObserved = true;
        if (isDue) {
            worker.wake();
        }
    }

    @Override
    public Duration observationInterval() {
        return awaitsRestore ? Duration.ZERO : UNTIL_CHANGE;
    }

    private @Nullable Duration pass() throws InterruptedException {
        try {
            boolean isSettled = reconciler.reconcile();
            problem = null;
            return isSettled ? null : INTERVAL;
        } catch (IOException failure) {
            String reason = FileFailure.text(failure);
            if (!reason.equals(problem)) {
                LOG.warn("The files of a major upgrade cannot be put in order yet: {}", reason);
            }
            problem = reason;
            return RETRY_INTERVAL;
        }
    }

    @Override
    public void check(Diagnosis diagnosis) {
        String reason = problem;
        if (reason != null) {
            diagnosis.fail(
                    "upgrade", "the files of a major upgrade cannot be put in order", reason);
        }
        for (Path kept : reconciler.keptDirectories()) {
            diagnosis.warn(
                    "upgrade",
                    kept + " keeps the data from before the change of the major version",
                    "run tamada upgrade confirm when you no longer need it");
        }
    }
}
