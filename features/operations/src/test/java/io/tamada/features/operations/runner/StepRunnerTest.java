package io.tamada.features.operations.runner;

import static io.tamada.features.operations.SampleKind.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.features.operations.SampleKind;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.RunnerClaim;
import io.tamada.features.operations.store.StoredOperation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kills, freezes and cancels a runner at every point: before and after each write to etcd, and
/// before and after each effect of an action.
@Tag("slow")
class StepRunnerTest {

    private static final String ID = "0a1b2c3d";
    private static final Duration LONG_LEASE = Duration.ofDays(1);
    private static final OperationStep[] REVERSIBLE = {step("a"), step("b"), step("c")};
    private static final OperationStep[] IRREVERSIBLE = {
        step("a"), step("b").withIrreversible(true), step("c")
    };

    /// An `Error`, so that no code of the runner handles it.
    private static final class RunnerKilled extends Error {}

    /// One operation, the agents x and y, and an event that happens at one of the points.
    private static final class RunnerScene implements TimeSource {
        final MemoryEtcd etcd = new MemoryEtcd();
        final OperationStore store =
                new OperationStore(
                        etcd, new ClusterKeys("service", "shop"), InstantSource.system());
        final SampleKind kind = new SampleKind();
        final List<String> runners = new ArrayList<>();
        Monotonic now = new Monotonic(0);
        int points;
        boolean happened;

        RunnerScene(OperationStep... steps) throws OperationStoreException {
            store.start(SampleKind.operation(ID, steps), SampleKind.CLAIMS);
        }

        @Override
        public Monotonic now() {
            return now;
        }

        void at(int point, FeatureThreads.BackgroundTask event) {
            Runnable reached =
                    () -> {
                        if (points++ == point) {
                            happened = true;
                            try {
                                event.run();
                            } catch (Exception failure) {
                                throw new AssertionError(failure);
                            }
                        }
                    };
            etcd.aroundWrite = reached;
            kind.aroundEffect = reached::run;
        }

        StoredOperation stored() throws OperationStoreException {
            return Objects.requireNonNull(store.find(ID));
        }

        DurableOperation operation() throws OperationStoreException {
            return stored().operation();
        }

        @Nullable StepRunner claim(String member) throws OperationStoreException {
            RunnerClaim claim =
                    StepRunner.canRun(kind, operation(), member)
                            ? store.claim(stored(), member, LONG_LEASE)
                            : null;
            if (claim == null) {
                return null;
            }
            runners.add(member);
            return new StepRunner(store, kind, claim, member, this, now.plus(LONG_LEASE));
        }

        /// Lets the agents take turns until the operation has finished or is stuck.
        void run(String... members) throws OperationStoreException {
            for (int round = 0; round < 10 && stored().isActive(); round++) {
                try {
                    StepRunner runner = claim(members[round % members.length]);
                    for (int i = 0; runner != null && i < 50; i++) {
                        Duration delay = runner.advance();
                        if (delay == null) {
                            break;
                        }
                        now = now.plus(delay);
                    }
                    if (runner != null) {
                        store.release(runner.claim());
                    }
                } catch (RunnerKilled _) {
                    etcd.expireLeases();
                }
            }
        }
    }

    private interface SceneStep {
        void accept(RunnerScene scene) throws Exception;
    }

    /// Runs the operation once for every point, with the event at that point.
    private static void atEveryPoint(
            OperationStep[] steps, SceneStep prepare, SceneStep event, SceneStep verify)
            throws Exception {
        for (int point = 0; ; point++) {
            RunnerScene scene = new RunnerScene(steps);
            prepare.accept(scene);
            scene.at(point, () -> event.accept(scene));
            scene.run("x", "y");
            if (!scene.happened) {
                assertThat(point).isGreaterThan(15);
                return;
            }
            assertThat(scene.stored().isActive()).as("point %d", point).isFalse();
            verify.accept(scene);
        }
    }

    private static void kill(RunnerScene scene) {
        throw new RunnerKilled();
    }

    private static void assertSucceeded(RunnerScene scene) throws OperationStoreException {
        assertThat(scene.operation().state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(scene.kind.effects).containsExactly("+a", "+b", "+c");
    }

    private static void assertUndoneInReverseOrder(RunnerScene scene) {
        assertThat(String.join("", scene.kind.effects))
                .isIn("", "+a-a", "+a+b-b-a", "+a+b+c-c-b-a");
    }

    @Test
    void anotherAgentCompletesTheOperationWhereverTheRunnerIsKilled() throws Exception {
        atEveryPoint(IRREVERSIBLE, _ -> {}, StepRunnerTest::kill, StepRunnerTest::assertSucceeded);
    }

    @Test
    void aFailedStepIsUndoneWithItsPredecessorsWhereverTheRunnerIsKilled() throws Exception {
        atEveryPoint(
                REVERSIBLE,
                scene -> scene.kind.broken.add("c"),
                StepRunnerTest::kill,
                scene -> {
                    assertThat(scene.operation().state()).isEqualTo(OperationState.FAILED);
                    assertThat(scene.operation().result())
                            .isEqualTo("Step 3 (Create c) failed. The disk is full.");
                    assertThat(scene.kind.effects).containsExactly("+a", "+b", "-b", "-a");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancellationUndoesEverythingUntilThePointOfNoReturn(boolean runnerDiesToo)
            throws Exception {
        for (OperationStep[] steps : List.of(REVERSIBLE, IRREVERSIBLE)) {
            AtomicBoolean accepted = new AtomicBoolean();
            Set<OperationState> results = new HashSet<>();
            atEveryPoint(
                    steps,
                    _ -> {},
                    scene -> {
                        DurableOperation before = scene.operation();
                        accepted.set(
                                Objects.requireNonNull(scene.store.cancel(ID, "bob"))
                                        .operation()
                                        .isCancellationAccepted());
                        assertThat(accepted.get())
                                .isEqualTo(
                                        !before.state().isFinished()
                                                && !before.isPastPointOfNoReturn());
                        if (runnerDiesToo) {
                            kill(scene);
                        }
                    },
                    scene -> {
                        results.add(scene.operation().state());
                        if (!accepted.get()) {
                            assertSucceeded(scene);
                            return;
                        }
                        assertThat(scene.operation().state()).isEqualTo(OperationState.CANCELLED);
                        assertThat(scene.operation().result()).isEqualTo("Cancelled by bob.");
                        assertUndoneInReverseOrder(scene);
                        if (steps[1].irreversible()) {
                            assertThat(scene.kind.effects).doesNotContain("+b");
                        }
                    });
            assertThat(results)
                    .containsExactlyInAnyOrder(OperationState.CANCELLED, OperationState.SUCCEEDED);
        }
    }

    /// The frozen runner's clock stands still, so only etcd can stop it.
    @Test
    void aFrozenRunnerWritesNothingAndBeginsNoFurtherStep() throws Exception {
        AtomicLong finalRevision = new AtomicLong();
        atEveryPoint(
                REVERSIBLE,
                _ -> {},
                scene -> {
                    scene.etcd.expireLeases();
                    scene.run("y");
                    finalRevision.set(scene.stored().revision());
                    scene.kind.effects.clear();
                },
                scene -> {
                    assertThat(scene.stored().revision()).isEqualTo(finalRevision.get());
                    assertThat(scene.kind.effects)
                            .as("at most the execution that was already allowed")
                            .hasSizeLessThanOrEqualTo(1);
                });
    }

    @Test
    void aRunnerDoesNotExecuteAfterItsLeaseMayHaveExpired() throws Exception {
        RunnerScene scene = new RunnerScene(REVERSIBLE);
        StepRunner runner = Objects.requireNonNull(scene.claim("x"));
        scene.at(1, () -> scene.now = scene.now.plus(LONG_LEASE));

        runner.advance();

        assertThat(scene.operation().steps().getFirst().executed()).isTrue();
        assertThat(scene.kind.effects).isEmpty();
        assertThat(runner.advance()).isNull();
    }

    @Test
    void aFailureAfterThePointOfNoReturnIsRepeatedUntilItSucceeds() throws Exception {
        RunnerScene scene = new RunnerScene(IRREVERSIBLE);
        scene.kind.broken.add("c");
        scene.run("x");
        assertThat(scene.operation().state()).isEqualTo(OperationState.RUNNING);
        assertThat(scene.operation().problem()).contains("The disk is full.");

        scene.kind.broken.clear();
        scene.run("x");

        assertSucceeded(scene);
        assertThat(scene.operation().problem()).isEmpty();
    }

    @Test
    void aFailedUndoKeepsTheLocksAndIsRepeated() throws Exception {
        RunnerScene scene = new RunnerScene(REVERSIBLE);
        scene.kind.broken.addAll(List.of("c", "-b"));
        scene.run("x");
        assertThat(scene.operation().state()).isEqualTo(OperationState.UNDOING);
        assertThat(scene.stored().claims()).isEqualTo(SampleKind.CLAIMS);
        assertThat(scene.kind.items).containsExactlyInAnyOrder("a", "b");

        scene.kind.broken.clear();
        scene.run("x");

        assertThat(scene.operation().state()).isEqualTo(OperationState.FAILED);
        assertThat(scene.kind.items).isEmpty();
    }

    @Test
    void aBoundStepIsRunAndUndoneOnlyOnItsNode() throws Exception {
        RunnerScene scene =
                new RunnerScene(step("a"), step("b").withNode("y"), step("c").withNode("z"));
        scene.run("x");
        assertThat(scene.kind.effects).containsExactly("+a");
        scene.run("x", "y");
        assertThat(scene.kind.effects).containsExactly("+a", "+b");

        scene.store.cancel(ID, "bob");
        scene.run("x");
        assertThat(scene.kind.effects).containsExactly("+a", "+b");
        scene.run("y");

        assertThat(scene.kind.effects).containsExactly("+a", "+b", "-b", "-a");
        assertThat(scene.runners).containsExactly("x", "y", "y");
    }

    @Test
    void aStepWhoseEffectCannotBeVerifiedFailsAtItsTimeout() throws Exception {
        RunnerScene scene = new RunnerScene(step("a").withTimeout(Duration.ofSeconds(3)));
        scene.kind.aroundEffect = scene.kind.items::clear;

        scene.run("x");

        assertThat(scene.operation().state()).isEqualTo(OperationState.FAILED);
        assertThat(scene.operation().result()).contains("did not complete within 3 s");
    }

    @Test
    void anExceptionFailsTheStepAndItsMessageIsNotPublished() throws Exception {
        RunnerScene scene = new RunnerScene(step("a"));
        scene.kind.aroundEffect =
                () -> {
                    throw new IllegalStateException("password=secret");
                };

        scene.run("x");

        assertThat(scene.operation().result()).contains("internal error").doesNotContain("secret");
    }

    @Test
    void aStepOfALaterReleaseIsLeftAlone() throws Exception {
        RunnerScene scene = new RunnerScene(step("a"), step("b").withAction("polish"));

        scene.run("x");

        assertThat(scene.operation().currentIndex()).isEqualTo(1);
        assertThat(scene.stored().runner()).isNull();
    }
}
