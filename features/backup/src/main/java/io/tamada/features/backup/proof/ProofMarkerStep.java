package io.tamada.features.backup.proof;

import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.postgres.sql.SqlFailure;
import java.time.Duration;
import java.util.Map;

/// Writes the marker to which a proof recovers, and waits until it is archived.
public final class ProofMarkerStep extends ProofWorkStep {

    static final String ACTION = "write-marker";

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /// A primary that is being restarted or demoted refuses the marker for a short time.
    private static final int MAX_SQL_ATTEMPTS = 15;

    private final RepositoryConfig config;
    private final CatalogCache catalogs;
    private final RecordProofStep recordResult;

    public ProofMarkerStep(
            ClusterAccess cluster,
            ProofSite site,
            RepositoryConfig config,
            CatalogCache catalogs,
            RecordProofStep recordResult) {
        super(cluster, site);
        this.config = config;
        this.catalogs = catalogs;
        this.recordResult = recordResult;
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return cluster.isPrimaryLeader();
    }

    @Override
    String activity() {
        return "%s is writing a marker and archiving it.".formatted(cluster.name());
    }

    @Override
    String work(DurableOperation operation, Map<String, String> notes)
            throws BackupException, InterruptedException {
        // An unreachable repository is reported here, with its cause.
        var _ = catalogs.require(Duration.ZERO);
        Duration timeout = ProofOperation.archiveTimeout(ProofSettings.of(config.clusterConfig()));
        for (int attempt = 1; ; attempt++) {
            try {
                WalMarker marker = site.archiveMarker("tamada proof " + operation.id(), timeout);
                notes.put(MARKER, marker.position().toString());
                notes.put(TIMELINE, Integer.toString(marker.segment().timeline()));
                return "The marker at %s is in the WAL segment %s."
                        .formatted(marker.position(), marker.segment());
            } catch (SqlFailure failure) {
                if (!cluster.isPrimaryLeader()) {
                    // The runner gives up the step, and the next leader repeats it.
                    throw new InterruptedException();
                } else if (attempt == MAX_SQL_ATTEMPTS) {
                    throw new BackupException(
                            "The marker cannot be written: " + failure.getMessage());
                }
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }

    /// This is the first step, so it is undone however the proof fails.
    @Override
    public StepAction undo() {
        return recordResult;
    }
}
