package io.tamada.features.backup.inplace;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.StopAllServers;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Settles what a finished in-place restore has left: the copy on a member that was down while the
/// restore was undone, and the state of an operation that was abandoned.
public final class InPlaceRestoreCleaner {

    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(InPlaceRestoreCleaner.class);

    private final ClusterAccess cluster;
    private final RunningFeatures features;
    private final Path stateDirectory;
    private final AgentRestoreSite site;

    private @Nullable String problem;

    public InPlaceRestoreCleaner(
            ClusterAccess cluster,
            RunningFeatures features,
            Path stateDirectory,
            AgentRestoreSite site) {
        this.cluster = cluster;
        this.features = features;
        this.stateDirectory = stateDirectory;
        this.site = site;
    }

    public void tick() throws InterruptedException {
        try {
            String stoppedBy = cluster.lastView().restore().stoppedBy();
            if (stoppedBy != null
                    && !isActive(stoppedBy)
                    && StopAllServers.release(cluster, stoppedBy)) {
                LOG.info("The servers may start again, because operation {} has ended", stoppedBy);
            }
            for (RestoreDirectory directory : RestoreDirectory.existing(site.data())) {
                if (!isActive(directory.operation())) {
                    settle(directory);
                }
            }
            problem = null;
        } catch (BackupException | IOException | ProblemException failure) {
            String reason = String.valueOf(failure.getMessage());
            if (!reason.equals(problem)) {
                LOG.warn("The remains of an in-place restore cannot be removed yet: {}", reason);
            }
            problem = reason;
        }
    }

    private boolean isActive(String operation) {
        OperationsFeature operations = features.get(OperationsFeature.class);
        return operation.equals(operations.operationReplacing(ClusterResource.REPOSITORY));
    }

    /// The barrier in etcd decides whether the copy has become the cluster's data.
    private void settle(RestoreDirectory directory)
            throws BackupException, IOException, InterruptedException {
        ClusterView view = cluster.view();
        RestoreBarrier barrier = view.restore();
        RestoreSite.RecoveredCopy copy = directory.ready();
        if (directory.operation().equals(barrier.stoppedBy())) {
            return;
        } else if (directory.isInstalled()
                || (directory.isPartlyInstalled() && isMarked())
                || (copy != null && copy.timeline().equals(barrier.minimumTimeline()))) {
            LOG.info("Installing the copy that operation {} has restored", directory.operation());
            site.install(directory.operation());
        } else if (!InPlaceRules.mayBeRewound(view, cluster.name())) {
            LOG.info("Removing the copy that operation {} has left", directory.operation());
            site.removeFiles(directory.operation());
        }
    }

    private boolean isMarked() {
        return new StateDirectory(stateDirectory).marked() == StateDirectory.Mark.RESTORE;
    }
}
