package io.tamada.features.backup.inplace;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.rest.api.UnavailableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Adds the restored copies to the members of a cluster that has a repository. It fails the test if
/// data is replaced while the server runs, or before every commit is archived.
public final class RestoreModel implements OperationModel {
    static final InPlaceRestoreRequest REQUEST =
            new InPlaceRestoreRequest("2027-01-31T14:30:00Z", null, null, null);

    final ModelCluster cluster;
    final FakeRepository repository;
    final List<EventKind> events;

    boolean isBackupDamaged;
    boolean isArchiveFailing;

    private final BackupClusterModel backups;
    private final Map<ModelMember, ModelRestoreSite> sites = new HashMap<>();

    /// The data at the target of the restore, which is the time when the model was created.
    private final ModelData target;

    private long archivedCommits;

    public RestoreModel(BackupClusterModel backups) {
        this.backups = backups;
        cluster = backups.cluster;
        repository = backups.repository;
        events = backups.events;
        target = cluster.data();
        cluster.put(
                "sync",
                "{\"leader\":\"db1\",\"sync_standby\":\"%s\"}"
                        .formatted(cluster.members().getLast()));
        cluster.write(data -> data);
    }

    public ModelRequest<RestoreModel> request() {
        return ModelRequest.of(
                this,
                agent ->
                        backups.forRepository(
                                backups.wiring(agent.name).restoreOperation(site(agent))),
                REQUEST);
    }

    RestoreSite site(ModelMember member) {
        return sites.computeIfAbsent(member, ModelRestoreSite::new);
    }

    boolean hasRestoredData(ModelMember member) {
        return member.data != null && member.data.lineage() != target.lineage();
    }

    /// Asserts that the servers run, and all have either the restored data or the former one.
    public void assertServing(boolean isRestored) {
        assertThat(cluster.stored().restore().stoppedBy()).isNull();
        assertThat(cluster.upMembers())
                .allMatch(it -> it.isRunning && hasRestoredData(it) == isRestored);
        assertThat(cluster.primary()).isNotNull();
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    @Override
    public List<ModelMember> runners() {
        return backups.runners();
    }

    @Override
    public void afterMove(DurableOperation operation) {
        backups.afterMove(operation);
        assertThat(
                        !hasRestoredData(cluster.member(operation.steps().getFirst().target()))
                                || operation.isPastPointOfNoReturn())
                .isTrue();
    }

    private final class ModelRestoreSite implements RestoreSite {
        private final ModelMember member;
        private @Nullable RecoveredCopy copy;
        private boolean hasFiles;
        private boolean mustArchive;

        ModelRestoreSite(ModelMember member) {
            this.member = member;
        }

        @Override
        public @Nullable String obstacle(ClusterView view) {
            return null;
        }

        @Override
        public void prepareCopy(String operation, InPlaceRestoreRequest request, boolean hasPrimary)
                throws BackupException, UnavailableException {
            Timeline claimed =
                    InPlaceRules.unusedTimeline(cluster.view(), new CatalogSketch().build());
            ClusterAccess.require(
                    backups.agents
                            .access(member.name)
                            .barrier()
                            .claimTimeline(cluster.view(), claimed));
            hasFiles = true;
            mustArchive = hasPrimary;
            cluster.passCrashPoint();
            if (isBackupDamaged) {
                throw new BackupException("The backup is damaged.");
            }
            copy = new RecoveredCopy(claimed, new Lsn(40), List.of());
        }

        @Override
        public @Nullable RecoveredCopy copy(String operation) {
            return copy;
        }

        @Override
        public boolean hasFiles(String operation) {
            return hasFiles;
        }

        @Override
        public void removeFiles(String operation) {
            hasFiles = false;
            copy = null;
        }

        @Override
        public void prepareShutdown() {
            archivedCommits = cluster.data().commits();
        }

        @Override
        public boolean isStopped() {
            return member.isHeld && !member.isRunning;
        }

        @Override
        public @Nullable WalEnd walEnd() {
            ModelData data = member.data;
            return member.isCleanPrimary && data != null
                    ? new WalEnd(data.timeline(), new Lsn(data.commits()))
                    : null;
        }

        @Override
        public void archive(WalEnd end) throws BackupException {
            if (isArchiveFailing) {
                throw new BackupException("The repository is unreachable.");
            }
            archivedCommits = end.lastRecord().value();
        }

        @Override
        public boolean isRestorable(WalEnd end) {
            return !isArchiveFailing && archivedCommits >= end.lastRecord().value();
        }

        @Override
        public void install(String operation) {
            assertThat(member.isRunning).isFalse();
            assertThat(!mustArchive || archivedCommits == cluster.data().commits())
                    .as("all commits are archived")
                    .isTrue();
            int timeline = Objects.requireNonNull(copy).timeline().id();
            ClusterView view = cluster.view();
            assertThat(view.restore().minimumTimeline().id()).isEqualTo(timeline);
            assertThat(view.sync()).isEqualTo(SyncState.leaderOnly(new MemberName(member.name)));
            assertThat(view.status().optime()).isEqualTo(new Lsn(40));
            ModelData restored = target.restoredOn(timeline);
            member.data = restored;
            cluster.acknowledge(restored);
            removeFiles(operation);
        }

        @Override
        public void event(EventKind kind, String text, String actor) {
            events.add(kind);
            cluster.passCrashPoint();
        }
    }
}
