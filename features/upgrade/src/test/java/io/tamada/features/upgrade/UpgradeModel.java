package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.ApiJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster in memory: etcd, the data of each member, and what the HA loops and the reconcilers do
/// with it. An application commits whenever a primary runs. The invariants are asserted after every
/// move of the operation.
final class UpgradeModel implements OperationModel {

    static final int OLD = 15;
    static final int NEW = 17;

    /// A data directory, with the number of commits that it contains.
    record ModelData(int major, long commits) {}

    /// A machine, and the faults that a test gives it.
    static final class ModelNode {
        final MemberName name;
        final Map<String, StepCheck> results = new HashMap<>();
        boolean isUp = true;
        boolean isRunning = true;

        /// The contents of the data directory, of `old`, of `new` and of `kept-SYSTEM`.
        @Nullable ModelData data = new ModelData(OLD, 0);

        @Nullable ModelData movedOut;
        @Nullable ModelData upgraded;
        @Nullable ModelData kept;
        @Nullable String owner;
        @Nullable UpgradeAssessment assessment;
        boolean isLinked;
        boolean isDeleting;
        boolean hasGivenUp;

        boolean lags;
        boolean cannotBeCloned;
        boolean rejectsConfiguration;
        boolean isEarlierRelease;

        ModelNode(String name) {
            this.name = new MemberName(name);
        }

        boolean has(int major) {
            return data != null && data.major() == major;
        }
    }

    final List<ModelNode> nodes;
    final FakeCluster cluster = new FakeCluster();
    @Nullable ModelNode leader;

    /// What etcd contained after its latest transaction.
    @Nullable String stoppedBy;

    @Nullable VersionChange change;
    boolean archiveFails;
    boolean pgUpgradeFails;
    boolean isPaused;
    boolean isLastWalArchived = true;
    Runnable crashPoint = () -> {};

    /// The commits that were acknowledged by each version.
    final Map<Integer, Long> acknowledged = new HashMap<>(Map.of(OLD, 0L));

    /// The members that have tried the other version, and whether a server was ever stopped.
    final Set<String> rehearsed = new HashSet<>();

    boolean wasStopped;

    private int eventsBeforeMove;
    private Function<UpgradeEffects, OperationKind> kind = InPlaceUpgradeOperation::new;

    UpgradeModel(int count) {
        nodes = IntStream.rangeClosed(1, count).mapToObj(it -> new ModelNode("db" + it)).toList();
        leader = nodes.getFirst();
        cluster.view = this::view;
        cluster.etcd.put(FakeCluster.key("initialize"), system(OLD).value());
        cluster.etcd.aroundWrite = this::followEtcd;
    }

    /// Returns a cluster whose upgrade has succeeded, and has not been confirmed.
    static UpgradeModel upgraded(int count) {
        var model = new UpgradeModel(count);
        try {
            assertThat(model.startUpgrade().finish().state()).isEqualTo(OperationState.SUCCEEDED);
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
        model.rehearsed.clear();
        model.cluster.events.clear();
        model.wasStopped = false;
        return model;
    }

    /// Asserts that the result of the operation names the version that runs, with all its commits.
    static void assertEnded(ModelRun<UpgradeModel> run, int before, int after) {
        UpgradeModel model = run.model();
        DurableOperation operation = run.operation();
        assertThat(operation.state().isFinished()).as("%s", operation).isTrue();
        if (operation.state() == OperationState.SUCCEEDED) {
            assertThat(model.standbys().size() + 1L)
                    .isEqualTo(
                            model.nodes.stream().filter(it -> it.isUp && !it.hasGivenUp).count());
        }
        assertThat(model.stoppedBy).isNull();
        model.settle();
        assertThat(model.major()).isEqualTo(operation.isPastPointOfNoReturn() ? after : before);
        assertThat(model.primary()).isNotNull().matches(it -> model.hasWhole(it, model.major()));
        assertThat(model.nodes).allMatch(node -> !node.isUp || node.owner == null);
    }

    private void followEtcd() {
        ClusterView stored = cluster.stored();
        VersionChange next = stored.versionChange();
        if (next != null && next.major() != major()) {
            switchVersion(next);
        }
        change = next;
        stoppedBy = stored.restore().stoppedBy();
        crashPoint.run();
    }

    private void switchVersion(VersionChange next) {
        assertThat(stoppedBy).isNotNull();
        assertThat(primary()).as("the primary of the former version").isNull();
        if (!next.isRollback()) {
            assertThat(isLastWalArchived).as("the last WAL is archived").isTrue();
            acknowledged.put(
                    next.major(), Objects.requireNonNull(acknowledged.get(next.formerMajor())));
        }
        // The HA loop of each member stops a server that has the former data.
        nodes.forEach(node -> node.isRunning = false);
    }

    ModelRun<UpgradeModel> startUpgrade() {
        return ModelRun.start(this, "upgrade", ApiJson.MAPPER.valueToTree(new UpgradeRequest(NEW)));
    }

    ModelRun<UpgradeModel> startCheck() {
        kind = UpgradeCheckOperation::new;
        return ModelRun.start(this, "check", ApiJson.MAPPER.valueToTree(new UpgradeRequest(NEW)));
    }

    ModelRun<UpgradeModel> startConfirmation() {
        kind = UpgradeConfirmOperation::new;
        return ModelRun.start(this, "confirm", ApiJson.MAPPER.createObjectNode());
    }

    ModelRun<UpgradeModel> startRollback() {
        kind = UpgradeRollbackOperation::new;
        rehearsed.clear();
        cluster.events.clear();
        wasStopped = false;
        return ModelRun.start(this, "rollback", ApiJson.MAPPER.createObjectNode());
    }

    ModelNode node(int number) {
        return nodes.get(number - 1);
    }

    int major() {
        return change == null ? OLD : change.major();
    }

    static SystemIdentifier system(int major) {
        return new SystemIdentifier("74500000000000000" + major);
    }

    @Nullable ModelNode primary() {
        return leader != null && leader.isRunning ? leader : null;
    }

    List<ModelNode> standbys() {
        return nodes.stream().filter(it -> it.isRunning && !it.equals(leader)).toList();
    }

    void lose(ModelNode node) {
        node.isUp = false;
        node.isRunning = false;
        node.results.clear();
        if (node.equals(leader)) {
            leader = null;
        }
    }

    @Override
    public ClusterView view() {
        // The leader key is not stored, so its revision is that of an absent key.
        return cluster.stored()
                .withLeader(leader == null ? null : new LeaderKey(leader.name, 0, 0, 1))
                .withMembers(nodes.stream().filter(it -> it.isUp).map(this::member).toList());
    }

    private Member member(ModelNode node) {
        boolean isLeader = node.equals(leader);
        return Member.at(node.name, "https://" + node.name)
                .withIdentity(node.name.value())
                .withRole(isLeader ? MemberRole.PRIMARY : MemberRole.REPLICA)
                .withState(node.isRunning ? MemberState.RUNNING : MemberState.STOPPED)
                .withReplicationState(node.isRunning && !isLeader ? Member.STREAMING : null)
                .withRejoin(node.hasGivenUp ? new RejoinNote(RejoinStep.STOPPED, 1, "") : null);
    }

    @Override
    public Map<String, OperationKind> agents() {
        Map<String, OperationKind> agents = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.isUp && !node.isEarlierRelease)
                .forEach(
                        node ->
                                agents.put(
                                        node.name.value(),
                                        kind.apply(new ModelUpgradeEffects(this, node))));
        return agents;
    }

    /// At a crash point of the model, the agent dies too, and loses what it has in memory.
    @Override
    public void onCrashPoint(Runnable action) {
        crashPoint =
                () -> {
                    try {
                        action.run();
                    } catch (Error death) {
                        nodes.forEach(node -> node.results.clear());
                        throw death;
                    }
                };
    }

    @Override
    public void afterMove(DurableOperation operation) {
        assertThat(cluster.events.size() <= eventsBeforeMove || primary() != null)
                .as("an event without a primary")
                .isTrue();
        assertThat(cluster.events).doesNotHaveDuplicates();
        eventsBeforeMove = cluster.events.size();
        if (operation.state().isFinished()) {
            assertThat(nodes)
                    .as("the operation has removed its files")
                    .allMatch(node -> !node.isUp || node.owner == null);
        }
        passTime(!operation.state().isFinished());
    }

    /// Lets the members finish what they do without an operation.
    void settle() {
        for (int i = 0; i < 10; i++) {
            passTime(/* isOperationActive= */ false);
        }
    }

    private void passTime(boolean isOperationActive) {
        if (stoppedBy != null) {
            stopOneServer();
        } else {
            nodes.stream()
                    .filter(node -> node.isUp)
                    .forEach(node -> runLoop(node, isOperationActive));
            commit();
        }
        assertInvariants();
    }

    /// The standbys stop after the primary.
    private void stopOneServer() {
        wasStopped = true;
        ModelNode primary = primary();
        if (primary != null) {
            primary.isRunning = false;
            isLastWalArchived = false;
        } else {
            standbys().stream().findFirst().ifPresent(standby -> standby.isRunning = false);
        }
        // A pause ends by itself when the server has stopped or stays up.
        isPaused = false;
    }

    private void runLoop(ModelNode node, boolean isOperationActive) {
        ModelData data = node.data;
        if (change != null && node.upgraded != null && change.major() == NEW) {
            node.kept = node.name.equals(change.keeper()) ? node.movedOut : null;
            // The new server changes the files that it shares with the old data.
            if (node.isLinked) {
                node.kept = null;
            }
            node.data = node.upgraded;
            node.movedOut = null;
            removeFiles(node);
        } else if (node.owner != null && !isOperationActive) {
            removeFiles(node);
        } else if (change != null
                && node.name.equals(change.source())
                && node.kept != null
                && node.kept.major() == major()) {
            node.data = node.kept;
            node.kept = node.name.equals(change.keeper()) ? data : null;
        } else if (change != null && data != null && data.major() != major()) {
            if (node.equals(leader) && !node.name.equals(change.source())) {
                leader = null;
            } else if (primary() != null) {
                node.kept = node.name.equals(change.keeper()) ? data : null;
                node.data = null;
            }
        } else if (change != null && node.kept != null && !node.name.equals(change.keeper())) {
            // Deleting a data directory takes longer than one move.
            node.kept = node.isDeleting ? null : node.kept;
            node.isDeleting = !node.isDeleting;
        } else if (node.movedOut == null && !node.isRunning) {
            start(node);
        } else if (node.isRunning && leader == null && !node.lags) {
            leader = node;
            Timeline claimed = view().claimedTimeline();
            cluster.etcd.put(
                    FakeCluster.key("timeline"),
                    Integer.toString(claimed == null ? 2 : claimed.id() + 1));
        }
    }

    private void start(ModelNode node) {
        ModelNode primary = primary();
        if (node.data != null) {
            node.isRunning = true;
        } else if (primary != null && node.cannotBeCloned) {
            node.hasGivenUp = true;
        } else if (primary != null) {
            node.data = primary.data;
        }
    }

    void removeFiles(ModelNode node) {
        if (node.movedOut != null) {
            node.data = node.movedOut;
        }
        node.movedOut = null;
        node.upgraded = null;
        node.assessment = null;
        node.owner = null;
    }

    /// Replication is synchronous, except to a standby that lags.
    private void commit() {
        ModelNode primary = primary();
        if (primary != null && primary.data != null && !isPaused) {
            var next = new ModelData(primary.data.major(), primary.data.commits() + 1);
            nodes.stream()
                    .filter(node -> node.isRunning && !node.lags)
                    .forEach(node -> node.data = next);
            acknowledged.put(next.major(), next.commits());
        }
    }

    /// Whether the member has all acknowledged commits of a version, in any of its directories.
    boolean hasWhole(ModelNode node, int major) {
        var whole = new ModelData(major, Objects.requireNonNull(acknowledged.get(major)));
        return Stream.of(node.data, node.movedOut, node.upgraded, node.kept)
                .anyMatch(whole::equals);
    }

    private void assertInvariants() {
        assertThat(nodes)
                .as("servers run only the version that etcd names")
                .allMatch(node -> !node.isRunning || node.has(major()));
        assertThat(nodes)
                .as("a member has all commits of the present version")
                .anyMatch(node -> hasWhole(node, major()));
        VersionChange latest = change;
        if (latest != null && !latest.isRollback() && latest.keeper() != null) {
            assertThat(nodes)
                    .as("the keeper has all commits of the old version")
                    .anyMatch(node -> node.name.equals(latest.keeper()) && hasWhole(node, OLD));
        }
    }
}
