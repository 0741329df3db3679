package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedAccount;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.clusters.step.OperationLauncher;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepMove;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// A changeover from a [ModelCluster] to a new one, and an application that commits to whichever of
/// them lets it in. After every effect, the model checks that at most one does, and that it has
/// every commit.
final class ChangeoverModel
        implements OperationModel, ChangeoverSite, ChangeoverSite.ChangeoverTransfer {
    static final String OLD = HostModel.HOST;
    static final String NEW = OLD + "-20";

    /// The names of the objects in the data of a party.
    private static final String LOCK = "changeover/lock";

    private static final String SEALS = "changeover/seals";
    private static final String ROWS = "changeover/rows";
    private static final String CATALOG = "changeover/catalog";
    private static final String REPLICATION = "changeover/replication";
    private static final String DDL_BLOCK = "changeover/ddl-block";

    final ModelParty old;
    final ModelParty fresh = new ModelParty(NEW, new ModelCluster("db1"));

    /// Whether the model runs the rollback instead of the changeover.
    private boolean rollsBack;

    /// Whether the application leaves the old cluster for good as soon as that is released.
    boolean isBeingConfirmed;

    /// Whether the comparison finds a difference while the applications are shut out.
    boolean differs;

    private static final AgentSettings SETTINGS =
            AgentFixtures.settings(AgentFixtures.SETTINGS, Path.of("/nonexistent"));

    private int commits;
    private int locks;

    private boolean isVerified;
    private boolean isComplete;

    /// The databases that the new cluster has subscribed to.
    private List<String> subscribed = List.of();

    /// The credentials with which the new cluster was created.
    private List<Object> inherited = List.of();

    ChangeoverModel(ModelCluster cluster) {
        old = new ModelParty(OLD, cluster);
        old.exists = true;
        cluster.install(this);
    }

    ModelRequest<ChangeoverModel> changeover() {
        return new ModelRequest<>(
                this,
                _ -> new ChangeoverOperation(() -> this),
                ModelCluster.json("{'cluster': '%s', 'to': 20}".formatted(OLD)));
    }

    /// Completes the changeover, unless that has been done.
    ChangeoverModel completed() {
        if (!old.settings().isReplaced()) {
            changeover().complete("run");
        }
        return this;
    }

    ModelRequest<ChangeoverModel> rollback() {
        rollsBack = true;
        return new ModelRequest<>(
                this,
                _ -> new ChangeoverRollback(() -> this),
                ModelCluster.json("{'replaced': '%s', 'replacement': '%s'}".formatted(OLD, NEW)));
    }

    private List<Object> credentials() {
        ModelMember member = old.cluster.upMembers().getFirst();
        AgentSettings settings = member.passwords.apply(SETTINGS);
        return Arrays.asList(
                RotatedAccount.SUPERUSER.password(settings),
                RotatedAccount.REPLICATION.password(settings),
                member.rotatedSecret == null
                        ? new Secret(ModelCluster.SECRET)
                        : member.rotatedSecret.current());
    }

    /// Asserts that the new cluster has all databases of the old one, and accepts its logins.
    void assertNothingIsLeftBehind() {
        ModelData data = old.cluster.data();
        assertThat(data.databases())
                .as("the databases that the new cluster lacks")
                .allMatch(it ->
                        Objects.equals(
                                data.objects().get(ModelData.database(it)),
                                fresh.cluster.data().objects().get(ModelData.database(it))));
        assertThat(inherited.equals(credentials()))
                .as("both clusters have the same credentials")
                .isTrue();
    }

    final class ModelParty implements ChangeoverParty {
        final ModelCluster cluster;
        boolean exists;
        private final String name;
        private boolean hasSessions;
        private boolean hasRoles;

        private ModelParty(String name, ModelCluster cluster) {
            this.name = name;
            this.cluster = cluster;
            this.hasRoles = name.equals(OLD);
        }

        private <T> T value(String object, Class<T> type, T absent) {
            return Objects.requireNonNullElse(cluster.data().find(object, type), absent);
        }

        private void connect() throws IOException {
            if (cluster.primary() == null) {
                throw new IOException("The cluster %s has no primary.".formatted(name));
            }
        }

        private void set(String object, @Nullable Object value) throws IOException {
            connect();
            cluster.write(data -> data.with(object, value));
        }

        boolean isReplicating() {
            return value(REPLICATION, Boolean.class, false);
        }

        boolean blocksDdl() {
            return value(DDL_BLOCK, Boolean.class, false);
        }

        String catalog() {
            return value(CATALOG, String.class, OLD);
        }

        private int rows() {
            return value(ROWS, Integer.class, 0);
        }

        boolean admitsApplications() {
            return exists && hasRoles && cluster.data().find(LOCK, String.class) == null;
        }

        private boolean takesWrites() {
            boolean isRetired = isBeingConfirmed && equals(old) && settings().target() == null;
            return !isRetired && (admitsApplications() || hasSessions);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public ChangeoverSettings settings() {
            return ChangeoverSettings.of(cluster.config());
        }

        @Override
        public List<String> servers() {
            return List.of(name);
        }

        @Override
        public void configure(
                @Nullable String source, @Nullable String target, @Nullable List<String> servers) {
            ObjectNode patch = ApiJson.MAPPER.createObjectNode();
            patch.putObject("tamada")
                    .putObject("changeover")
                    .put("source", source)
                    .put("target", target)
                    .set("servers", ApiJson.MAPPER.valueToTree(servers));
            cluster.configure(patch);
            afterEffect();
        }

        @Override
        public void release(@Nullable String source) {
            configure(source, null, null);
        }

        @Override
        public String timeline() throws IOException {
            connect();
            return Integer.toString(cluster.timeline());
        }

        @Override
        public @Nullable String lock() throws IOException {
            connect();
            return cluster.data().find(LOCK, String.class);
        }

        @Override
        public String shutOut() throws IOException {
            String id = Integer.toString(++locks);
            effect(() -> set(LOCK, id));
            return id;
        }

        @Override
        public void letIn() throws IOException {
            effect(() -> set(LOCK, null));
        }

        @Override
        public void endSessions() throws IOException {
            connect();
            effect(() -> hasSessions = false);
        }

        @Override
        public void endSessionsOnStandbys() {
            old.cluster.passCrashPoint();
        }

        @Override
        public void awaitStandbys() {
            old.cluster.passCrashPoint();
        }

        @Override
        public void seal(String id) throws IOException {
            effect(() -> set(SEALS, value(SEALS, String.class, "") + id + "\n"));
        }

        @Override
        public List<String> seals() {
            return value(SEALS, String.class, "").lines().toList();
        }

        @Override
        public void transferCatalog(String from, String to) throws IOException {
            effect(() -> set(CATALOG, to));
        }

        @Override
        public StepMove endPublications() throws IOException {
            connect();
            return once(
                    !isReplicating() && !blocksDdl(),
                    () -> {
                        set(REPLICATION, null);
                        set(DDL_BLOCK, null);
                    });
        }

        @Override
        public StepMove endSubscriptions() {
            return once(
                    !isReplicating(),
                    () -> {
                        set(REPLICATION, null);
                        set(SEALS, null);
                    });
        }
    }

    private interface PartyChange {
        void apply() throws IOException;
    }

    private void effect(PartyChange change) throws IOException {
        change.apply();
        afterEffect();
    }

    /// Lets the application commit, and gives the runner an occasion to die.
    private void afterEffect() {
        commit();
        old.cluster.passCrashPoint();
    }

    private void commit() {
        assertThat(old.takesWrites() && fresh.takesWrites())
                .as("both clusters take writes")
                .isFalse();
        for (ModelParty party : List.of(old, fresh)) {
            if (party.takesWrites() && party.cluster.primary() != null) {
                // A rollback gives up the commits of the new cluster.
                if (!rollsBack) {
                    assertThat(party.rows()).as("the commits in " + party.name).isEqualTo(commits);
                    assertThat(party == old || (isVerified && isComplete))
                            .as("the copy was compared")
                            .isTrue();
                }
                party.hasSessions = true;
                party.cluster.write(data -> data.with(ROWS, party.rows() + 1));
                commits++;
            }
        }
    }

    private StepMove once(boolean isDone, PartyChange change) {
        return isDone ? StepMove.done("Done.") : StepMove.execute("Working.", () -> effect(change));
    }

    @Override
    public ModelCluster cluster() {
        return old.cluster;
    }

    @Override
    public void advance() {
        // Until the new cluster exists, a restore may take the data back in time.
        commits = fresh.exists ? commits : old.rows();
        commit();
    }

    @Override
    public boolean mayHaveNodeOf(String cluster) {
        return true;
    }

    @Override
    public boolean isHost(String name) {
        return name.equals(OLD);
    }

    @Override
    public boolean hasCluster(String name) {
        return party(name).exists;
    }

    @Override
    public boolean isSuccessor(String cluster, String other) {
        return cluster.equals(fresh.name);
    }

    /// The real steps that create a cluster have tests of their own.
    @Override
    public Map<String, StepAction> creationActions() {
        StepAction creation =
                ClusterSteps.rule(_ -> true, _ -> once(fresh.exists, () -> create()))
                        .undoneBy(
                                ClusterSteps.rule(
                                        _ -> true,
                                        _ -> once(!fresh.exists, () -> fresh.exists = false)));
        var plan = (PlanResult.Planned) CreateClusterOperation.plan(creation(), old.cluster.view());
        return plan.steps().stream()
                .collect(Collectors.toMap(OperationStep::action, _ -> creation));
    }

    private void create() throws IOException {
        if (isSecretRotating()) {
            throw new IOException("The secret is being rotated.");
        }
        fresh.exists = true;
        inherited = credentials();
    }

    private boolean isSecretRotating() {
        RotatedSecret secret = old.cluster.upMembers().getFirst().rotatedSecret;
        return secret != null && secret.other() != null;
    }

    private ClusterRequest creation() {
        return new ClusterRequest(fresh.name, 20, "small", 1, "off");
    }

    @Override
    public ChangeoverSurvey.SurveyResult survey(Changeover.ChangeoverRequest request) {
        var diagnosis = new Diagnosis();
        if (Dependencies.of(old.cluster.view()).includes(ClusterResource.MAJOR_VERSION)) {
            diagnosis.fail("cluster", "The cluster cannot be upgraded by changeover.", "");
        } else if (isSecretRotating()) {
            diagnosis.fail("cluster", "The secret is being rotated.", "");
        } else if (old.cluster.operations.conflict(SourceClaims.CHANGEOVER) != null) {
            diagnosis.fail("cluster", "The cluster cannot be the source now.", "");
        }
        boolean isPossible = diagnosis.findings().isEmpty();
        return new ChangeoverSurvey.SurveyResult(
                new Changeover.ChangeoverAssessment(isPossible, diagnosis.findings()),
                isPossible ? creation() : null);
    }

    @Override
    public ModelParty party(String name) {
        return name.equals(old.name) ? old : fresh;
    }

    @Override
    public ChangeoverTransfer transfer(Changeover.ChangeoverRequest request) {
        return this;
    }

    @Override
    public void announce(String text, String actor) {
        old.cluster.passCrashPoint();
    }

    @Override
    public void close() {}

    @Override
    public StepMove reserve() throws IOException {
        old.connect();
        if (old.settings().target() == null) {
            return once(false, () -> old.configure(null, fresh.name, null));
        }
        // The real step restarts the servers, and waits for these operations first.
        return old.cluster.operations.conflict(OperationLauncher.CLAIMS) != null
                ? StepMove.waiting("Restarting the servers.")
                : StepMove.done("Done.");
    }

    @Override
    public StepMove configure() {
        return once(
                fresh.settings().source() != null,
                () -> fresh.configure(old.name, fresh.name, null));
    }

    @Override
    public StepMove blockDdl() {
        return once(old.blocksDdl(), () -> old.set(DDL_BLOCK, true));
    }

    @Override
    public StepMove subscribe() {
        return once(
                fresh.isReplicating(),
                () -> {
                    old.set(REPLICATION, true);
                    fresh.set(LOCK, "roles");
                    fresh.hasRoles = true;
                    fresh.set(REPLICATION, true);
                    subscribed = old.cluster.data().databases();
                });
    }

    private void replicate() throws IOException {
        old.connect();
        if (!subscribed.equals(old.cluster.data().databases())) {
            throw new IOException("A database was created or dropped during the changeover.");
        }
        fresh.set(ROWS, old.rows());
        for (String database : subscribed) {
            fresh.set(
                    ModelData.database(database),
                    old.cluster.data().objects().get(ModelData.database(database)));
        }
    }

    @Override
    public @Nullable String slotProblem() {
        return null;
    }

    @Override
    public @Nullable StepMove lag() {
        return null;
    }

    @Override
    public StepMove verify() {
        return once(isVerified, () -> isVerified = true);
    }

    @Override
    public @Nullable String longTransaction() {
        return null;
    }

    @Override
    public boolean prepare() throws IOException {
        effect(this::replicate);
        return true;
    }

    @Override
    public boolean pausePoolers() {
        old.cluster.passCrashPoint();
        return true;
    }

    @Override
    public void complete() throws IOException {
        effect(this::replicate);
        if (differs) {
            throw new IOException("The copy differs from its source.");
        }
        isComplete = true;
    }
}
