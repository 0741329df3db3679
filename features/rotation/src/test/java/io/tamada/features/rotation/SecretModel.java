package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.node.EtcdTrust.TrustState;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Gives the members of a [ModelCluster] a managed etcd, and a secret store in memory. Whenever
/// time passes, one node follows the entry in the secret store, so the nodes lag. A secret stands
/// for the CA that is derived from it.
final class SecretModel implements OperationModel {

    static final Secret CONFIGURED = new Secret(ModelCluster.SECRET);

    private static final AgentSettings SETTINGS =
            AgentFixtures.settings(AgentFixtures.SETTINGS, Path.of("/nonexistent"));

    /// A node and its etcd member, which reads the CA certificates only when it starts.
    static final class SecretNode {
        final String name;

        Set<Secret> etcdTrusts = Set.of(CONFIGURED);
        int etcdRestarts;
        private final ModelMember member;

        SecretNode(ModelMember member) {
            this.member = member;
            this.name = member.name;
        }

        Secret current() {
            RotatedSecret rotated = member.rotatedSecret;
            return rotated == null ? CONFIGURED : rotated.current();
        }

        Set<Secret> trusts() {
            RotatedSecret rotated = member.rotatedSecret;
            return rotated == null ? Set.of(CONFIGURED) : Set.copyOf(rotated.trusted());
        }

        private TrustState etcdState() {
            if (member.isEtcdDown) {
                return TrustState.UNAVAILABLE;
            }
            return etcdTrusts.equals(trusts()) ? TrustState.CURRENT : TrustState.OUTDATED;
        }

        private ClusterSecretStatus status() {
            RotatedSecret rotated = member.rotatedSecret;
            return new ClusterSecretStatus(
                    /* managed= */ true,
                    rotated == null ? 0 : rotated.generation(),
                    rotated == null ? null : rotated.phase().label(),
                    etcdState().label(),
                    null,
                    null);
        }

        private void follow(SecretEntry entry) {
            RotatedSecret copy = entry.copyFor(member.rotatedSecret, CONFIGURED);
            if (copy != null) {
                member.rotatedSecret = copy;
            }
            if (name.equals(entry.restarts()) && etcdState() == TrustState.OUTDATED) {
                member.isEtcdDown = true;
                etcdRestarts++;
            }
        }
    }

    final ModelCluster cluster;
    final FakeCluster agents;
    final List<SecretNode> nodes;

    /// Every new secret that the secret store has ever contained.
    final Set<Secret> generated = new HashSet<>();

    @Nullable SecretEntry entry;
    int replacedDataKeys;

    private int moves;

    SecretModel(ModelCluster cluster) {
        this.cluster = cluster;
        nodes = cluster.members().stream().map(SecretNode::new).toList();
        agents =
                cluster.connect(
                        (member, _) -> FakeCluster.ok(node(cluster.member(member)).status()));
        cluster.install(this);
    }

    /// A member that has joined later has the configured secret.
    private SecretNode node(ModelMember member) {
        return nodes.stream()
                .filter(it -> it.member.equals(member))
                .findAny()
                .orElseGet(() -> new SecretNode(member));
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
                    node.current(),
                    node.member.rotatedSecret,
                    nodes.stream().map(it -> it.name).toList());
        }

        @Override
        @Nullable SecretEntry read() {
            return entry;
        }

        @Override
        void store(SecretEntry next) {
            entry = next;
            generated.add(new Secret(next.next()));
            cluster.passCrashPoint();
        }

        @Override
        void complete() {
            entry = null;
            replacedDataKeys++;
            cluster.passCrashPoint();
        }
    }

    ModelRequest<SecretModel> request(SecretRotationPlan plan) {
        return new ModelRequest<>(
                this,
                agent -> {
                    var context =
                            new FakeContext(
                                    agents,
                                    SETTINGS.withName(new MemberName(agent.name)),
                                    new ClusterScene());
                    return new SecretRotation(
                            context, new MemorySecretKeeper(context, node(agent)));
                },
                plan.parameters());
    }

    /// Creates the state in which the start of a rotation leaves the cluster.
    void announce() {
        SecretEntry announced =
                SecretEntry.announced(0, CONFIGURED, "fedcba9876543210", Instant.EPOCH);
        entry = announced;
        generated.add(new Secret(announced.next()));
        for (SecretNode node : nodes) {
            node.follow(announced);
            node.etcdTrusts = node.trusts();
        }
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    /// Any node can run the steps, so the runner changes with every move.
    @Override
    public List<ModelMember> runners() {
        List<ModelMember> up = cluster.upMembers();
        return List.of(up.get(moves % up.size()));
    }

    @Override
    public void afterMove(DurableOperation operation) {
        assertThat(agents.events).doesNotHaveDuplicates();
        if (operation.state().isFinished()) {
            assertThat(generated)
                    .as("secrets in the public record")
                    .noneMatch(it -> operation.toString().contains(it.reveal()));
        }
    }

    @Override
    public void advance() {
        SecretNode next = nodes.get(moves++ % nodes.size());
        if (next.member.isEtcdDown) {
            next.member.isEtcdDown = false;
            next.etcdTrusts = next.trusts();
        } else if (entry != null && next.member.isUp) {
            next.follow(entry);
        }
        assertThat(nodes.stream().filter(node -> node.member.isEtcdDown).count())
                .as("etcd members that are down")
                .isLessThan(2);
        List<Secret> presented = nodes.stream().map(SecretNode::current).toList();
        assertThat(nodes)
                .as("every node and etcd member trusts the certificates of all nodes")
                .allMatch(node ->
                        node.trusts().containsAll(presented)
                                && node.etcdTrusts.containsAll(presented));
    }
}
