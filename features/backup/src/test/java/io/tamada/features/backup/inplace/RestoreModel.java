package io.tamada.features.backup.inplace;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.rest.api.UnavailableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds simplified HA loops and the data of the members to the cluster. It fails the test if data
/// is replaced while the server runs, or before every commit is archived.
final class RestoreModel extends BackupClusterModel {

    static final ClusterConfig CONFIG = config("");

    final ModelNode db1 = new ModelNode("db1");
    final ModelNode db2 = new ModelNode("db2");

    ClusterConfig config = CONFIG;
    boolean isBackupDamaged;
    boolean isArchiveFailing;

    private int clusterTimeline = 1;
    private int commits;
    private int archivedCommits;

    RestoreModel(Path directory) {
        super(directory);
        put("sync", "{\"leader\":\"db1\",\"sync_standby\":\"db2\"}");
        db1.isPrimary = true;
        runLoops();
        addHistory();
    }

    static ClusterConfig config(String fields) {
        String json =
                "{%s\"tamada\":{\"backup\":{\"repository\":\"/mnt/backup\"}}}".formatted(fields);
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {}));
    }

    List<ModelNode> running() {
        return Stream.of(db1, db2).filter(node -> node.isUp).toList();
    }

    /// Runs one cycle of each HA loop. A running primary commits a transaction.
    void runLoops() {
        for (ModelNode node : running()) {
            ClusterView view = view();
            boolean isExcluded = view.restore().excludes(new Timeline(node.timeline));
            boolean isPending = view.restore().excludes(new Timeline(clusterTimeline));
            node.isHeld = view.restore().stoppedBy() != null || (isPending && isExcluded);
            LeaderKey leader = view.leader();
            if (node.isHeld) {
                node.isClean |= node.isRunning;
                node.isRunning = false;
                continue;
            } else if (leader == null && !isExcluded) {
                Timeline claimed = view.claimedTimeline();
                node.timeline = Math.max(node.timeline, claimed == null ? 1 : claimed.id()) + 1;
                put("timeline", Integer.toString(node.timeline));
                put("leader", node.name);
            }
            node.isRunning = true;
            node.isClean = false;
            leader = view().leader();
            node.isPrimary = leader != null && leader.name().value().equals(node.name);
            if (node.isPrimary) {
                if (node.timeline != clusterTimeline) {
                    beginTimeline(node.timeline);
                }
                clusterTimeline = node.timeline;
                commits++;
            } else if (leader != null) {
                node.timeline = clusterTimeline;
                node.hasRestoredData = (node == db1 ? db2 : db1).hasRestoredData;
            }
        }
    }

    /// Kills the agent and the server of `db1`.
    ///
    /// @param staysAway whether its lease expires.
    void killLeader(boolean staysAway) {
        db1.isRunning = false;
        db1.isHeld = false;
        db1.isUp = !staysAway;
        if (staysAway) {
            cluster.etcd.remove(FakeCluster.key("leader"));
        }
    }

    @Override
    protected OperationKind kind(String member, RepositoryWiring wiring) {
        return wiring.restoreOperation(member.equals("db1") ? db1 : db2);
    }

    @Override
    public void afterMove(DurableOperation operation) {
        super.afterMove(operation);
        runLoops();
        assertThat(!db1.hasRestoredData || operation.isPastPointOfNoReturn()).isTrue();
    }

    @Override
    public ClusterView view() {
        List<TimelineHistory.Entry> history = new ArrayList<>();
        for (int id = 1; id < clusterTimeline; id++) {
            history.add(new TimelineHistory.Entry(new Timeline(id), Lsn.ZERO, "", null, null));
        }
        return super.view()
                .withConfig(config)
                .withHistory(new TimelineHistory(history))
                .withMembers(running().stream().map(ModelNode::member).toList());
    }

    /// One member, and its access to the cluster.
    final class ModelNode implements RestoreSite {

        private final String name;
        boolean isUp = true;
        boolean isRunning;
        boolean isPrimary;
        boolean hasRestoredData;
        private boolean isHeld;
        private boolean isClean;
        private int timeline = 1;
        private @Nullable RecoveredCopy copy;
        private boolean hasFiles;
        private boolean mustArchive;

        private ModelNode(String name) {
            this.name = name;
        }

        private Member member() {
            return Member.at(new MemberName(name), "http://" + name)
                    .with()
                    .identity(name)
                    .state(isRunning ? MemberState.RUNNING : MemberState.STOPPED)
                    .role(isRunning && isPrimary ? MemberRole.PRIMARY : MemberRole.REPLICA)
                    .timeline(isRunning ? new Timeline(timeline) : null)
                    .replicationState(
                            isRunning && timeline == clusterTimeline ? Member.STREAMING : null)
                    .build();
        }

        @Override
        public @Nullable String obstacle(ClusterView view) {
            return null;
        }

        @Override
        public void prepareCopy(String operation, InPlaceRestoreRequest request, boolean hasPrimary)
                throws BackupException, UnavailableException {
            Timeline claimed = InPlaceRules.unusedTimeline(view(), new CatalogSketch().build());
            ClusterAccess.require(cluster.access(name).barrier().claimTimeline(view(), claimed));
            hasFiles = true;
            mustArchive = hasPrimary;
            passCrashPoint();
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
            archivedCommits = commits;
        }

        @Override
        public boolean isStopped() {
            return isHeld && !isRunning;
        }

        @Override
        public @Nullable WalEnd walEnd() {
            return isClean && isPrimary ? new WalEnd(timeline, new Lsn(commits)) : null;
        }

        @Override
        public void archive(WalEnd end) throws BackupException {
            if (isArchiveFailing) {
                throw new BackupException("The repository is unreachable.");
            }
            archivedCommits = commits;
        }

        @Override
        public boolean isRestorable(WalEnd end) {
            return !isArchiveFailing && archivedCommits >= end.lastRecord().value();
        }

        @Override
        public void install(String operation) {
            assertThat(isRunning).isFalse();
            assertThat(!mustArchive || archivedCommits == commits)
                    .as("all commits are archived")
                    .isTrue();
            timeline = Objects.requireNonNull(copy).timeline().id();
            assertThat(view().restore().minimumTimeline().id()).isEqualTo(timeline);
            assertThat(view().sync()).isEqualTo(SyncState.leaderOnly(new MemberName(name)));
            assertThat(view().status().optime()).isEqualTo(new Lsn(40));
            hasRestoredData = true;
            removeFiles(operation);
        }

        @Override
        public void event(EventKind kind, String text, String actor) {
            events.add(kind);
            passCrashPoint();
        }
    }
}
