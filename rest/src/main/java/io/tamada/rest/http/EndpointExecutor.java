package io.tamada.rest.http;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs the requests of one endpoint on shared threads, and limits how many of them it occupies.
/// An endpoint that hangs therefore delays no other endpoint and cannot exhaust the agent's memory.
final class EndpointExecutor implements Executor {

    static final int MAX_RUNNING = 32;

    private final Executor threads;
    private final int maxWaiting;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    EndpointExecutor(Executor threads, int maxWaiting) {
        this.threads = threads;
        this.maxWaiting = maxWaiting;
    }

    /// @param request must not throw.
    /// @throws RejectedExecutionException if the queue is full, or no thread can be started.
    @Override
    public synchronized void execute(Runnable request) {
        if (running < MAX_RUNNING) {
            try {
                threads.execute(() -> runFrom(request));
            } catch (OutOfMemoryError noThread) {
                throw new RejectedExecutionException(noThread);
            }
            running++;
        } else if (waiting.size() < maxWaiting) {
            waiting.add(request);
        } else {
            throw new RejectedExecutionException();
        }
    }

    private void runFrom(Runnable first) {
        for (Runnable request = first; request != null; request = next()) {
            request.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable request = waiting.poll();
        if (request == null) {
            running--;
        }
        return request;
    }
}
