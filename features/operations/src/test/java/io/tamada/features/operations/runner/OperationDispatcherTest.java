package io.tamada.features.operations.runner;

import static io.tamada.features.operations.SampleKind.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.MemoryEtcd;
import io.tamada.features.operations.SampleKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.StoredOperation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class OperationDispatcherTest {

    private final MemoryEtcd etcd = new MemoryEtcd();
    private final OperationStore store =
            new OperationStore(etcd, new ClusterKeys("service", "shop"), InstantSource.system());
    private final SampleKind kind = new SampleKind();
    private final BlockingQueue<OperationState> finished = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CountDownLatch blocked = new CountDownLatch(1);
    private final OperationDispatcher x = dispatcher("x");
    private final OperationDispatcher y = dispatcher("y");

    private OperationDispatcher dispatcher(String member) {
        FeatureThreads starter =
                new FeatureThreads() {
                    @Override
                    public Thread start(String name, BackgroundTask task) {
                        Thread thread =
                                Thread.ofPlatform()
                                        .daemon()
                                        .start(() -> {
                                            try {
                                                task.run();
                                            } catch (Exception failure) {
                                                throw new AssertionError(failure);
                                            }
                                        });
                        threads.add(thread);
                        return thread;
                    }

                    @Override
                    public Thread repeat(String name, Duration interval, BackgroundTask task) {
                        throw new AssertionError("The dispatcher must not poll.");
                    }
                };
        return new OperationDispatcher(
                store,
                Map.of(SampleKind.NAME, kind)::get,
                member,
                () -> new Monotonic(System.nanoTime()),
                starter,
                Duration.ofSeconds(5),
                operation -> finished.add(operation.state()));
    }

    @AfterEach
    void close() throws InterruptedException {
        x.close();
        y.close();
    }

    /// Starts an operation on x, and returns when its action blocks. Later actions do not block.
    private void blockInAction(OperationStep step) throws Exception {
        kind.aroundEffect =
                () -> {
                    kind.aroundEffect = () -> {};
                    blocked.countDown();
                    new CountDownLatch(1).await();
                };
        store.start(SampleKind.operation("1", step), SampleKind.CLAIMS);
        x.wake();
        blocked.await();
    }

    @Test
    void anIdleAgentReadsOnceAndKeepsNoThread() throws Exception {
        x.wake();
        threads.getFirst().join();

        assertThat(threads).hasSize(1);
        assertThat(etcd.requests()).isEqualTo(1);
    }

    @Test
    void anAgentThatBecomesEligibleTakesTheStepWithoutANotification() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        kind.isEligible =
                () -> {
                    asked.countDown();
                    return false;
                };
        store.start(SampleKind.operation("1", SampleKind.step("a")), SampleKind.CLAIMS);
        x.wake();
        asked.await();
        assertThat(kind.effects).isEmpty();

        kind.isEligible = () -> true;

        assertThat(finished.take()).isEqualTo(OperationState.SUCCEEDED);
    }

    @Test
    void anUnknownKindIsLeftAlone() throws Exception {
        store.start(SampleKind.operation("1", step("a")).withKind("later"), SampleKind.CLAIMS);
        StoredOperation before = store.find("1");

        x.wake();
        threads.getFirst().join();

        assertThat(store.find("1")).isEqualTo(before);
        assertThat(x.activeCount()).isEqualTo(1);
    }

    @Test
    void aCancellationInterruptsTheAction() throws Exception {
        blockInAction(step("a"));

        store.cancel("1", "bob");
        x.wake();

        assertThat(finished.take()).isEqualTo(OperationState.CANCELLED);
    }

    @Test
    void theTimeoutInterruptsTheAction() throws Exception {
        blockInAction(step("a").withTimeout(Duration.ofSeconds(1)));

        assertThat(finished.take()).isEqualTo(OperationState.FAILED);
    }

    @Test
    void theLossOfTheLeaseInterruptsTheActionAndTheOperationResumes() throws Exception {
        blockInAction(step("a"));

        etcd.expireLeases();
        x.wake();

        assertThat(finished.take()).isEqualTo(OperationState.SUCCEEDED);
    }

    @Test
    void anAgentThatExitsHandsOverWithoutWaitingForItsLease() throws Exception {
        blockInAction(step("a"));

        x.close();
        y.wake();

        assertThat(finished.take()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(kind.effects).containsExactly("+a");
    }
}
