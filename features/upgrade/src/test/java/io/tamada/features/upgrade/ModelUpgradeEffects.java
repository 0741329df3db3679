package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.upgrade.UpgradeModel.UpgradeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One agent of an [UpgradeModel]. An effect asserts the conditions under which it is safe.
record ModelUpgradeEffects(UpgradeModel model, UpgradeNode self) implements UpgradeEffects {

    @Override
    public MemberName name() {
        return self.name;
    }

    @Override
    public ClusterAccess cluster() {
        return model.agents.access(self.name.value());
    }

    @Override
    public boolean isPrimaryLeader() {
        return self.member.equals(model.cluster.primary()) && !self.isUnconfirmed;
    }

    @Override
    public @Nullable ControlData stoppedControl() {
        ModelData data = self.member.data;
        return self.member.isRunning || data == null
                ? null
                : new ControlData(
                        ModelCluster.system(data.major()),
                        self.member.isCleanPrimary
                                ? ControlState.SHUT_DOWN
                                : ControlState.SHUT_DOWN_IN_RECOVERY,
                        Timeline.FIRST,
                        new Lsn(data.commits()),
                        null,
                        null);
    }

    @Override
    public SortedMap<String, MemberUpgradeReport> reports(List<Member> members) {
        SortedMap<String, MemberUpgradeReport> reports = new TreeMap<>();
        for (UpgradeNode node : model.nodes()) {
            if (node.member.isUp && members.stream().anyMatch(it -> it.name().equals(node.name))) {
                ControlData stopped = new ModelUpgradeEffects(model, node).stoppedControl();
                reports.put(
                        node.name.value(),
                        new MemberUpgradeReport(
                                List.of(UpgradeModel.OLD, UpgradeModel.NEW),
                                List.of(),
                                null,
                                null,
                                1,
                                node.member.data == null
                                        ? null
                                        : ModelCluster.system(node.member.data.major()).value(),
                                stopped == null ? null : stopped.checkpoint().toString(),
                                node.kept == null
                                        ? List.of()
                                        : List.of(ModelCluster.system(node.kept.major()).value()),
                                !node.isEarlierRelease,
                                0));
            }
        }
        return reports;
    }

    @Override
    public Map<String, StepCheck> results() {
        model.cluster.passCrashPoint();
        return self.results;
    }

    @Override
    public void assess(String operation, int major) {
        self.owner = operation;
        model.cluster.passCrashPoint();
        Diagnosis diagnosis = rehearse();
        self.assessment =
                new UpgradeAssessment(
                        model.major(),
                        major,
                        !self.rejectsConfiguration,
                        UpgradeRules.keepers(
                                model.cluster.view(), reports(model.cluster.view().members()), 0),
                        diagnosis.findings());
    }

    @Override
    public @Nullable UpgradeAssessment assessment(String operation) {
        return hasFilesOf(operation) ? self.assessment : null;
    }

    @Override
    public Diagnosis rehearseStandby(int from, int to) {
        return rehearse();
    }

    @Override
    public Diagnosis rehearseRollback(VersionChange upgrade) {
        assertThat(self.name).isEqualTo(upgrade.keeper());
        return rehearse();
    }

    private Diagnosis rehearse() {
        assertThat(model.wasStopped || model.isPaused).as("clients wait for a rehearsal").isFalse();
        model.rehearsed.add(self.name.value());
        var diagnosis = new Diagnosis();
        if (self.rejectsConfiguration) {
            diagnosis.fail("configuration of " + self.name, "PostgreSQL does not start", "");
        }
        return diagnosis;
    }

    @Override
    public void awaitArchiver() throws IOException {
        if (model.archiveFails) {
            throw new IOException("archiving fails");
        }
    }

    @Override
    public void pauseClients() {
        model.isPaused = true;
        model.cluster.passCrashPoint();
    }

    @Override
    public void archiveLastWal(int major, Duration timeout) throws IOException {
        assertThat(self.member.isRunning).isFalse();
        assertThat(self.member.has(major)).isTrue();
        awaitArchiver();
        model.isLastWalArchived = true;
        model.cluster.passCrashPoint();
    }

    @Override
    public void upgrade(String operation, UpgradeAssessment assessment) throws IOException {
        assertThat(model.stoppedBy).isEqualTo(operation);
        assertThat(self.member.isRunning).isFalse();
        ModelData former = Objects.requireNonNull(self.member.data);
        self.movedOut = former;
        self.member.data = null;
        model.cluster.passCrashPoint();
        if (model.pgUpgradeFails) {
            throw new IOException("pg_upgrade has failed");
        }
        self.isLinked = !assessment.keepers().isEmpty();
        self.upgraded = former.upgradedTo(assessment.to());
    }

    @Override
    public UpgradeDirectory.@Nullable UpgradedData upgraded(String operation) {
        return hasFilesOf(operation) && self.upgraded != null
                ? new UpgradeDirectory.UpgradedData(
                        ModelCluster.system(self.upgraded.major()),
                        new Lsn(self.upgraded.commits()))
                : null;
    }

    @Override
    public boolean hasFilesOf(String operation) {
        return operation.equals(self.owner);
    }

    @Override
    public void removeFilesOf(String operation) {
        assertThat(self.upgraded != null && self.upgraded.major() == model.major())
                .as("an undo after the switch")
                .isFalse();
        self.upgraded = null;
        model.cluster.passCrashPoint();
        model.removeFiles(self);
    }

    @Override
    public boolean updateRepository() {
        assertThat(isPrimaryLeader()).isTrue();
        model.cluster.upgradeRepositories();
        return true;
    }

    @Override
    public StepCheck analyze(int major) {
        assertThat(isPrimaryLeader()).isTrue();
        return StepCheck.done("Analyzed.");
    }

    @Override
    public StepCheck updateExtensions() {
        assertThat(isPrimaryLeader()).isTrue();
        return StepCheck.done("Updated.");
    }
}
