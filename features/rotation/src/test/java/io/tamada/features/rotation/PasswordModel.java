package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.RestSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords;
import io.tamada.config.Secret;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three members with real [PasswordKeeper]s, whose secret store, files and primary are in memory.
/// After each move, one member applies the entry in the secret store, so the members lag.
final class PasswordModel implements OperationModel {

    static final Secret CONFIGURED = new Secret("configured");

    private static final AgentSettings SETTINGS =
            AgentFixtures.settings(
                    """
        scope: shop
        name: a
        etcd3: {hosts: "127.0.0.1:1"}
        restapi:
          listen: 127.0.0.1:1
          authentication: {username: agent, password: configured}
        postgresql:
          listen: 127.0.0.1:2
          authentication:
            superuser: {username: postgres, password: configured}
            replication: {username: replicator, password: configured}
        """,
                    Path.of("/nonexistent"));

    private final ClusterScene scene = new ClusterScene();
    private final RotatedAccount account;
    final FakeCluster cluster = new FakeCluster();
    final List<PasswordNode> nodes = Stream.of("a", "b", "c").map(PasswordNode::new).toList();

    /// The passwords of the roles on the primary, by the name of the role.
    final Map<String, String> roles =
            new HashMap<>(
                    Map.of("postgres", CONFIGURED.reveal(), "replicator", CONFIGURED.reveal()));

    /// Every password that a member has ever known.
    final Set<Secret> distributed = new HashSet<>();

    private @Nullable String secretStore;
    private Runnable crashPoint = () -> {};
    private int moves;

    PasswordModel(RotatedAccount account) {
        this.account = account;
        cluster.view = this::view;
        cluster.handler = (member, _) -> FakeCluster.ok(node(member.name()).keeper.status());
    }

    /// A member, with its file of rotated passwords and the settings that its agent has loaded.
    final class PasswordNode {
        AgentSettings settings;
        PasswordKeeper keeper;
        private RotatedPasswords file = RotatedPasswords.NONE;
        private final FeatureContext context;

        PasswordNode(String name) {
            settings = SETTINGS.withName(new MemberName(name));
            InstanceSettings postgres =
                    SettingsMapping.postgres(() -> settings, Path.of("/nonexistent"));
            var server =
                    new LocalInstance(
                            postgres,
                            new Sessions(postgres),
                            new InstanceProcesses(postgres.dataDirectory()),
                            () -> {});
            context =
                    new FakeContext(cluster, settings, scene) {
                        @Override
                        public AgentSettings settings() {
                            return PasswordNode.this.settings;
                        }

                        @Override
                        public LocalInstance server() {
                            return server;
                        }
                    };
            keeper = new MemoryPasswordKeeper(this);
        }

        boolean isPrimary() {
            return settings.name().equals(Objects.requireNonNull(view().leader()).name());
        }

        Secret password() {
            return Objects.requireNonNull(account.password(settings));
        }

        /// Returns the password in use, and the next or the previous one.
        List<Secret> known() {
            Secret other = settings.rotated().other(account);
            return other == null ? List.of(password()) : List.of(password(), other);
        }

        private void loadSettings() {
            RotatedPasswords.RotatedPassword copy = file.of(account);
            if (copy == null) {
                return;
            }
            assertThat(copy.overrides(CONFIGURED)).isTrue();
            PostgresqlSettings postgresql = settings.postgresql();
            AgentSettings loaded = settings.withRotated(file);
            settings =
                    switch (account) {
                        case REPLICATION ->
                                loaded.withPostgresql(
                                        postgresql.withReplication(
                                                login(postgresql.replication(), copy)));
                        case SUPERUSER ->
                                loaded.withPostgresql(
                                        postgresql.withSuperuser(
                                                login(postgresql.superuser(), copy)));
                        case API ->
                                loaded.withRest(
                                        loaded.rest()
                                                .withAuthentication(
                                                        new RestSettings.RestCredentials(
                                                                "agent", copy.password())));
                    };
        }
    }

    private final class MemoryPasswordKeeper extends PasswordKeeper {
        private final PasswordNode node;

        MemoryPasswordKeeper(PasswordNode node) {
            super(node.context, node::isPrimary);
            this.node = node;
        }

        @Override
        @Nullable String readSecret() {
            return secretStore;
        }

        @Override
        void writeSecret(String text) {
            secretStore = text;
            crashPoint.run();
        }

        @Override
        RotatedPasswords readCopies() {
            return node.file;
        }

        @Override
        void writeCopies(RotatedPasswords copies) {
            node.file = copies;
            crashPoint.run();
        }

        @Override
        void reload(RotatedPasswords local) {
            node.loadSettings();
            crashPoint.run();
        }

        @Override
        void alterRole(InstanceSettings.DatabaseRole login, InstanceSettings.DatabaseRole role) {
            assertThat(node.isPrimary()).isTrue();
            roles.put(role.name(), Objects.requireNonNull(role.password()));
            crashPoint.run();
        }
    }

    private static PostgresqlSettings.DatabaseLogin login(
            PostgresqlSettings.DatabaseLogin before, RotatedPasswords.RotatedPassword copy) {
        return new PostgresqlSettings.DatabaseLogin(
                before.username(), copy.password(), before.tls(), null);
    }

    private PasswordNode node(MemberName name) {
        return nodes.stream().filter(it -> it.settings.name().equals(name)).findAny().orElseThrow();
    }

    /// Restarts the agent of the leader, and makes another member the leader.
    void failOver() {
        restartLeader();
        scene.elect("b");
    }

    private void restartLeader() {
        PasswordNode leader = node(Objects.requireNonNull(view().leader()).name());
        leader.loadSettings();
        leader.keeper = new MemoryPasswordKeeper(leader);
    }

    /// Lets every member apply the entry, as it does when an operation has ended.
    void settle() {
        nodes.forEach(this::synchronize);
    }

    /// Returns the password that the primary accepts; null for the REST API, which has no role.
    @Nullable String rolePassword() {
        return switch (account) {
            case REPLICATION -> roles.get("replicator");
            case SUPERUSER -> roles.get("postgres");
            case API -> null;
        };
    }

    @Override
    public ClusterView view() {
        return scene.view;
    }

    @Override
    public Map<String, OperationKind> agents() {
        Map<String, OperationKind> agents = new TreeMap<>();
        for (PasswordNode node : nodes) {
            agents.put(
                    node.settings.name().value(),
                    new RotationOperation(node.context, node.keeper, node::isPrimary));
        }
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
                        restartLeader();
                        throw death;
                    }
                };
    }

    @Override
    public void afterMove(DurableOperation operation) {
        synchronize(nodes.get(moves++ % nodes.size()));
        assertThat(cluster.events).doesNotHaveDuplicates();
        if (operation.state().isFinished()) {
            assertThat(operation.toString())
                    .as("the public record")
                    .doesNotContain(distributed.stream().map(Secret::reveal).toList());
        }
    }

    private void synchronize(PasswordNode node) {
        try {
            assertThat(node.keeper.synchronize()).isTrue();
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
        distributed.addAll(node.known());
        String role = rolePassword();
        for (PasswordNode member : nodes) {
            if (account == RotatedAccount.API) {
                assertThat(nodes)
                        .as("every member accepts the requests of %s", member.settings.name())
                        .allMatch(other -> other.known().contains(member.password()));
            } else {
                assertThat(member.known())
                        .as("%s knows the password of the role", member.settings.name())
                        .extracting(Secret::reveal)
                        .contains(role);
            }
        }
    }
}
