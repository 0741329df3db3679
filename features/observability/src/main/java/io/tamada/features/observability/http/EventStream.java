package io.tamada.features.observability.http;

import io.micronaut.core.io.buffer.ByteArrayBufferFactory;
import io.micronaut.core.io.buffer.ReadBuffer;
import io.micronaut.http.body.ByteBody;
import io.micronaut.http.body.ByteBodyFactory;
import io.micronaut.scheduling.TaskScheduler;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

/// Sends the cluster's events to one client as server-sent events. The server disconnects a client
/// that does not read, and the client then resumes with `Last-Event-ID`.
final class EventStream implements Publisher<ReadBuffer>, Subscription {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int POLLS_PER_HEARTBEAT = 60;
    private static final ByteBodyFactory BODIES =
            ByteBodyFactory.createDefault(ByteArrayBufferFactory.INSTANCE);

    private final RunningFeatures features;
    private final EventCursor cursor;
    private final TaskScheduler scheduler;
    private final Semaphore openStreams;
    private final BooleanSupplier isAdmitted;
    private final AtomicLong demand = new AtomicLong();
    private @Nullable Future<?> polling;
    private int quietPolls;

    /// @param openStreams provides the permit that this stream holds while it is subscribed.
    /// @param isAdmitted the stream ends when this returns false, as after the revocation of a
    ///     token.
    EventStream(
            RunningFeatures features,
            EventCursor cursor,
            TaskScheduler scheduler,
            Semaphore openStreams,
            BooleanSupplier isAdmitted) {
        this.isAdmitted = isAdmitted;
        this.features = features;
        this.cursor = cursor;
        this.scheduler = scheduler;
        this.openStreams = openStreams;
    }

    ByteBody toBody() {
        return BODIES.adapt(this);
    }

    @Override
    public synchronized void subscribe(Subscriber<? super ReadBuffer> client) {
        if (!openStreams.tryAcquire()) {
            client.onSubscribe(this);
            client.onComplete();
            return;
        }
        // The first poll waits until the client has been subscribed.
        CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
        polling =
                scheduler.scheduleWithFixedDelay(
                        Duration.ZERO,
                        POLL_INTERVAL,
                        () -> {
                            subscribed.join();
                            poll(client);
                        });
        try {
            client.onSubscribe(this);
        } finally {
            subscribed.complete(true);
        }
    }

    @Override
    public void request(long items) {
        demand.accumulateAndGet(
                items, (before, more) -> before + Math.min(more, Long.MAX_VALUE - before));
    }

    @Override
    public synchronized void cancel() {
        if (polling != null && polling.cancel(false)) {
            openStreams.release();
        }
    }

    private void poll(Subscriber<? super ReadBuffer> client) {
        if (!isAdmitted.getAsBoolean()) {
            cancel();
            client.onComplete();
            return;
        }
        if (demand.get() == 0) {
            return;
        }
        StringBuilder text = new StringBuilder();
        try {
            for (ClusterEvent event : cursor.advance(features.find(EventSource.class))) {
                text.append("id: " + event.seq() + "\ndata: " + event.json() + "\n\n");
            }
        } catch (RuntimeException failure) {
            cancel();
            client.onError(failure);
            return;
        }
        if (!text.isEmpty() || ++quietPolls == POLLS_PER_HEARTBEAT) {
            quietPolls = 0;
            demand.decrementAndGet();
            client.onNext(
                    BODIES.readBufferFactory()
                            .copyOf(text.isEmpty() ? ":\n\n" : text, StandardCharsets.UTF_8));
        }
    }
}
