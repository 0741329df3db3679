package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.MethodDescriptor;
import io.tamada.dcs.EtcdGrant;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs calls across all endpoints.
///
/// A call goes to the endpoint that responded last. If that endpoint is unreachable or refuses the
/// call, the others are tried within the same timeout, as long as repeating the request is
/// harmless.
final class EtcdCalls {

    /// Reads a key that does not have to exist.
    private static final EtcdCall<RangeRequest, RangeResponse, Header> READING =
            new EtcdCall<>(
                    KVGrpc.getRangeMethod(),
                    EtcdMessages.range(new KeyRange.Key(Bytes.utf8("tamada"))).toBuilder()
                            .setKeysOnly(true)
                            .build(),
                    response -> EtcdMessages.header(response.getHeader()),
                    header -> header,
                    Repetition.HARMLESS);

    private final Endpoints endpoints;
    private final EtcdAuthToken credentials;

    EtcdCalls(Endpoints endpoints, EtcdAuthToken credentials) {
        this.endpoints = endpoints;
        this.credentials = credentials;
    }

    /// Whether a request that may have been applied can be sent again.
    enum Repetition {
        HARMLESS,
        FORBIDDEN
    }

    record EtcdCall<Q, R, A>(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, A> answer,
            Function<A, Header> header,
            Repetition repetition) {}

    /// Sends the request of a call to one endpoint, and waits for an outcome.
    private interface RequestSender<R> {
        EndpointOutcome<R> send(Endpoint endpoint, Duration timeout);
    }

    <Q, R, A> KvResult<A> call(EtcdCall<Q, R, A> call, Duration timeout) {
        EndpointRetry tour = new EndpointRetry(endpoints, timeout);
        try (HedgedRequests<R> hedged = new HedgedRequests<>()) {
            RequestSender<R> sender =
                    call.repetition() == Repetition.HARMLESS
                            ? (endpoint, share) ->
                                    hedged.await(endpoint, send(endpoint, call, tour.left()), share)
                            : cancellingAtTimeout(call);
            for (Endpoint endpoint = tour.next(); endpoint != null; endpoint = tour.next()) {
                Duration share = tour.timeout();
                KvResult<A> response =
                        evaluate(attempt(endpoint, sender, share), call, tour, share);
                if (response != null) {
                    return response;
                }
            }
            Duration left = tour.left();
            EndpointOutcome<R> late = hedged.awaitLateResponse(left);
            KvResult<A> response = late == null ? null : evaluate(late, call, tour, left);
            if (hedged.abandon()) {
                tour.maybeApplied();
            }
            return response != null ? response : tour.exhausted();
        }
    }

    /// As {@link #call}, and only of an endpoint that has just answered a linearizable reading: it
    /// is of our cluster, not behind, and alive, so that it may take all the time that is left.
    /// etcd answers from memory who its members are, however old that is.
    <Q, R, A> KvResult<A> callCurrent(EtcdCall<Q, R, A> call, Duration timeout) {
        EndpointRetry tour = new EndpointRetry(endpoints, timeout);
        for (Endpoint endpoint = tour.next(); endpoint != null; endpoint = tour.next()) {
            KvResult<A> response =
                    switch (call(endpoint, READING, tour, tour.timeout())) {
                        case null -> null;
                        case KvResult.Answered<Header> _ -> call(endpoint, call, tour, tour.left());
                        // etcd checks the permission only after it has confirmed that it is
                        // current. The response to the call itself identifies the cluster.
                        case KvResult.NotApplied<Header>(_, String reason)
                                when EtcdGrant.isDenied(reason)
                                        && call.repetition() == Repetition.HARMLESS ->
                                call(endpoint, call, tour, tour.left());
                        case KvResult.NotApplied<Header>(var cause, String reason) ->
                                new KvResult.NotApplied<>(cause, reason);
                        case KvResult.Unknown<Header>(String reason) ->
                                new KvResult.NotApplied<>(
                                        KvResult.NotAppliedCause.UNREACHABLE, reason);
                    };
            if (response != null) {
                return response;
            }
        }
        return tour.exhausted();
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <Q, R, A> @Nullable KvResult<A> call(
            Endpoint endpoint, EtcdCall<Q, R, A> call, EndpointRetry tour, Duration timeout) {
        return evaluate(attempt(endpoint, cancellingAtTimeout(call), timeout), call, tour, timeout);
    }

    private <Q, R> RequestSender<R> cancellingAtTimeout(EtcdCall<Q, R, ?> call) {
        return (endpoint, timeout) ->
                new EndpointOutcome<>(endpoint, send(endpoint, call, timeout).await(timeout));
    }

    private <Q, R> SentRequest<R> send(
            Endpoint endpoint, EtcdCall<Q, R, ?> call, Duration timeout) {
        return SentRequest.send(
                endpoint.channel(), call.method(), call.request(), credentials.headers(), timeout);
    }

    /// Returns the result of the call, or null if the next endpoint has to be tried.
    private <R, A> @Nullable KvResult<A> evaluate(
            EndpointOutcome<R> outcome,
            EtcdCall<?, R, A> call,
            EndpointRetry tour,
            Duration waited) {
        return switch (outcome.attempt()) {
            case CallAttempt.Answered<R>(R response) ->
                    judged(outcome.endpoint(), call, call.answer().apply(response), tour);
            case CallAttempt.Failed<R> failed ->
                    failed(outcome.endpoint(), call, failed, tour, waited);
        };
    }

    /// Tries one endpoint. If etcd refuses the token, the request is repeated once with a new one.
    private <R> EndpointOutcome<R> attempt(
            Endpoint endpoint, RequestSender<R> sender, Duration timeout) {
        EndpointOutcome<R> outcome = authenticated(endpoint, sender, timeout);
        if (outcome.attempt() instanceof CallAttempt.Failed<R>(var failure, _, _)
                && failure == CallAttempt.CallFailure.TOKEN_REFUSED) {
            credentials.drop();
            outcome = authenticated(endpoint, sender, timeout);
        }
        return outcome;
    }

    private <R> EndpointOutcome<R> authenticated(
            Endpoint endpoint, RequestSender<R> sender, Duration timeout) {
        var refused = credentials.ensure(endpoint, timeout);
        if (refused != null) {
            return new EndpointOutcome<>(
                    endpoint,
                    new CallAttempt.Failed<>(refused.failure(), refused.reach(), refused.reason()));
        }
        return sender.send(endpoint, timeout);
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <A> @Nullable KvResult<A> judged(
            Endpoint endpoint, EtcdCall<?, ?, A> call, A answer, EndpointRetry tour) {
        boolean repeatable = call.repetition() == Repetition.HARMLESS;
        switch (endpoints.judge(endpoint, call.header().apply(answer))) {
            case CURRENT -> {
                endpoints.settleOn(endpoint);
                return new KvResult.Answered<>(answer);
            }
            case STALE -> {
                if (!repeatable) {
                    return new KvResult.Answered<>(answer);
                }
                tour.failedAt(endpoint, "is stale (in an older term)");
            }
            case OTHER_CLUSTER -> {
                if (!repeatable) {
                    return new KvResult.Unknown<>(endpoint + " belongs to another cluster");
                }
                tour.failedAt(endpoint, "belongs to another cluster");
            }
        }
        return null;
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <A> @Nullable KvResult<A> failed(
            Endpoint endpoint,
            EtcdCall<?, ?, A> call,
            CallAttempt.Failed<?> failed,
            EndpointRetry tour,
            Duration waited) {
        switch (failed.failure()) {
            case TIMED_OUT -> endpoints.late(endpoint, waited, failed.reason());
            case UNAVAILABLE, NO_LEADER, LEARNER -> endpoints.refusing(endpoint, failed.reason());
            case LEASE_NOT_FOUND -> {
                return new KvResult.NotApplied<>(
                        KvResult.NotAppliedCause.LEASE_NOT_FOUND, failed.reason());
            }
            case TOKEN_REFUSED, REJECTED -> {
                return new KvResult.NotApplied<>(
                        KvResult.NotAppliedCause.REJECTED, failed.reason());
            }
        }
        tour.failedAt(endpoint, failed.reason());
        if (failed.reach() == CallAttempt.CallEffect.MAYBE_APPLIED) {
            tour.maybeApplied();
            if (call.repetition() == Repetition.FORBIDDEN) {
                return tour.exhausted();
            }
        }
        return null;
    }
}
