package io.tamada.dcs;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.GrantResult;
import io.tamada.dcs.kv.EtcdKv.LeaseRenewal;
import io.tamada.dcs.kv.KvResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Tracks the current lease of this process, its former leases, and whether the lease is alive. An
/// abandoned lease is left to expire and is never revoked, because a revoke that arrives late would
/// delete current keys.
final class LeaseSession {

    /// How many abandoned leases are still recognized. Each expires at most one ttl after the next
    /// was granted.
    private static final int FORMER_LEASES = 8;

    private final EtcdKv kv;
    private final TimeSource clock;
    private final Deque<Long> former = new ArrayDeque<>();
    private long leaseId;
    private Duration ttl = Duration.ZERO;

    LeaseSession(EtcdKv kv, TimeSource clock) {
        this.kv = kv;
        this.clock = clock;
    }

    /// What one attempt to keep the lease alive has shown.
    sealed interface KeepAliveResult {

        /// The lease lives, or lived when the answer was made.
        ///
        /// @param sentAt when the request was sent.
        /// @param raftTerm of the answer.
        /// @param ttl how long the lease lives from `sentAt` if the answer is to be trusted.
        record Alive(Monotonic sentAt, long raftTerm, Duration ttl, LeaseOrigin origin)
                implements KeepAliveResult {}

        /// etcd does not know the lease (any more).
        record Gone(String reason) implements KeepAliveResult {}

        record Unknown(String reason) implements KeepAliveResult {}
    }

    /// A grant goes through Raft and is always valid. A keepalive is answered by any member that
    /// considers itself etcd's leader, so it is valid only together with reads in the same term.
    enum LeaseOrigin {
        GRANT,
        KEEPALIVE
    }

    /// The present lease; zero when there is none.
    long leaseId() {
        return leaseId;
    }

    /// Whether the lease was granted with this ttl.
    boolean fits(Duration wanted) {
        return leaseId != 0 && ttl.equals(wanted);
    }

    /// Whether a key on this lease was put there by this process.
    boolean owns(long lease) {
        return lease != 0 && (lease == leaseId || former.contains(lease));
    }

    /// Keeps the lease alive, or makes a new one when there is none that fits.
    KeepAliveResult keepOrGrant(Duration wanted, TimeBudget budget) {
        if (!fits(wanted)) {
            return grant(wanted, budget);
        }
        return switch (keepAlive(budget)) {
            case KeepAliveResult.Gone _ -> grant(wanted, budget);
            case KeepAliveResult pulse -> pulse;
        };
    }

    KeepAliveResult keepAlive(TimeBudget budget) {
        if (leaseId == 0) {
            return new KeepAliveResult.Gone("there is no lease");
        }
        Monotonic sentAt = clock.now();
        return switch (kv.leaseKeepAliveOnce(leaseId, budget.left())) {
            case KvResult.Answered<LeaseRenewal>(LeaseRenewal answer) -> {
                if (answer.ttlSeconds() <= 0) {
                    forgetLease();
                    yield new KeepAliveResult.Gone("the lease has expired");
                }
                yield new KeepAliveResult.Alive(
                        sentAt,
                        answer.header().raftTerm(),
                        shorter(ttl, answer.ttlSeconds()),
                        LeaseOrigin.KEEPALIVE);
            }
            case KvResult.NotApplied<LeaseRenewal>(var cause, String reason)
                    when cause == KvResult.NotAppliedCause.LEASE_NOT_FOUND -> {
                forgetLease();
                yield new KeepAliveResult.Gone(reason);
            }
            case KvResult.NotApplied<LeaseRenewal>(_, String reason) ->
                    new KeepAliveResult.Unknown(reason);
            case KvResult.Unknown<LeaseRenewal>(String reason) ->
                    new KeepAliveResult.Unknown(reason);
        };
    }

    KeepAliveResult grant(Duration wanted, TimeBudget budget) {
        long seconds = wanted.plusNanos(999_999_999).toSeconds();
        Monotonic sentAt = clock.now();
        return switch (kv.leaseGrant(seconds, budget.left())) {
            case KvResult.Answered<GrantResult>(GrantResult answer) -> {
                forgetLease();
                leaseId = answer.leaseId();
                ttl = wanted;
                yield new KeepAliveResult.Alive(
                        sentAt,
                        answer.header().raftTerm(),
                        shorter(wanted, answer.ttlSeconds()),
                        LeaseOrigin.GRANT);
            }
            case KvResult.NotApplied<GrantResult>(_, String reason) ->
                    new KeepAliveResult.Unknown(reason);
            case KvResult.Unknown<GrantResult>(String reason) ->
                    new KeepAliveResult.Unknown(reason);
        };
    }

    /// The lease is not used any more. Keys on it are still recognised as ours.
    void forgetLease() {
        if (leaseId != 0) {
            former.addLast(leaseId);
            if (former.size() > FORMER_LEASES) {
                former.removeFirst();
            }
        }
        leaseId = 0;
    }

    private static Duration shorter(Duration wanted, long answeredSeconds) {
        Duration answered = Duration.ofSeconds(answeredSeconds);
        return answered.compareTo(wanted) < 0 ? answered : wanted;
    }
}
