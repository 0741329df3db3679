package io.tamada.features.imports.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.run.ImportSite.CopyStage;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The source of an import, and the copy that a [ModelCluster] has of it. The source takes a write
/// whenever time passes, unless it is blocked.
final class ImportModel implements OperationModel {

    /// The new database.
    ///
    /// @param timeline that on which the database was copied.
    /// @param isSubscribed false if the copy has lost changes, because it never catches up then.
    private record ImportedCopy(
            CopyStage stage, int timeline, int rows, boolean isSubscribed, boolean hasMarks) {
        ImportedCopy at(CopyStage next) {
            return new ImportedCopy(next, timeline, rows, isSubscribed, hasMarks);
        }

        ImportedCopy withRows(int count, boolean subscribed) {
            return new ImportedCopy(stage, timeline, count, subscribed, hasMarks);
        }
    }

    final ImportPlan plan;

    boolean isReachable = true;
    boolean hasSlot;
    boolean hasSchema;
    boolean isBlocked;
    boolean hasLogin;
    int copies;

    /// Whether the operator's command is running, and repeats its request.
    boolean wantsFinish = true;

    private final ModelCluster cluster;
    private final FakeCluster agents;
    private int sourceRows;

    ImportModel(ModelCluster cluster, ImportPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.hasLogin = plan.method() != ImportMethod.FILE;
        agents =
                cluster.connect((_, request) -> {
                    throw new AssertionError(request);
                });
        cluster.install(this);
    }

    ModelRequest<ImportModel> request() {
        return ModelRequest.of(
                this,
                agent ->
                        new ImportOperation(
                                agents.access(agent.name), _ -> new ModelImportSite(agent)),
                plan);
    }

    /// Returns null if there is no database.
    @Nullable CopyStage target() {
        ImportedCopy copy = copy();
        return copy == null ? null : copy.stage();
    }

    CopyStage stage() {
        ImportedCopy copy = copy();
        if (copy == null || copy.stage() == CopyStage.EMPTY) {
            return CopyStage.EMPTY;
        }
        return copy.stage().compareTo(CopyStage.SEALED) < 0
                        && copy.timeline() != cluster.data().timeline()
                ? CopyStage.INHERITED
                : copy.stage();
    }

    boolean isSubscribed() {
        ImportedCopy copy = copy();
        return copy != null && copy.isSubscribed();
    }

    boolean hasMarks() {
        ImportedCopy copy = copy();
        return copy != null && copy.hasMarks();
    }

    /// Promotes a standby that lacks the last rows, or the seal with them.
    void loseLatestCommits() {
        cluster.switchOver(cluster.standbys().getFirst().name);
        if (target() != null && target() != CopyStage.OPEN) {
            // A file has all its rows before the record of its completion.
            change(it ->
                    it.at(
                                    plan.replicates() && it.stage() != CopyStage.EMPTY
                                            ? CopyStage.VERIFIED
                                            : CopyStage.EMPTY)
                            .withRows(it.rows() - 1, false));
        }
    }

    private @Nullable ImportedCopy copy() {
        return cluster.data().find(ModelData.database(plan.database()), ImportedCopy.class);
    }

    private void store(@Nullable ImportedCopy copy) {
        cluster.write(data -> data.with(ModelData.database(plan.database()), copy));
    }

    private void change(UnaryOperator<ImportedCopy> change) {
        store(change.apply(Objects.requireNonNull(copy())));
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    /// The catalog of databases is on the primary, and is frozen during a changeover.
    @Override
    public @Nullable String refusal() {
        if (ChangeoverSettings.of(cluster.config()).target() != null) {
            return "The cluster takes part in a changeover.";
        }
        return cluster.primary() == null ? "The cluster has no primary." : null;
    }

    private void requireCatalog() {
        String refusal = refusal();
        if (refusal != null) {
            throw new ProblemException(409, "refused", refusal);
        }
    }

    @Override
    public void advance() {
        if (!isBlocked && plan.method() != ImportMethod.FILE) {
            sourceRows++;
        }
        replicate();
        ImportedCopy copy = copy();
        if (copy != null && copy.stage() == CopyStage.OPEN) {
            assertThat(copy.rows()).as("the rows of the open database").isEqualTo(sourceRows);
        }
    }

    private void replicate() {
        if (isSubscribed() && hasSlot && cluster.primary() != null) {
            change(it -> it.withRows(sourceRows, true));
        }
    }

    private void reach() throws IOException {
        cluster.passCrashPoint();
        if (!isReachable || !hasLogin) {
            throw new IOException("The source cannot be reached.");
        }
    }

    private final class ModelImportSite implements ImportSite {
        private final ModelMember agent;

        ModelImportSite(ModelMember agent) {
            this.agent = agent;
        }

        @Override
        public boolean isLeader() {
            return agent.equals(cluster.primary());
        }

        @Override
        public CopyStage stage() {
            return ImportModel.this.stage();
        }

        @Override
        public @Nullable String failure() {
            return null;
        }

        @Override
        public void copy() throws IOException {
            copies++;
            discardTarget();
            cluster.passCrashPoint();
            store(new ImportedCopy(CopyStage.EMPTY, cluster.data().timeline(), 0, false, true));
            if (plan.locksSource()) {
                reach();
                hasSchema = true;
                reach();
                hasSlot = plan.replicates();
                isBlocked = !plan.replicates();
            }
            change(it -> it.withRows(sourceRows, plan.replicates()));
            cluster.passCrashPoint();
            change(it -> it.at(CopyStage.COPIED));
        }

        @Override
        public @Nullable String lag() throws IOException {
            reach();
            if (!hasSlot) {
                throw new ImportFailure("The slot is gone.");
            }
            return null;
        }

        @Override
        public void verify() {
            replicate();
            change(it ->
                    it.at(
                            plan.replicates() && !it.isSubscribed()
                                    ? CopyStage.EMPTY
                                    : CopyStage.VERIFIED));
        }

        @Override
        public void resume() {
            change(it ->
                    new ImportedCopy(
                            CopyStage.COPIED,
                            cluster.data().timeline(),
                            it.rows(),
                            it.isSubscribed(),
                            it.hasMarks()));
        }

        @Override
        public boolean isFinishRequested() {
            return wantsFinish;
        }

        @Override
        public void refuseFinish(String reason) {}

        @Override
        public boolean isSourceBlocked() throws IOException {
            reach();
            return isBlocked;
        }

        @Override
        public void unblockSource() {
            isBlocked = false;
        }

        @Override
        public void seal() throws IOException {
            if (plan.replicates()) {
                reach();
                isBlocked = true;
                replicate();
            }
            cluster.passCrashPoint();
            change(it -> it.at(CopyStage.SEALED));
        }

        @Override
        public void open(String actor) {
            requireCatalog();
            change(it -> it.withRows(it.rows(), false));
            cluster.passCrashPoint();
            change(it -> it.at(CopyStage.OPEN));
        }

        @Override
        public boolean hasMarks() {
            return ImportModel.this.hasMarks();
        }

        @Override
        public void removeMarks() {
            change(it ->
                    new ImportedCopy(
                            it.stage(), it.timeline(), it.rows(), it.isSubscribed(), false));
        }

        @Override
        public boolean hasTarget() {
            return target() != null && target() != CopyStage.OPEN;
        }

        @Override
        public void discardTarget() {
            requireCatalog();
            store(null);
        }

        @Override
        public SourceObjects sourceObjects() throws IOException {
            reach();
            return hasSlot
                    ? SourceObjects.SLOT
                    : hasSchema ? SourceObjects.ONLY_BLOCK : SourceObjects.NONE;
        }

        @Override
        public void removeSlot() {
            hasSlot = false;
        }

        @Override
        public void cleanSource() throws IOException {
            isBlocked = false;
            reach();
            hasSlot = false;
            reach();
            hasSchema = false;
        }

        @Override
        public boolean hasLogin() {
            return hasLogin;
        }

        @Override
        public void forgetLogin() {
            hasLogin = false;
        }
    }
}
