package io.tamada.dcs.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.tamada.core.net.HostPort;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One member of etcd as we reach it: its channel, and until when it is better avoided.
///
/// A channel that has failed is replaced rather than repaired: gRPC would wait up to two minutes
/// before it connects again, and a call on a connection whose peer has vanished waits for TCP.
final class Endpoint {

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private final HostPort address;
    private final ChannelFactory factory;
    private @Nullable ManagedChannel channel;
    private @Nullable SslContext certificates;
    private volatile @Nullable Channel socket;
    private Deadline handshakeEnd = Deadline.PASSED;
    private boolean retired;
    private boolean unreachable;
    private final AtomicLong unansweredNanos = new AtomicLong();
    private volatile Deadline avoidedUntil = Deadline.PASSED;
    private volatile Deadline slowUntil = Deadline.PASSED;
    private volatile long clusterId;
    private volatile long term;
    private volatile boolean hasFailed;
    private volatile String fault = "";

    Endpoint(HostPort address, ChannelFactory factory) {
        this.address = address;
        this.factory = factory;
    }

    synchronized ManagedChannel channel() {
        if (retired) {
            return channel == null ? factory.open(address, _ -> {}).shutdown() : channel;
        }
        if (channel != null) {
            ConnectivityState state = channel.getState(false);
            if (state == ConnectivityState.TRANSIENT_FAILURE
                    || state == ConnectivityState.SHUTDOWN) {
                discard();
            } else if (state == ConnectivityState.IDLE
                    && !Objects.equals(certificates, factory.certificates())) {
                // It would connect with those that have been renewed since.
                discard();
            }
        }
        if (channel == null) {
            certificates = factory.certificates();
            channel = factory.open(address, created -> socket = created);
            handshakeEnd = Deadline.after(HANDSHAKE_TIMEOUT);
        }
        return channel;
    }

    /// Whether the last attempt to connect has failed. It begins the next one, and sends no
    /// request.
    synchronized boolean isUnreachable() {
        ConnectivityState state =
                channel == null ? ConnectivityState.IDLE : channel.getState(false);
        if (state != ConnectivityState.READY) {
            var _ = channel().getState(/* requestConnection= */ true);
        }
        unreachable =
                state == ConnectivityState.TRANSIENT_FAILURE
                        || (unreachable && state != ConnectivityState.READY);
        return unreachable;
    }

    /// Calls under way come to their end; no other one leaves from now on.
    synchronized void retire() {
        retired = true;
        if (channel != null) {
            channel.shutdown();
        }
    }

    /// Ends the channel and every call on it; the next call opens another.
    synchronized void discard() {
        unansweredNanos.set(0);
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    /// Discards a channel that has been silent, unless the peer has accepted the connection and the
    /// handshake is in progress. On a busy machine, a new handshake would be just as late.
    synchronized void discardSilent() {
        Channel current = socket;
        boolean isInHandshake =
                channel != null
                        && channel.getState(false) == ConnectivityState.CONNECTING
                        && current != null
                        && current.isActive()
                        && !handshakeEnd.hasPassed();
        if (isInHandshake) {
            unansweredNanos.set(0);
        } else {
            discard();
        }
    }

    HostPort address() {
        return address;
    }

    void avoidFor(Duration duration) {
        avoidedUntil = Deadline.after(duration);
    }

    boolean isAvoided() {
        return !avoidedUntil.hasPassed();
    }

    void markSlowFor(Duration duration) {
        slowUntil = Deadline.after(duration);
    }

    /// Returns whether a request has recently timed out here, even if others were answered since.
    boolean isSlow() {
        return !slowUntil.hasPassed();
    }

    /// Whether this one's avoidance ends before the other's.
    boolean isBetterThan(Endpoint other) {
        return avoidedUntil.isBefore(other.avoidedUntil);
    }

    void answeredFrom(long cluster, long raftTerm) {
        clusterId = cluster;
        term = raftTerm;
        hasFailed = false;
        unansweredNanos.set(0);
        fault = "";
    }

    /// @return how long calls have waited on this channel since its last answer.
    Duration recordTimeout(Duration time) {
        return Duration.ofNanos(unansweredNanos.addAndGet(time.toNanos()));
    }

    void failedWith(String reason) {
        fault = reason;
    }

    /// Why it was of no use when it was asked last; empty when it was.
    String fault() {
        return fault;
    }

    void failed() {
        hasFailed = true;
    }

    /// Whether the last call has had no answer from it.
    boolean hasFailed() {
        return hasFailed;
    }

    /// The cluster that this endpoint said last that it belongs to; zero before its first answer.
    long clusterId() {
        return clusterId;
    }

    /// The term that it said last; zero before its first answer.
    long term() {
        return term;
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
