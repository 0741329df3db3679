package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.tamada.dcs.kv.Bytes;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One stream of changes from one endpoint, from its opening to its end.
final class WatchStream extends ClientCall.Listener<WatchResponse> {

    /// An event has the old and the new value of a key. A larger batch of events ends the stream,
    /// and the listener reads the keys again when the next stream starts.
    private static final int MAX_MESSAGE_BYTES = 4 << 20;

    private final Bytes prefix;
    private final ChangeListener listener;
    private final Runnable onStart;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile long lastHeardNanos = System.nanoTime();
    private volatile boolean confirmed;
    private volatile boolean closed;
    private volatile CallAttempt.CallFailure failure = CallAttempt.CallFailure.UNAVAILABLE;
    private volatile String reason = "the stream ended without a reason";
    private @Nullable ClientCall<WatchRequest, WatchResponse> call;

    WatchStream(Bytes prefix, ChangeListener listener, Runnable onStart) {
        this.prefix = prefix;
        this.listener = listener;
        this.onStart = onStart;
    }

    void open(ManagedChannel channel, Metadata headers) {
        ClientCall<WatchRequest, WatchResponse> opened =
                channel.newCall(
                        WatchGrpc.getWatchMethod(),
                        CallOptions.DEFAULT.withMaxInboundMessageSize(MAX_MESSAGE_BYTES));
        call = opened;
        opened.start(this, headers);
        opened.request(1);
        send(
                opened,
                WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder()
                                        .setKey(EtcdMessages.string(prefix))
                                        .setRangeEnd(EtcdMessages.endOf(prefix))
                                        .setPrevKv(true))
                        .build());
    }

    /// A stopped etcd keeps its connections but answers nothing; this is how it is found out.
    void requestProgress() {
        if (call != null) {
            send(
                    call,
                    WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
        }
    }

    /// gRPC throws an exception if another thread has replaced a channel that was still connecting.
    private void send(ClientCall<WatchRequest, WatchResponse> target, WatchRequest request) {
        try {
            target.sendMessage(request);
        } catch (IllegalStateException _) {
            end(CallAttempt.CallFailure.UNAVAILABLE, "the connection was closed");
        }
    }

    boolean endsWithin(Duration duration) throws InterruptedException {
        return ended.await(duration.toNanos(), TimeUnit.NANOSECONDS);
    }

    Duration idleTime() {
        return Duration.ofNanos(System.nanoTime() - lastHeardNanos);
    }

    boolean wasConfirmed() {
        return confirmed;
    }

    CallAttempt.CallFailure failure() {
        return failure;
    }

    String reason() {
        return reason;
    }

    void close() {
        closed = true;
        if (call != null) {
            call.cancel("the watch is closed", null);
        }
    }

    @Override
    public void onMessage(WatchResponse response) {
        lastHeardNanos = System.nanoTime();
        if (closed) {
            return;
        }
        if (response.getCanceled()) {
            end(
                    CallAttempt.CallFailure.REJECTED,
                    response.getCompactRevision() > 0
                            ? "compacted at " + response.getCompactRevision()
                            : "canceled by etcd: " + response.getCancelReason());
            return;
        }
        if (response.getCreated()) {
            confirmed = true;
            onStart.run();
        }
        notifyChanges(response);
        if (call != null) {
            call.request(1);
        }
    }

    private void notifyChanges(WatchResponse response) {
        for (Event event : response.getEventsList()) {
            Bytes before = event.hasPrevKv() ? value(event.getPrevKv()) : null;
            Bytes after = event.getType() == Event.EventType.DELETE ? null : value(event.getKv());
            listener.changed(EtcdMessages.bytes(event.getKv().getKey()), before, after);
        }
    }

    private static Bytes value(KeyValue entry) {
        return EtcdMessages.bytes(new ResponseBudget().admit(entry.getValue()));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (status.isOk()) {
            end(CallAttempt.CallFailure.UNAVAILABLE, "the stream ended without a reason");
        } else {
            end(EtcdErrors.kindOf(status), EtcdErrors.describe(status));
        }
    }

    private void end(CallAttempt.CallFailure how, String why) {
        if (ended.getCount() > 0) {
            failure = how;
            reason = why;
            ended.countDown();
        }
    }
}
