package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.MethodDescriptor;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvReply;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Calls over all endpoints.
///
/// A call goes to the endpoint that answered last. If that one is silent or refuses, the others
/// are asked within the same timeout, as long as a second request can do no harm.
final class Calls {

    /// Of a key that need not be there.
    private static final Call<RangeRequest, RangeResponse, Header> READING =
            new Call<>(
                    KVGrpc.getRangeMethod(),
                    Wire.range(new KeyRange.Key(Bytes.utf8("tamada"))).toBuilder()
                            .setKeysOnly(true)
                            .build(),
                    response -> Wire.header(response.getHeader()),
                    header -> header,
                    Repetition.HARMLESS);

    private final Endpoints endpoints;
    private final Credentials credentials;

    Calls(Endpoints endpoints, Credentials credentials) {
        this.endpoints = endpoints;
        this.credentials = credentials;
    }

    /// Whether a request that may have been applied can be sent again.
    enum Repetition {
        HARMLESS,
        FORBIDDEN
    }

    record Call<Q, R, A>(
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, A> answer,
            Function<A, Header> header,
            Repetition repetition) {}

    <Q, R, A> KvReply<A> ask(Call<Q, R, A> call, Duration timeout) {
        EndpointRetry tour = new EndpointRetry(endpoints, timeout);
        for (Endpoint endpoint = tour.next(); endpoint != null; endpoint = tour.next()) {
            KvReply<A> reply = ask(endpoint, call, tour, tour.patience());
            if (reply != null) {
                return reply;
            }
        }
        return tour.fruitless();
    }

    /// As {@link #ask}, and only of an endpoint that has just answered a linearizable reading: it
    /// is of our cluster, not behind, and alive, so that it may take all the time that is left.
    /// etcd answers from memory who its members are, however old that is.
    <Q, R, A> KvReply<A> askUpToDate(Call<Q, R, A> call, Duration timeout) {
        EndpointRetry tour = new EndpointRetry(endpoints, timeout);
        for (Endpoint endpoint = tour.next(); endpoint != null; endpoint = tour.next()) {
            KvReply<A> reply =
                    switch (ask(endpoint, READING, tour, tour.patience())) {
                        case null -> null;
                        case KvReply.Answered<Header> _ -> ask(endpoint, call, tour, tour.left());
                        case KvReply.NotApplied<Header>(var cause, String reason) ->
                                new KvReply.NotApplied<>(cause, reason);
                        case KvReply.Unknown<Header>(String reason) ->
                                new KvReply.NotApplied<>(KvReply.Cause.UNREACHABLE, reason);
                    };
            if (reply != null) {
                return reply;
            }
        }
        return tour.fruitless();
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <Q, R, A> @Nullable KvReply<A> ask(
            Endpoint endpoint, Call<Q, R, A> call, EndpointRetry tour, Duration patience) {
        return switch (attempt(endpoint, call, patience)) {
            case Attempt.Answered<R>(R response) ->
                    judged(endpoint, call, call.answer().apply(response), tour);
            case Attempt.Failed<R> failed -> failed(endpoint, call, failed, tour, patience);
        };
    }

    /// One try at one endpoint. A token that etcd refuses is fetched anew, once.
    private <Q, R, A> Attempt<R> attempt(Endpoint endpoint, Call<Q, R, A> call, Duration patience) {
        Attempt<R> attempt = authenticated(endpoint, call, patience);
        if (attempt instanceof Attempt.Failed<R>(var failure, _, _)
                && failure == Attempt.Failure.TOKEN_REFUSED) {
            credentials.drop();
            attempt = authenticated(endpoint, call, patience);
        }
        return attempt;
    }

    private <Q, R, A> Attempt<R> authenticated(
            Endpoint endpoint, Call<Q, R, A> call, Duration patience) {
        var refused = credentials.ensure(endpoint, patience);
        if (refused != null) {
            return new Attempt.Failed<>(refused.failure(), refused.reach(), refused.reason());
        }
        return Attempt.call(
                endpoint.channel(), call.method(), call.request(), credentials.headers(), patience);
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <A> @Nullable KvReply<A> judged(
            Endpoint endpoint, Call<?, ?, A> call, A answer, EndpointRetry tour) {
        boolean repeatable = call.repetition() == Repetition.HARMLESS;
        switch (endpoints.judge(endpoint, call.header().apply(answer))) {
            case CURRENT -> {
                endpoints.settleOn(endpoint);
                return new KvReply.Answered<>(answer);
            }
            case LEFT_BEHIND -> {
                if (!repeatable) {
                    return new KvReply.Answered<>(answer);
                }
                tour.failedAt(endpoint, "left behind in an older term");
            }
            case OTHER_CLUSTER -> {
                if (!repeatable) {
                    return new KvReply.Unknown<>(endpoint + " belongs to another cluster");
                }
                tour.failedAt(endpoint, "belongs to another cluster");
            }
        }
        return null;
    }

    /// The reply, or null when the next endpoint is to be asked.
    private <A> @Nullable KvReply<A> failed(
            Endpoint endpoint,
            Call<?, ?, A> call,
            Attempt.Failed<?> failed,
            EndpointRetry tour,
            Duration waited) {
        switch (failed.failure()) {
            case TIMED_OUT -> endpoints.late(endpoint, waited, failed.reason());
            case UNAVAILABLE, NO_LEADER, LEARNER -> endpoints.refusing(endpoint, failed.reason());
            case LEASE_NOT_FOUND -> {
                return new KvReply.NotApplied<>(KvReply.Cause.LEASE_NOT_FOUND, failed.reason());
            }
            case TOKEN_REFUSED, REJECTED -> {
                return new KvReply.NotApplied<>(KvReply.Cause.REJECTED, failed.reason());
            }
        }
        tour.failedAt(endpoint, failed.reason());
        if (failed.reach() == Attempt.Reach.MAYBE_APPLIED) {
            tour.maybeApplied();
            if (call.repetition() == Repetition.FORBIDDEN) {
                return tour.fruitless();
            }
        }
        return null;
    }
}
