package io.tamada.dcs.grpc;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.tamada.dcs.grpc.CallAttempt.CallEffect;
import io.tamada.dcs.grpc.CallAttempt.CallFailure;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A request to one endpoint whose response may still be outstanding.
final class SentRequest<R> {

    private final ListenableFuture<R> response;
    private final StreamWatcher watcher;

    private SentRequest(ListenableFuture<R> response, StreamWatcher watcher) {
        this.response = response;
        this.watcher = watcher;
    }

    /// etcd defines the keepalive of a lease as a stream. It is sent like any other request, as a
    /// stream with one message in each direction.
    static <Q, R> SentRequest<R> send(
            ManagedChannel channel,
            MethodDescriptor<Q, R> method,
            Q request,
            Metadata headers,
            Duration timeout) {
        StreamWatcher watcher = new StreamWatcher();
        CallOptions options =
                CallOptions.DEFAULT
                        .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                        .withStreamTracerFactory(watcher);
        ClientCall<Q, R> call =
                ClientInterceptors.intercept(
                                channel, MetadataUtils.newAttachHeadersInterceptor(headers))
                        .newCall(method, options);
        return new SentRequest<>(ClientCalls.futureUnaryCall(call, request), watcher);
    }

    /// Sends a request and waits for its response.
    static <Q, R> CallAttempt<R> sendAndAwait(
            ManagedChannel channel,
            MethodDescriptor<Q, R> method,
            Q request,
            Metadata headers,
            Duration timeout) {
        return send(channel, method, request, headers, timeout).await(timeout);
    }

    /// Waits for the response, and cancels the request if none arrives in time.
    CallAttempt<R> await(Duration timeout) {
        try {
            return new CallAttempt.Answered<>(
                    response.get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            cancel();
            return timedOut(timeout);
        } catch (InterruptedException _) {
            cancel();
            Thread.currentThread().interrupt();
            return new CallAttempt.Failed<>(CallFailure.TIMED_OUT, watcher.reach(), "interrupted");
        } catch (ExecutionException failed) {
            Status status = Status.fromThrowable(failed);
            return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                    ? timedOut(timeout)
                    : classify(status);
        }
    }

    /// @param listener runs on the connection's thread, and must not block.
    void whenDone(Runnable listener) {
        response.addListener(listener, Runnable::run);
    }

    void cancel() {
        response.cancel(true);
    }

    boolean mayHaveArrived() {
        return watcher.reach() == CallEffect.MAYBE_APPLIED;
    }

    CallAttempt<R> timedOut(Duration timeout) {
        return new CallAttempt.Failed<>(
                CallFailure.TIMED_OUT,
                watcher.reach(),
                "no answer within " + timeout.toMillis() + " ms");
    }

    private CallAttempt<R> classify(Status status) {
        CallFailure failure = EtcdErrors.kindOf(status);
        CallEffect reach =
                failure == CallFailure.UNAVAILABLE ? watcher.reach() : CallEffect.NO_EFFECT;
        return new CallAttempt.Failed<>(failure, reach, EtcdErrors.describe(status));
    }

    /// Records whether the request was assigned to a connection. If it was not, it has had no
    /// effect. If it was, it may have reached etcd, whatever error follows.
    private static final class StreamWatcher extends ClientStreamTracer.Factory {

        private volatile boolean started;

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transportAttrs, Metadata sent) {
                    started = true;
                }
            };
        }

        CallEffect reach() {
            return started ? CallEffect.MAYBE_APPLIED : CallEffect.NO_EFFECT;
        }
    }
}
