package io.tamada.core.order;

import io.tamada.core.time.Monotonic;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Where orders hang: whoever asks hangs one up, the loop carries it out and writes what came of
/// it. One at a time. Safe for use by many threads without a lock.
public final class ServerRequestSlot {

    /// What became of an order.
    public sealed interface ServerRequestResult {

        record Done() implements ServerRequestResult {}

        record Failed(String reason) implements ServerRequestResult {}
    }

    /// @param result null while it is being carried out.
    public record Ticket(
            ServerRequest request, Monotonic at, @Nullable ServerRequestResult result) {

        public boolean isOpen() {
            return result == null;
        }
    }

    private final AtomicReference<@Nullable Ticket> latest = new AtomicReference<>();

    /// @return the ticket, or null when another order is being carried out.
    public @Nullable Ticket submit(ServerRequest request, Monotonic at) {
        Ticket now = latest.get();
        Ticket wanted = new Ticket(request, at, null);
        return (now == null || !now.isOpen()) && latest.compareAndSet(now, wanted) ? wanted : null;
    }

    /// Ends an order that is open, whoever placed it.
    public void finish(ServerRequestResult result) {
        latest.updateAndGet(now ->
                now == null || !now.isOpen() ? now : new Ticket(now.request(), now.at(), result));
    }

    public @Nullable Ticket latest() {
        return latest.get();
    }
}
