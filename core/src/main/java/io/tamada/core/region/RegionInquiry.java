package io.tamada.core.region;

import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// Holds the question whether the other region was promoted while this one was down. The HA loop
/// opens the question, and the feature `regions` reports the answers. Any thread may call it.
///
/// Every member asks for itself as soon as it has read etcd. The question is therefore settled long
/// before an ordinary failover or switchover.
public final class RegionInquiry {

    /// The result of one request.
    public enum RegionAnswer {
        /// The other region has no later promotion, or this region has a running primary.
        SETTLED,
        UNREACHABLE,
        /// The other region responds, but cannot say whether it was promoted.
        UNDECIDED
    }

    private final Runnable wakeLoop;

    private @Nullable Monotonic openedAt;
    private @Nullable Monotonic lastReadAt;
    private RegionFacts facts = new RegionFacts.Settled();
    private boolean isReplaced;

    public RegionInquiry(Runnable wakeLoop) {
        this.wakeLoop = wakeLoop;
    }

    /// Notes a successful read of etcd. The first one opens the question, and so does the first
    /// after an outage that was long enough to stop a primary.
    public synchronized void etcdWasRead(Monotonic now, LeaseTiming timing) {
        if (lastReadAt == null
                || now.isAtOrAfter(
                        lastReadAt.plus(timing.loopWait()).plus(timing.retryTimeout()))) {
            openedAt = now;
            facts = new RegionFacts.NotAsked(now);
        }
        lastReadAt = now;
    }

    public synchronized RegionFacts facts() {
        return isReplaced ? new RegionFacts.Replaced() : facts;
    }

    /// Whether this member still needs an answer.
    public synchronized boolean isOpen(Monotonic now) {
        return facts.whyNoPrimary(now) != null;
    }

    /// Ignores the answer to a request that was sent before the question was opened, or after it
    /// had timed out.
    public void report(Monotonic sentAt, RegionAnswer answer) {
        synchronized (this) {
            if (openedAt == null || sentAt.isBefore(openedAt) || !isOpen(sentAt)) {
                return;
            }
            facts =
                    switch (answer) {
                        case SETTLED -> new RegionFacts.Settled();
                        case UNDECIDED -> new RegionFacts.Undecided(sentAt);
                        case UNREACHABLE ->
                                facts instanceof RegionFacts.Unreachable
                                        ? facts
                                        : new RegionFacts.Unreachable(sentAt);
                    };
        }
        wakeLoop.run();
    }

    /// Says whether this member knows of a later promotion that it could not store in etcd.
    public void setReplaced(boolean value) {
        synchronized (this) {
            if (isReplaced == value) {
                return;
            }
            isReplaced = value;
        }
        wakeLoop.run();
    }
}
