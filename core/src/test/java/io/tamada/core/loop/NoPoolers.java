package io.tamada.core.loop;

import io.tamada.core.order.PoolerPause;
import io.tamada.core.port.Poolers;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// A cluster without pooling.
final class NoPoolers implements Poolers {

    @Override
    public void pause(Monotonic occasion, boolean abortTransactions) {}

    @Override
    public @Nullable PoolerPause observe() {
        return null;
    }
}
