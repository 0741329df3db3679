package io.tamada.features.backup.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds the markers, the temporary servers and the memory of the agents to a backups.repository.
public final class ProofModel implements OperationModel {

    static final String PASSED = "The data is intact.";

    /// The members that have completed a restore, in order.
    final List<String> restores = new ArrayList<>();

    boolean isBackupDamaged;

    private final Map<String, ProofSite> sites = new HashMap<>();

    /// The directory of a restore that has not returned.
    private @Nullable ScratchDirectory interrupted;

    final BackupClusterModel backups;

    public ProofModel(BackupClusterModel backups) {
        this.backups = backups;
        backups.cluster.install(this);
    }

    public ModelRequest<ProofModel> request() {
        return ModelRequest.of(
                this,
                agent ->
                        backups.forRepository(
                                backups.wiring(agent.name)
                                        .proofOperation(
                                                sites.computeIfAbsent(
                                                        agent.name, ModelProofSite::new))),
                new ProofOperation.ProofRequest(false, null, null));
    }

    /// The backups are intact, so a recorded failure would be a false alarm.
    public void assertNoFalseResult(DurableOperation operation) {
        ProofResult result = find(ProofResult.RECORD, ProofResult.class);
        if (PairCase.hasSucceeded(operation)) {
            assertThat(restores).isNotEmpty();
            assertThat(result).isNotNull();
        }
        assertThat(result == null || result.succeeded())
                .as("the test restore of an intact backup: %s", result)
                .isTrue();
    }

    @Override
    public ModelCluster cluster() {
        return backups.cluster;
    }

    @Override
    public List<ModelMember> runners() {
        return backups.runners();
    }

    @Override
    public void agentDied(ModelMember member) {
        sites.remove(member.name);
    }

    /// The agents forget their results, and their schedulers run for the first time.
    void restartAgents() throws InterruptedException {
        sites.clear();
        for (String member : List.of("db1", "db2")) {
            backups.wiring(member).proofScheduler(() -> false).tick();
        }
    }

    <T> @Nullable T find(String record, Class<T> type) {
        try {
            return new BackupRecords(backups.agents.access("db1"), backups.repositoryNumber)
                    .of(record, type)
                    .find();
        } catch (UnavailableException failure) {
            throw new AssertionError(failure);
        }
    }

    @Override
    public void afterMove(DurableOperation operation) {
        backups.afterMove(operation);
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
                    backups.repositoryNumber,
                    backups.agents.access(member),
                    backups.server(member),
                    new ArchiverClient(backups.agents.access(member), backups.repositoryNumber));
            this.member = member;
        }

        @Override
        WalMarker archiveMarker(String name, Duration timeout) {
            assertThat(backups.agents.access(member).isPrimaryLeader())
                    .as("%s is the primary", member)
                    .isTrue();
            WalSegment segment = backups.switchWal();
            backups.cluster.passCrashPoint();
            return new WalMarker(
                    name, segment, CatalogSketch.within(segment.number()), Instant.now());
        }

        @Override
        String restoreAndCheck(ProofRun run, RestorePlan plan) throws BackupException {
            backups.repository.assertRestorable(plan.backup().label());
            assertThat(run.directory.data().toFile().mkdir()).as("the directory is new").isTrue();
            interrupted = run.directory;
            backups.cluster.passCrashPoint();
            interrupted = null;
            if (isBackupDamaged) {
                throw new BackupException("The backup is damaged.");
            }
            restores.add(member);
            return PASSED;
        }
    }
}
