package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepMove;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Two clusters in memory, and an application that commits to whichever of them lets it in. After
/// every effect, the model checks that at most one does, and that it has every commit.
final class ChangeoverModel
        implements OperationModel, ChangeoverSite, ChangeoverSite.ChangeoverTransfer {

    final ModelParty old = new ModelParty("main");
    final ModelParty fresh = new ModelParty("main-17");

    /// Whether the model runs the rollback instead of the changeover.
    boolean rollsBack;

    /// Whether the comparison finds a difference while the applications are shut out.
    boolean differs;

    private int commits;
    private int locks;

    private boolean isVerified;
    private boolean isComplete;
    private Runnable crashPoint = () -> {};

    ChangeoverModel() {
        old.exists = true;
    }

    final class ModelParty implements ChangeoverParty {

        private final String name;
        private final List<String> seals = new ArrayList<>();
        boolean exists;
        boolean isReplicating;
        boolean blocksDdl;
        int timeline = 1;
        int rows;
        String catalog = "main";
        ChangeoverSettings settings = new ChangeoverSettings(null, null, List.of());
        private @Nullable String lock;
        private boolean hasSessions;
        private boolean hasRoles;

        private ModelParty(String name) {
            this.name = name;
            this.hasRoles = name.equals("main");
        }

        boolean admitsApplications() {
            return exists && hasRoles && lock == null;
        }

        private boolean takesWrites() {
            return admitsApplications() || hasSessions;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public ChangeoverSettings settings() {
            return settings;
        }

        @Override
        public List<String> servers() {
            return List.of(name);
        }

        @Override
        public void configure(
                @Nullable String source, @Nullable String target, @Nullable List<String> servers) {
            List<HostPort> route =
                    servers == null ? List.of() : List.of(new HostPort(servers.getFirst(), 5432));
            effect(() -> settings = new ChangeoverSettings(source, target, route));
        }

        @Override
        public void release(@Nullable String source) {
            configure(source, null, null);
        }

        @Override
        public String timeline() {
            return Integer.toString(timeline);
        }

        @Override
        public @Nullable String lock() {
            return lock;
        }

        @Override
        public String shutOut() {
            String id = Integer.toString(++locks);
            effect(() -> lock = id);
            return id;
        }

        @Override
        public void letIn() {
            effect(() -> lock = null);
        }

        @Override
        public void endSessions() {
            effect(() -> hasSessions = false);
        }

        @Override
        public void endSessionsOnStandbys() {
            crashPoint.run();
        }

        @Override
        public void awaitStandbys() {
            crashPoint.run();
        }

        @Override
        public void seal(String id) {
            effect(() -> seals.add(id));
        }

        @Override
        public List<String> seals() {
            return seals;
        }

        @Override
        public void transferCatalog(String from, String to) {
            effect(() -> catalog = to);
        }

        @Override
        public StepMove endPublications() {
            return once(
                    !isReplicating && !blocksDdl,
                    () -> {
                        isReplicating = false;
                        blocksDdl = false;
                    });
        }

        @Override
        public StepMove endSubscriptions() {
            return once(
                    !isReplicating,
                    () -> {
                        isReplicating = false;
                        seals.clear();
                    });
        }
    }

    /// Applies a change, lets the application commit, and gives the runner an occasion to die.
    private void effect(Runnable change) {
        change.run();
        commit();
        crashPoint.run();
    }

    private void commit() {
        assertThat(old.takesWrites() && fresh.takesWrites())
                .as("both clusters take writes")
                .isFalse();
        for (ModelParty party : List.of(old, fresh)) {
            if (party.takesWrites()) {
                // A rollback gives up the commits of the new cluster.
                if (!rollsBack) {
                    assertThat(party.rows).as("the commits in " + party.name).isEqualTo(commits);
                    assertThat(party == old || (isVerified && isComplete))
                            .as("the copy was compared")
                            .isTrue();
                }
                party.hasSessions = true;
                party.rows++;
                commits++;
            }
        }
    }

    private StepMove once(boolean isDone, Runnable change) {
        return isDone ? StepMove.done("Done.") : StepMove.execute("Working.", () -> effect(change));
    }

    @Override
    public ClusterView view() {
        return ClusterView.EMPTY;
    }

    @Override
    public Map<String, OperationKind> agents() {
        return Map.of(
                "db1",
                rollsBack
                        ? new ChangeoverRollback(() -> this)
                        : new ChangeoverOperation(() -> this));
    }

    @Override
    public void afterMove(DurableOperation operation) {
        commit();
    }

    @Override
    public void onCrashPoint(Runnable point) {
        crashPoint = point;
    }

    @Override
    public boolean mayHaveNodeOf(String cluster) {
        return true;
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
                ClusterSteps.rule(_ -> true, _ -> once(fresh.exists, () -> fresh.exists = true))
                        .undoneBy(
                                ClusterSteps.rule(
                                        _ -> true,
                                        _ -> once(!fresh.exists, () -> fresh.exists = false)));
        var plan = (PlanResult.Planned) CreateClusterOperation.plan(creation(), view());
        return plan.steps().stream()
                .collect(Collectors.toMap(OperationStep::action, _ -> creation));
    }

    private ClusterRequest creation() {
        return new ClusterRequest(fresh.name, 17, "small", 1, "off");
    }

    @Override
    public ChangeoverSurvey.SurveyResult survey(Changeover.ChangeoverRequest request) {
        return new ChangeoverSurvey.SurveyResult(
                new Changeover.ChangeoverAssessment(true, List.of()), creation());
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
        crashPoint.run();
    }

    @Override
    public void close() {}

    @Override
    public StepMove reserve() {
        return once(old.settings.target() != null, () -> old.configure(null, fresh.name, null));
    }

    @Override
    public StepMove configure() {
        return once(
                fresh.settings.source() != null, () -> fresh.configure(old.name, fresh.name, null));
    }

    @Override
    public StepMove blockDdl() {
        return once(old.blocksDdl, () -> old.blocksDdl = true);
    }

    @Override
    public StepMove subscribe() {
        return once(
                fresh.isReplicating,
                () -> {
                    fresh.lock = "roles";
                    fresh.hasRoles = true;
                    old.isReplicating = true;
                    fresh.isReplicating = true;
                });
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
    public boolean prepare() {
        effect(() -> fresh.rows = old.rows);
        return true;
    }

    @Override
    public boolean pausePoolers() {
        crashPoint.run();
        return true;
    }

    @Override
    public void complete() throws IOException {
        effect(() -> fresh.rows = old.rows);
        if (differs) {
            throw new IOException("The copy differs from its source.");
        }
        isComplete = true;
    }
}
