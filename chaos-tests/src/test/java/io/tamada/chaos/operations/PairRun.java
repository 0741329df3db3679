package io.tamada.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Timeline;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelOperations;
import io.tamada.features.operations.ModelOperations.Submission;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.PairCase.PreparedCase;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// One model cluster with the two operations of a pair. Every method throws an [AssertionError] if
/// an invariant or a promise is broken.
final class PairRun {
    /// No step that makes progress takes this many cycles, so its timeout expires then.
    private static final int STALL_CYCLES = 40;

    /// A suspended operation continues if the other one has waited for this many cycles.
    private static final int SUSPENSION_CYCLES = 15;

    /// An operation counts as stuck if this many timeouts do not end it.
    private static final int MAX_TIMEOUTS = 4;

    /// The cycles within which a standby must have taken over. They allow an operation to notice
    /// the loss, and to let the servers start that it has stopped.
    private static final int FAILOVER_CYCLES = 20;

    private final ModelCluster cluster;
    private final OperationPair pair;
    private final PreparedCase first;
    private final PreparedCase second;
    private final List<StartedCase> started = new ArrayList<>();
    private boolean hadFailover;

    private record StartedCase(PairCase operation, PreparedCase prepared, ModelRun<?> run) {
        DurableOperation record() {
            return run.operation();
        }

        boolean isActive() {
            return !record().state().isFinished();
        }
    }

    PairRun(OperationPair pair, Path directory) {
        this.pair = pair;
        cluster = newCluster(directory);
        Map<PairCase, PreparedCase> prepared = new HashMap<>();
        Stream.of(pair.first(), pair.second())
                .distinct()
                .sorted(Comparator.comparing(PairCase::phase))
                .forEach(it -> prepared.put(it, it.setup().apply(cluster)));
        first = Objects.requireNonNull(prepared.get(pair.first()));
        second = Objects.requireNonNull(prepared.get(pair.second()));
        cluster.passTime();
    }

    static ModelCluster newCluster(Path directory) {
        try {
            DurableFiles.deleteContents(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        var cluster = new ModelCluster("db1", "db2", "db3");
        cluster.directory = directory;
        return cluster;
    }

    /// Returns false if the state that the second operation needs rules out the first.
    boolean startFirst() {
        return submit(pair.first(), first, claims -> claims) instanceof Submission.Started;
    }

    /// @param claims changes the claims with which the operation asks for admission.
    Submission startSecond(UnaryOperator<ResourceClaims> claims) {
        Submission result = submit(pair.second(), second, claims);
        if (result instanceof Submission.Conflict(String message)) {
            assertThat(storeOf(second).list())
                    .as("the operation that is named in: %s", message)
                    .anyMatch(it ->
                            !it.state().isFinished()
                                    && message.contains("%s (%s,".formatted(it.id(), it.kind()))
                                    && message.contains("tamada operation cancel " + it.id()));
        }
        return result;
    }

    /// An operation of the other region is stored in the etcd of that region.
    private static ModelOperations storeOf(PreparedCase prepared) {
        return prepared.request().model().cluster().operations;
    }

    private Stream<ModelOperations> stores() {
        return Stream.of(storeOf(first), storeOf(second)).distinct();
    }

    private Submission submit(
            PairCase operation, PreparedCase prepared, UnaryOperator<ResourceClaims> claims) {
        prepared.beforeStart().run();
        Submission result = storeOf(prepared).submit(prepared.request(), claims);
        if (result instanceof Submission.Started(ModelRun<?> run)) {
            started.add(new StartedCase(operation, prepared, run));
        }
        return result;
    }

    /// Lets the first operation run until it has begun this step, counted from 0. Returns false if
    /// it ends or waits for ever before that.
    boolean reach(int step) {
        BooleanSupplier isReached = () -> started.getFirst().record().currentIndex() >= step;
        return passWhileProgressing(STALL_CYCLES, isReached) && isReached.getAsBoolean();
    }

    boolean hasStepAfter(int step) {
        return step + 1 < started.getFirst().record().steps().size();
    }

    /// Whether a refusal names the first operation, and not one that it has started.
    boolean namesFirst(String refusal) {
        return refusal.contains("%s (%s,".formatted(first().id(), first().kind()));
    }

    DurableOperation first() {
        return started.getFirst().record();
    }

    /// Returns whether the first operation is still active after one more move.
    boolean move() {
        cluster.passTime();
        return started.getFirst().isActive();
    }

    /// Keeps the first operation in its present step until the second has ended, or waits for it.
    void letSecondOvertake() {
        storeOf(first).suspended = started.getFirst().run();
        boolean _ = passWhileProgressing(SUSPENSION_CYCLES, () -> !started.getLast().isActive());
        storeOf(first).suspended = null;
    }

    /// Kills the leader, and asserts that a standby takes over before it returns. Returns false if
    /// the cluster cannot tolerate the loss of a node now, whatever operation is active.
    boolean failOver() {
        ModelMember leader = cluster.leader();
        if (leader == null || cluster.upMembers().size() < 3) {
            return false;
        }
        hadFailover = true;
        cluster.lose(leader);
        for (int i = 0; i < FAILOVER_CYCLES && cluster.runningLeader() == null; i++) {
            cluster.passTime();
        }
        if (cluster.runningLeader() == null) {
            // A restore or an upgrade has a moment at which only one member has the new data.
            assertThat(cluster.upMembers())
                    .as("no standby has taken over, although it has the present data")
                    .noneMatch(this::hasPresentData);
        }
        for (int i = 0; i < 3; i++) {
            cluster.passTime();
        }
        leader.isUp = true;
        return true;
    }

    private boolean hasPresentData(ModelMember member) {
        ModelData data = member.data;
        return data != null
                && data.major() == cluster.major()
                && !cluster.stored().restore().excludes(new Timeline(data.timeline()));
    }

    /// Lets all operations end, and asserts their promises.
    void finish() throws Exception {
        for (int timeouts = 0; !passWhileProgressing(STALL_CYCLES, () -> false); timeouts++) {
            ModelRun<?> waiting =
                    stores().flatMap(it -> it.active(_ -> true).stream())
                            .min(
                                    Comparator.comparing(it ->
                                            Objects.requireNonNull(it.operation().currentStep())
                                                    .timeout()))
                            .orElseThrow();
            assertThat(timeouts)
                    .as(
                            "%s is stuck in %s",
                            waiting.operation().kind(), waiting.operation().currentStep())
                    .isLessThan(MAX_TIMEOUTS);
            waiting.timeOut();
        }
        cluster.settle();
        for (StartedCase it : started) {
            it.prepared().promise().assertKept(it.record());
        }
        assertThat(cluster.runningLeader()).as("the leader at the end").isNotNull();
        assertThat(cluster.standbys())
                .as("the standbys at the end")
                .hasSize(cluster.members().size() - 1)
                .allMatch(cluster::isStreaming);
        if (!hadFailover) {
            started.forEach(this::assertNotThwarted);
        }
    }

    /// Without a fault, an operation may end early only before it has done anything, which amounts
    /// to a refusal, or for a reason that [ToleratedFailures] lists.
    private void assertNotThwarted(StartedCase it) {
        DurableOperation record = it.record();
        boolean hasBegun =
                record.steps().stream()
                        .anyMatch(step -> step.executed() || step.state().isComplete());
        PairCase other = it.operation().equals(pair.first()) ? pair.second() : pair.first();
        if (!PairCase.hasSucceeded(record)
                && hasBegun
                && !ToleratedFailures.includes(it.operation(), other, record.result())) {
            throw new AssertionError(
                    "%s has failed: %s".formatted(it.operation(), record.result()));
        }
    }

    /// Lets time pass until the goal is reached or all operations have ended. Returns false if no
    /// operation has got to another step for this many cycles.
    private boolean passWhileProgressing(int cycles, BooleanSupplier isReached) {
        List<Integer> progress = List.of();
        int idle = 0;
        while (!isReached.getAsBoolean()) {
            List<Integer> now =
                    stores().flatMap(it -> it.list().stream())
                            .map(DurableOperation::currentIndex)
                            .toList();
            if (now.stream().allMatch(index -> index < 0)) {
                return true;
            }
            idle = now.equals(progress) ? idle + 1 : 0;
            if (idle == cycles) {
                return false;
            }
            progress = now;
            cluster.passTime();
        }
        return true;
    }
}
