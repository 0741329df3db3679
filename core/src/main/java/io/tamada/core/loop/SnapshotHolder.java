package io.tamada.core.loop;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds the latest snapshot of the HA loop, which is null until the first cycle has ended. Any
/// number of threads may read it.
public final class SnapshotHolder {

    private final AtomicReference<@Nullable Snapshot> latest = new AtomicReference<>();

    private final Consumer<Snapshot> reader;

    /// Creates a holder that also notifies a listener.
    ///
    /// @param reader receives each snapshot on the HA loop's thread.
    public SnapshotHolder(Consumer<Snapshot> reader) {
        this.reader = reader;
    }

    public SnapshotHolder() {
        this(_ -> {});
    }

    public void publish(Snapshot snapshot) {
        latest.set(snapshot);
        reader.accept(snapshot);
    }

    public @Nullable Snapshot latest() {
        return latest.get();
    }
}
