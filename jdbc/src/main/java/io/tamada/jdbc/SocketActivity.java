package io.tamada.jdbc;

import java.time.Duration;

/// Records when a socket waits, and what [SocketWatch] has found out about that wait. All times are
/// values of [System#nanoTime]. At most one thread reads, and one writes.
final class SocketActivity {

    /// Most waits end sooner than this, and cost the watch nothing.
    static final Duration FIRST_CHECK_DELAY = Duration.ofMillis(500);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private volatile boolean isReading;
    private volatile boolean isWriting;
    private volatile long beganAt = System.nanoTime();
    private volatile long writtenAt = beganAt;
    private volatile long receivedAt = beganAt;

    // Only the thread of the watch uses the following fields.
    private long deliveredAt = beganAt;
    private long nextCheckAt = beganAt;
    private long retransmitsSince = beganAt;
    private boolean retransmits;

    /// A read that times out does not end the wait, because a replication client polls that way.
    void beginRead() {
        if (!isReading) {
            beganAt = System.nanoTime();
            isReading = true;
        }
    }

    void noteReceipt() {
        receivedAt = System.nanoTime();
        isReading = false;
    }

    void beginWrite() {
        beganAt = System.nanoTime();
        isWriting = true;
    }

    void endWrite() {
        writtenAt = System.nanoTime();
        isWriting = false;
    }

    boolean hasReceivedSince(long time) {
        return receivedAt - time > 0;
    }

    boolean needsCheck(long now) {
        return (isWriting || (isReading && deliveredAt - writtenAt <= 0))
                && now - beganAt >= FIRST_CHECK_DELAY.toNanos()
                && now - nextCheckAt >= 0;
    }

    /// Leaves the socket to its keepalives until the next write.
    void noteDelivered(long time) {
        deliveredAt = time;
    }

    void noteProbeAnswered(long now) {
        nextCheckAt = now + PROBE_INTERVAL.toNanos();
    }

    /// Returns for how long the kernel has been retransmitting during the present wait.
    Duration noteRetransmission(boolean isRetransmitting, long now) {
        if (!isRetransmitting || !retransmits || beganAt - retransmitsSince > 0) {
            retransmitsSince = now;
        }
        retransmits = isRetransmitting;
        return Duration.ofNanos(now - retransmitsSince);
    }
}
