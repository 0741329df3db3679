package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.StepCheck;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds the directories of an upgrade to the members of a [ModelCluster], and what their
/// reconcilers do with them.
final class UpgradeModel implements OperationModel {
    static final int OLD = ModelCluster.MAJOR;
    static final int NEW = OLD + 1;

    /// The files of an upgrade on one machine, and the faults that a test gives it.
    static final class UpgradeNode {
        final ModelMember member;
        final MemberName name;
        final Map<String, StepCheck> results = new HashMap<>();

        /// The contents of `old`, of `new` and of `kept-SYSTEM`.
        @Nullable ModelData movedOut;

        @Nullable ModelData upgraded;
        @Nullable ModelData kept;

        @Nullable String owner;
        @Nullable UpgradeAssessment assessment;
        boolean isLinked;
        boolean isDeleting;
        boolean rejectsConfiguration;
        boolean isEarlierRelease;
        boolean isUnconfirmed;

        UpgradeNode(ModelMember member) {
            this.member = member;
            this.name = new MemberName(member.name);
        }
    }

    final ModelCluster cluster;
    final FakeCluster agents;

    /// What etcd contained after its latest transaction.
    @Nullable String stoppedBy;

    @Nullable VersionChange change;

    boolean archiveFails;
    boolean pgUpgradeFails;
    boolean isPaused;
    boolean isLastWalArchived = true;

    /// The members that have tried the other version, and whether a server was ever stopped.
    final Set<String> rehearsed = new HashSet<>();

    boolean wasStopped;

    private final Map<ModelMember, UpgradeNode> nodes = new HashMap<>();

    /// These members remove the files of an operation only after it has ended.
    private final Set<ModelMember> wereDown = new HashSet<>();

    private String operationId = "";
    private boolean isOperationActive;
    private boolean hadPrimary = true;
    private boolean hadPrimaryAtLastMove;
    private int eventsBeforeMove;

    UpgradeModel(int count) {
        this(
                new ModelCluster(
                        IntStream.rangeClosed(1, count)
                                .mapToObj(it -> "db" + it)
                                .toArray(String[]::new)));
    }

    UpgradeModel(ModelCluster cluster) {
        this.cluster = cluster;
        agents =
                cluster.connect((_, request) -> {
                    throw new AssertionError(request);
                });
        cluster.install(this);
    }

    /// Returns a cluster whose upgrade has succeeded, and has not been confirmed.
    static UpgradeModel upgraded(int count) {
        return new UpgradeModel(count).upgraded();
    }

    UpgradeModel upgraded() {
        if (change == null) {
            upgrade().complete("upgrade");
            forgetHistory();
        }
        return this;
    }

    private void forgetHistory() {
        rehearsed.clear();
        agents.events.clear();
        wasStopped = false;
    }

    /// Asserts that the result of the operation names the version that runs, with all its commits.
    static void assertEnded(ModelRun<UpgradeModel> run, int before, int after) {
        run.model().assertEnded(run.operation(), before, after);
    }

    void assertEnded(DurableOperation operation, int before, int after) {
        assertThat(operation.state().isFinished()).as("%s", operation).isTrue();
        if (operation.state() == OperationState.SUCCEEDED) {
            assertThat(cluster.standbys().size() + 1L)
                    .isEqualTo(cluster.upMembers().stream().filter(it -> !it.hasGivenUp).count());
        }
        assertThat(stoppedBy).isNull();
        settle();
        assertThat(major()).isEqualTo(operation.isPastPointOfNoReturn() ? after : before);
        assertThat(cluster.primary()).isNotNull().matches(it -> hasWhole(node(it), major()));
        assertThat(nodes()).allMatch(node -> !node.member.isUp || node.owner == null);
    }

    ModelRequest<UpgradeModel> upgrade() {
        return request(InPlaceUpgradeOperation::new, new UpgradeRequest(major() + 1));
    }

    ModelRequest<UpgradeModel> check() {
        return request(UpgradeCheckOperation::new, new UpgradeRequest(major() + 1));
    }

    ModelRequest<UpgradeModel> confirmation() {
        return request(UpgradeConfirmOperation::new, Map.of());
    }

    ModelRequest<UpgradeModel> rollback() {
        forgetHistory();
        return request(UpgradeRollbackOperation::new, Map.of());
    }

    private ModelRequest<UpgradeModel> request(
            Function<UpgradeEffects, OperationKind> kind, Object parameters) {
        return ModelRequest.of(
                this, agent -> kind.apply(new ModelUpgradeEffects(this, node(agent))), parameters);
    }

    UpgradeNode node(int number) {
        return node(cluster.member("db" + number));
    }

    UpgradeNode node(ModelMember member) {
        return nodes.computeIfAbsent(member, UpgradeNode::new);
    }

    List<UpgradeNode> nodes() {
        return cluster.members().stream().map(this::node).toList();
    }

    int major() {
        return change == null ? OLD : change.major();
    }

    /// Lets the members finish what they do without an operation.
    void settle() {
        isOperationActive = false;
        cluster.settle();
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    @Override
    public List<ModelMember> runners() {
        return cluster.upMembers().stream().filter(it -> !node(it).isEarlierRelease).toList();
    }

    @Override
    public void agentDied(ModelMember member) {
        node(member).results.clear();
    }

    @Override
    public boolean admitsClients() {
        return !isPaused;
    }

    @Override
    public void aroundEtcdWrite() {
        ClusterView stored = cluster.stored();
        VersionChange next = stored.versionChange();
        if (next != null && next.major() != major()) {
            switchVersion(next);
        }
        change = next;
        stoppedBy = stored.restore().stoppedBy();
        cluster.passCrashPoint();
    }

    private void switchVersion(VersionChange next) {
        assertThat(stoppedBy).isNotNull();
        assertThat(cluster.primary()).as("the primary of the former version").isNull();
        if (!next.isRollback()) {
            assertThat(isLastWalArchived).as("the last WAL is archived").isTrue();
            cluster.acknowledge(cluster.acknowledged(next.formerMajor()).upgradedTo(next.major()));
        }
        // The HA loop of each member stops a server that has the former data.
        cluster.members().forEach(cluster::stop);
    }

    @Override
    public void afterMove(DurableOperation operation) {
        boolean hasJustLostPrimary =
                hadPrimaryAtLastMove && cluster.upMembers().size() < nodes().size();
        hadPrimaryAtLastMove = cluster.primary() != null;
        assertThat(
                        agents.events.size() <= eventsBeforeMove
                                || cluster.primary() != null
                                || hasJustLostPrimary)
                .as("an event without a primary")
                .isTrue();
        assertThat(agents.events).doesNotHaveDuplicates();
        eventsBeforeMove = agents.events.size();
        operationId = operation.id();
        isOperationActive = !operation.state().isFinished();
        if (!isOperationActive) {
            assertThat(nodes())
                    .as("the operation has removed its files")
                    .allMatch(node ->
                            !node.member.isUp
                                    || node.owner == null
                                    || wereDown.contains(node.member));
        }
    }

    @Override
    public boolean takesOver(ModelMember member) {
        UpgradeNode node = node(member);
        ModelData data = member.data;
        if (change != null && node.upgraded != null && node.upgraded.major() == change.major()) {
            // The new server changes the files that it shares with the old data.
            node.kept = node.name.equals(change.keeper()) && !node.isLinked ? node.movedOut : null;
            member.data = node.upgraded;
            node.movedOut = null;
            removeFiles(node);
        } else if (node.owner != null && !isOperationActive) {
            removeFiles(node);
        } else if (change != null
                && node.name.equals(change.source())
                && node.kept != null
                && node.kept.major() == major()) {
            member.data = node.kept;
            node.kept = node.name.equals(change.keeper()) ? data : null;
        } else if (change != null && data != null && data.major() != major()) {
            if (member.equals(cluster.leader()) && !node.name.equals(change.source())) {
                cluster.setLeader(null);
            } else if (cluster.primary() != null) {
                node.kept = node.name.equals(change.keeper()) ? data : null;
                member.data = null;
            }
        } else if (change != null && node.kept != null && !node.name.equals(change.keeper())) {
            // Deleting a data directory takes longer than one move.
            node.kept = node.isDeleting ? null : node.kept;
            node.isDeleting = !node.isDeleting;
        } else {
            return node.movedOut != null;
        }
        return true;
    }

    void removeFiles(UpgradeNode node) {
        if (node.movedOut != null) {
            node.member.data = node.movedOut;
        }
        node.movedOut = null;
        node.upgraded = null;
        node.assessment = null;
        node.owner = null;
    }

    /// Whether the member has all acknowledged commits of a version, in any of its directories.
    boolean hasWhole(UpgradeNode node, int major) {
        long commits = cluster.acknowledged(major).commits();
        return Stream.of(node.member.data, node.movedOut, node.upgraded, node.kept)
                .anyMatch(it -> it != null && it.major() == major && it.commits() == commits);
    }

    @Override
    public void advance() {
        if (operationId.equals(stoppedBy)) {
            wasStopped = true;
            isLastWalArchived &= !hadPrimary;
        }
        // A pause ends by itself when the server has stopped or stays up.
        isPaused &= stoppedBy == null && isOperationActive;
        hadPrimary = cluster.primary() != null;
        cluster.members().stream().filter(it -> !it.isUp).forEach(wereDown::add);
        assertThat(cluster.members())
                .as("servers run only the version that etcd names")
                .allMatch(it -> !it.isRunning || it.has(major()));
        assertThat(nodes())
                .as("a member has all commits of the present version")
                .anyMatch(node -> hasWhole(node, major()));
        VersionChange latest = change;
        if (latest != null && !latest.isRollback() && latest.keeper() != null) {
            assertThat(nodes())
                    .as("the keeper has all commits of the old version")
                    .anyMatch(node ->
                            node.name.equals(latest.keeper())
                                    && hasWhole(node, latest.formerMajor()));
        }
    }
}
