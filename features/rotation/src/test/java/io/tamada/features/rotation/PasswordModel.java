package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.PostgresqlSettings;
import io.tamada.config.RestSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedPasswords;
import io.tamada.config.Secret;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives the members of a [ModelCluster] real [PasswordKeeper]s, whose secret store and files are
/// in memory. Whenever time passes, one member applies the entry in the secret store, so the
/// members lag.
final class PasswordModel implements OperationModel {

    static final Secret CONFIGURED = new Secret("configured");

    private static final String SUPERUSER = "postgres";
    private static final String REPLICATOR = "tamada_replicator";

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
                        replication: {username: tamada_replicator, password: configured}
                    """,
                    Path.of("/nonexistent"));

    final ModelCluster cluster;
    final FakeCluster agents;

    /// Every password that a member has ever known.
    final Set<Secret> distributed = new HashSet<>();

    private @Nullable String secretStore;
    private final Map<ModelMember, PasswordNode> nodes = new HashMap<>();
    private final Set<ModelMember> wereDown = new HashSet<>();
    private int moves;

    PasswordModel(ModelCluster cluster) {
        this.cluster = cluster;
        agents =
                cluster.connect((member, _) ->
                        FakeCluster.ok(node(cluster.member(member)).keeper.status()));
        cluster.members().forEach(this::node);
        cluster.install(this);
    }

    /// A member, with its file of rotated passwords and the settings that its agent has loaded.
    final class PasswordNode {
        AgentSettings settings;
        PasswordKeeper keeper;
        private RotatedPasswords file = RotatedPasswords.NONE;
        private final FeatureContext context;

        private final ModelMember member;

        PasswordNode(ModelMember member) {
            this.member = member;
            member.passwords = this::withPasswords;
            settings = SETTINGS.withName(new MemberName(member.name));
            InstanceSettings postgres =
                    SettingsMapping.postgres(() -> settings, Path.of("/nonexistent"));
            var server =
                    new LocalInstance(
                            postgres,
                            new Sessions(postgres),
                            new InstanceProcesses(postgres.dataDirectory()),
                            () -> {});
            context =
                    new FakeContext(agents, settings, new ClusterScene()) {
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
            return member.equals(cluster.primary());
        }

        Secret password(RotatedAccount account) {
            return Objects.requireNonNull(account.password(settings));
        }

        /// Returns the password in use, and the next or the previous one.
        List<Secret> known(RotatedAccount account) {
            Secret other = settings.rotated().other(account);
            return other == null ? List.of(password(account)) : List.of(password(account), other);
        }

        private void loadSettings() {
            settings = withPasswords(settings);
        }

        private AgentSettings withPasswords(AgentSettings configured) {
            AgentSettings loaded = configured.withRotated(file);
            for (var entry : file.byAccount().entrySet()) {
                RotatedPasswords.RotatedPassword copy = entry.getValue();
                assertThat(copy.overrides(CONFIGURED)).isTrue();
                PostgresqlSettings postgresql = loaded.postgresql();
                loaded =
                        switch (entry.getKey()) {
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
            return loaded;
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
            cluster.passCrashPoint();
        }

        @Override
        RotatedPasswords readCopies() {
            return node.file;
        }

        @Override
        void writeCopies(RotatedPasswords copies) {
            node.file = copies;
            cluster.passCrashPoint();
        }

        @Override
        void reload(RotatedPasswords local) {
            node.loadSettings();
            cluster.passCrashPoint();
        }

        @Override
        void alterRole(InstanceSettings.DatabaseRole login, InstanceSettings.DatabaseRole role) {
            assertThat(node.isPrimary()).isTrue();
            var password = new Secret(Objects.requireNonNull(role.password()));
            cluster.write(data -> data.with(roleObject(role.name()), password));
            cluster.passCrashPoint();
        }
    }

    private static PostgresqlSettings.DatabaseLogin login(
            PostgresqlSettings.DatabaseLogin before, RotatedPasswords.RotatedPassword copy) {
        return new PostgresqlSettings.DatabaseLogin(
                before.username(), copy.password(), before.tls(), null);
    }

    private PasswordNode node(ModelMember member) {
        return nodes.computeIfAbsent(member, PasswordNode::new);
    }

    /// Returns the members whose agents are running.
    List<PasswordNode> nodes() {
        return cluster.upMembers().stream().map(this::node).toList();
    }

    ModelRequest<PasswordModel> request(RotatedAccount account) {
        return new ModelRequest<>(
                this,
                agent -> {
                    PasswordNode node = node(agent);
                    return new RotationOperation(node.context, node.keeper, node::isPrimary);
                },
                RotationOperation.parameters(account));
    }

    private static String roleObject(String role) {
        return "role/" + role;
    }

    /// Data that is older than this model, such as that of a rollback, has the configured password.
    private Secret passwordOf(String role) {
        return Objects.requireNonNullElse(
                cluster.data().find(roleObject(role), Secret.class), CONFIGURED);
    }

    /// Returns the password that the primary accepts; null for the REST API, which has no role.
    @Nullable Secret rolePassword(RotatedAccount account) {
        return switch (account) {
            case REPLICATION -> passwordOf(REPLICATOR);
            case SUPERUSER -> passwordOf(SUPERUSER);
            case API -> null;
        };
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    @Override
    public void agentDied(ModelMember member) {
        PasswordNode node = node(member);
        node.loadSettings();
        node.keeper = new MemoryPasswordKeeper(node);
    }

    @Override
    public void timelineBegun(ModelData data) {
        nodes.values().forEach(node -> node.keeper.termChanged());
    }

    @Override
    public void afterMove(DurableOperation operation) {
        assertThat(agents.events).doesNotHaveDuplicates();
        if (operation.state().isFinished()) {
            assertThat(distributed)
                    .as("passwords in the public record")
                    .noneMatch(it -> operation.toString().contains(it.reveal()));
        }
    }

    @Override
    public void advance() {
        List<PasswordNode> running = nodes();
        synchronize(running.get(moves++ % running.size()));
        // An agent that has been down reads the secret store before it does anything else.
        running.stream().filter(it -> wereDown.remove(it.member)).forEach(this::synchronize);
        cluster.members().stream().filter(it -> !it.isUp).forEach(wereDown::add);
        for (PasswordNode member : running) {
            assertThat(running)
                    .as("every member accepts the requests of %s", member.member)
                    .allMatch(other ->
                            other.known(RotatedAccount.API)
                                    .contains(member.password(RotatedAccount.API)));
            for (RotatedAccount account :
                    List.of(RotatedAccount.REPLICATION, RotatedAccount.SUPERUSER)) {
                assertThat(rolePassword(account))
                        .as("the password of the role, which %s must know", member.member)
                        .isIn(member.known(account));
            }
        }
    }

    private void synchronize(PasswordNode node) {
        try {
            assertThat(node.keeper.synchronize()).isTrue();
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
        Stream.of(RotatedAccount.values()).map(node::known).forEach(distributed::addAll);
    }
}
