package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.node.EtcdTrust.TrustState;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three nodes with managed etcd, and a secret store in memory. After each move, one node follows
/// the entry in the secret store, so the nodes lag. A secret stands for the CA that is derived from
/// it.
final class SecretModel implements OperationModel {

    static final Secret CONFIGURED = new Secret("the configured cluster secret");

    private static final AgentSettings SETTINGS =
            AgentFixtures.settings(AgentFixtures.SETTINGS, Path.of("/nonexistent"));

    /// A node and its etcd member, which reads the CA certificates only when it starts.
    static final class SecretNode {
        final String name;
        @Nullable RotatedSecret rotated;
        Set<Secret> etcdTrusts = Set.of(CONFIGURED);
        int etcdRestarts;
        private boolean isEtcdDown;

        SecretNode(String name) {
            this.name = name;
        }

        Secret current() {
            return rotated == null ? CONFIGURED : rotated.current();
        }

        Set<Secret> trusts() {
            return rotated == null ? Set.of(CONFIGURED) : Set.copyOf(rotated.trusted());
        }

        private TrustState etcdState() {
            if (isEtcdDown) {
                return TrustState.UNAVAILABLE;
            }
            return etcdTrusts.equals(trusts()) ? TrustState.CURRENT : TrustState.OUTDATED;
        }

        private ClusterSecretStatus status() {
            return new ClusterSecretStatus(
                    /* managed= */ true,
                    rotated == null ? 0 : rotated.generation(),
                    rotated == null ? null : rotated.phase().label(),
                    etcdState().label(),
                    null,
                    null);
        }

        private void follow(SecretEntry entry) {
            RotatedSecret copy = entry.copyFor(rotated, CONFIGURED);
            if (copy != null) {
                rotated = copy;
            }
            if (name.equals(entry.restarts()) && etcdState() == TrustState.OUTDATED) {
                isEtcdDown = true;
                etcdRestarts++;
            }
        }
    }

    final FakeCluster cluster = new FakeCluster();
    final List<SecretNode> nodes = Stream.of("a", "b", "c").map(SecretNode::new).toList();

    /// Every new secret that the secret store has ever contained.
    final Set<Secret> generated = new HashSet<>();

    @Nullable SecretEntry entry;
    int replacedDataKeys;

    private final ClusterScene scene = new ClusterScene();
    private Runnable crashPoint = () -> {};
    private int moves;

    SecretModel() {
        cluster.view = this::view;
        cluster.handler =
                (member, _) ->
                        FakeCluster.ok(
                                nodes.stream()
                                        .filter(node -> node.name.equals(member.name().value()))
                                        .findAny()
                                        .orElseThrow()
                                        .status());
    }

    private final class MemorySecretKeeper extends ClusterSecretKeeper {
        private final SecretNode node;

        MemorySecretKeeper(FeatureContext context, SecretNode node) {
            super(context);
            this.node = node;
        }

        @Override
        LocalSecret local() {
            return new LocalSecret(
                    node.current(), node.rotated, nodes.stream().map(it -> it.name).toList());
        }

        @Override
        @Nullable SecretEntry read() {
            return entry;
        }

        @Override
        void store(SecretEntry next) {
            entry = next;
            generated.add(new Secret(next.next()));
            crashPoint.run();
        }

        @Override
        void complete() {
            entry = null;
            replacedDataKeys++;
            crashPoint.run();
        }
    }

    ModelRun<SecretModel> start(SecretRotationPlan plan) {
        return ModelRun.start(this, plan.name(), plan.parameters());
    }

    /// Creates the state in which the start of a rotation leaves the cluster.
    void announce() {
        SecretEntry announced =
                SecretEntry.announced(0, CONFIGURED, "the next cluster secret", Instant.EPOCH);
        entry = announced;
        generated.add(new Secret(announced.next()));
        for (SecretNode node : nodes) {
            node.follow(announced);
            node.etcdTrusts = node.trusts();
        }
    }

    /// Lets the nodes finish what they do without an operation.
    void settle() {
        for (int i = 0; i < 2 * nodes.size(); i++) {
            passTime();
        }
    }

    @Override
    public ClusterView view() {
        return scene.view;
    }

    /// Any node can run the steps, so the runner changes with every move.
    @Override
    public Map<String, OperationKind> agents() {
        SecretNode node = nodes.get(moves % nodes.size());
        var context = new FakeContext(cluster, SETTINGS.withName(new MemberName(node.name)), scene);
        return Map.of(
                node.name, new SecretRotation(context, new MemorySecretKeeper(context, node)));
    }

    @Override
    public void onCrashPoint(Runnable action) {
        crashPoint = action;
    }

    @Override
    public void afterMove(DurableOperation operation) {
        passTime();
        assertThat(cluster.events).doesNotHaveDuplicates();
        if (operation.state().isFinished()) {
            assertThat(generated)
                    .as("secrets in the public record")
                    .noneMatch(it -> operation.toString().contains(it.reveal()));
        }
    }

    private void passTime() {
        SecretNode next = nodes.get(moves++ % nodes.size());
        if (next.isEtcdDown) {
            next.isEtcdDown = false;
            next.etcdTrusts = next.trusts();
        } else if (entry != null) {
            next.follow(entry);
        }
        assertThat(nodes.stream().filter(node -> node.isEtcdDown).count())
                .as("etcd members that are down")
                .isLessThan(2);
        List<Secret> presented = nodes.stream().map(SecretNode::current).toList();
        assertThat(nodes)
                .as("every node and etcd member trusts the certificates of all nodes")
                .allMatch(
                        node ->
                                node.trusts().containsAll(presented)
                                        && node.etcdTrusts.containsAll(presented));
    }
}
