package io.tamada.features.backup.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the markers, the temporary servers and the memory of the agents to the cluster.
final class ProofModel extends BackupClusterModel {

    static final String PASSED = "The data is intact.";

    /// The members that have completed a restore, in order.
    final List<String> restores = new ArrayList<>();

    boolean isBackupDamaged;

    private final Map<String, ProofSite> sites = new HashMap<>();

    /// The directory of a restore that has not returned.
    private @Nullable ScratchDirectory interrupted;

    ProofModel(Path directory) {
        super(directory);
        addHistory();
    }

    /// The agents forget their results, and their schedulers run for the first time.
    void restartAgents() throws InterruptedException {
        sites.clear();
        for (String member : List.of("db1", "db2")) {
            wiring(member).proofScheduler(() -> false).tick();
        }
    }

    <T> @Nullable T find(String record, Class<T> type) {
        try {
            return new BackupRecords(cluster.access("db1"), repositoryNumber)
                    .of(record, type)
                    .find();
        } catch (UnavailableException failure) {
            throw new AssertionError(failure);
        }
    }

    @Override
    protected OperationKind kind(String member, RepositoryWiring wiring) {
        return wiring.proofOperation(sites.computeIfAbsent(member, ModelProofSite::new));
    }

    @Override
    public void afterMove(DurableOperation operation) {
        super.afterMove(operation);
        ProofResult result = find(ProofResult.RECORD, ProofResult.class);
        assertThat(result != null && result.succeeded() && restores.isEmpty())
                .as("a success without a restore")
                .isFalse();
        if (interrupted != null) {
            // An agent that is killed runs no finally block, so its files remain.
            try {
                interrupted.claim(false);
                Files.createDirectory(interrupted.data());
                interrupted = null;
                restartAgents();
            } catch (BackupException | IOException | InterruptedException failure) {
                throw new AssertionError(failure);
            }
        }
    }

    private final class ModelProofSite extends ProofSite {

        private final String member;

        ModelProofSite(String member) {
            super(
                    repositoryNumber,
                    cluster.access(member),
                    server(member),
                    new ArchiverClient(cluster.access(member), repositoryNumber));
            this.member = member;
        }

        @Override
        WalMarker archiveMarker(String name, Duration timeout) {
            assertThat(cluster.access(member).isPrimaryLeader())
                    .as("%s is the primary", member)
                    .isTrue();
            WalSegment segment = switchWal();
            passCrashPoint();
            return new WalMarker(
                    name, segment, CatalogSketch.within(segment.number()), Instant.now());
        }

        @Override
        String restoreAndCheck(ProofRun run, RestorePlan plan) throws BackupException {
            repository.assertRestorable(plan.backup().label());
            assertThat(run.directory.data().toFile().mkdir()).as("the directory is new").isTrue();
            interrupted = run.directory;
            passCrashPoint();
            interrupted = null;
            if (isBackupDamaged) {
                throw new BackupException("The backup is damaged.");
            }
            restores.add(member);
            return PASSED;
        }
    }
}
