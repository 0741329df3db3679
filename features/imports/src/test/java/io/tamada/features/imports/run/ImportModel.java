package io.tamada.features.imports.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.SamplePlans;
import io.tamada.features.imports.run.ImportSite.CopyStage;
import io.tamada.features.imports.run.ImportSite.SourceObjects;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A source and a target in memory. The source takes a write after every move unless it is blocked.
final class ImportModel implements OperationModel, ImportSite {

    final ImportPlan plan;
    final FakeCluster cluster = new FakeCluster();
    final ClusterScene scene = new ClusterScene();

    boolean isReachable = true;
    boolean hasSlot;
    boolean hasSchema;
    boolean isBlocked;
    boolean hasLogin;
    int sourceRows;

    /// Null if there is no database.
    @Nullable CopyStage target;
    int targetRows;
    boolean isSubscribed;
    boolean hasMarks;

    /// Whether the operator's command is running, and repeats its request.
    boolean wantsFinish = true;

    private Runnable crashPoint = () -> {};

    ImportModel(ImportMethod method) {
        this.plan = SamplePlans.of(method);
        this.hasLogin = method != ImportMethod.FILE;
        cluster.view = this::view;
    }

    /// Promotes a standby that lacks the last rows, or the seal with them.
    void loseLatestCommits() {
        if (target != null && target != CopyStage.OPEN) {
            target = CopyStage.EMPTY;
            targetRows--;
            isSubscribed = false;
        }
    }

    @Override
    public ClusterView view() {
        return scene.view;
    }

    @Override
    public Map<String, OperationKind> agents() {
        return Map.of("a", new ImportOperation(cluster.access("a"), _ -> this));
    }

    @Override
    public void onCrashPoint(Runnable point) {
        crashPoint = point;
    }

    @Override
    public void afterMove(DurableOperation operation) {
        if (!isBlocked && plan.method() != ImportMethod.FILE) {
            sourceRows++;
            targetRows += isSubscribed && hasSlot ? 1 : 0;
        }
        if (target == CopyStage.OPEN) {
            assertThat(targetRows).as("the rows of the open database").isEqualTo(sourceRows);
        }
    }

    private void reach() throws IOException {
        crashPoint.run();
        if (!isReachable || !hasLogin) {
            throw new IOException("The source cannot be reached.");
        }
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public CopyStage stage() {
        return target == null ? CopyStage.EMPTY : target;
    }

    @Override
    public @Nullable String failure() {
        return null;
    }

    @Override
    public void copy() throws IOException {
        discardTarget();
        crashPoint.run();
        target = CopyStage.EMPTY;
        hasMarks = true;
        if (plan.locksSource()) {
            reach();
            hasSchema = true;
            reach();
            hasSlot = plan.replicates();
            isBlocked = !plan.replicates();
        }
        targetRows = sourceRows;
        isSubscribed = plan.replicates();
        crashPoint.run();
        target = CopyStage.COPIED;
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
        target = CopyStage.VERIFIED;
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
        }
        crashPoint.run();
        target = CopyStage.SEALED;
    }

    @Override
    public void open(String actor) {
        isSubscribed = false;
        crashPoint.run();
        target = CopyStage.OPEN;
    }

    @Override
    public boolean hasMarks() {
        return hasMarks;
    }

    @Override
    public void removeMarks() {
        hasMarks = false;
    }

    @Override
    public boolean hasTarget() {
        return target != null && target != CopyStage.OPEN;
    }

    @Override
    public void discardTarget() {
        target = null;
        isSubscribed = false;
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
