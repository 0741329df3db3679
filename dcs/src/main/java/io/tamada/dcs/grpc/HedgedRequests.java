package io.tamada.dcs.grpc;

import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the requests of one repeatable call open while further endpoints are tried, so that the
/// first response counts. If each request were cancelled after its share of the timeout, a call
/// would fail whenever all of etcd is slower than that share.
final class HedgedRequests<R> implements AutoCloseable {

    private final Map<SentRequest<R>, Endpoint> open = new HashMap<>();
    private final BlockingQueue<SentRequest<R>> completed = new LinkedBlockingQueue<>();

    /// The requests whose own outcome was not reported. Some of them may have failed since.
    private final List<SentRequest<R>> leftOpen = new ArrayList<>();

    /// Waits for the outcome of a new request, or for a response to an earlier one. The new request
    /// stays open after the timeout.
    EndpointOutcome<R> await(Endpoint endpoint, SentRequest<R> request, Duration timeout) {
        open.put(request, endpoint);
        request.whenDone(() -> completed.add(request));
        EndpointOutcome<R> outcome = next(request, timeout);
        if (open.containsKey(request)) {
            leftOpen.add(request);
        }
        return outcome != null
                ? outcome
                : new EndpointOutcome<>(endpoint, request.timedOut(timeout));
    }

    /// Waits for a response to any open request. Returns null if none arrives in time.
    @Nullable EndpointOutcome<R> awaitLateResponse(Duration timeout) {
        return next(null, timeout);
    }

    /// The failure of an earlier request is ignored, because it was already reported as a timeout.
    private @Nullable EndpointOutcome<R> next(@Nullable SentRequest<R> latest, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        try {
            while (!open.isEmpty()) {
                SentRequest<R> done =
                        completed.poll(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
                if (done == null) {
                    break;
                }
                Endpoint endpoint = Objects.requireNonNull(open.remove(done));
                CallAttempt<R> attempt = done.await(timeout);
                if (done.equals(latest) || attempt instanceof CallAttempt.Answered) {
                    return new EndpointOutcome<>(endpoint, attempt);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    /// Cancels the open requests. One that was still waiting for a connection at its timeout may
    /// have been sent since.
    ///
    /// @return whether a request that was left open may have reached etcd.
    boolean abandon() {
        close();
        return leftOpen.stream().anyMatch(SentRequest::mayHaveArrived);
    }

    @Override
    public void close() {
        open.keySet().forEach(SentRequest::cancel);
    }
}
