package io.tamada.chaos.simulation;

import io.tamada.core.order.PoolerPause;
import io.tamada.core.port.Poolers;
import io.tamada.core.time.Monotonic;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Poolers that take up to a second to pause, and now and then refuse.
final class SimPoolers implements Poolers {

    private final Node node;
    private final Runnable wake;
    private @Nullable Monotonic asked;
    private @Nullable PoolerPause answer;

    SimPoolers(Node node, Runnable wake) {
        this.node = node;
        this.wake = wake;
    }

    @Override
    public void pause(Monotonic occasion, boolean abortTransactions) {
        if (!occasion.equals(asked)) {
            asked = occasion;
            SplittableRandom random = new SplittableRandom(occasion.nanos());
            node.machine()
                    .after(
                            random.nextLong(1_000_000_000),
                            () -> {
                                answer =
                                        new PoolerPause(
                                                occasion,
                                                node.clock().now(),
                                                !abortTransactions && random.nextInt(4) == 0
                                                        ? "a long transaction"
                                                        : null);
                                wake.run();
                            });
        }
    }

    @Override
    public @Nullable PoolerPause observe() {
        return answer;
    }
}
