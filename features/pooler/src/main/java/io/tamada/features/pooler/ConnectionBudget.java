package io.tamada.features.pooler;

import io.tamada.postgres.pooler.ServerLoad;
import java.time.Duration;
import java.util.List;
import java.util.function.ToIntFunction;

/// Divides the server's connection slots among the pools of one PgBouncer, which has no limit for
/// the sum of its pools.
///
/// A pooler may hold nine tenths of the slots that all other clients leave to it. Busy poolers
/// therefore converge on equal shares without talking to each other, and a single busy pooler can
/// use most of the server.
final class ConnectionBudget {

    private static final double SHARE = 0.9;

    /// This many pools can start at the same moment without exceeding the budget.
    private static final int STARTING_POOLS = 20;

    private static final int MIN_STARTING_SIZE = 2;

    /// A pool with waiting clients never has an idle connection, so only `server_lifetime` can
    /// shrink it.
    static final Duration SHRINKING_LIFETIME = Duration.ofSeconds(1);

    private ConnectionBudget() {}

    /// @param poolers how many poolers may open connections to the server at the same time.
    static PoolLimits limits(
            PoolerSettings settings, List<PoolUsage> pools, ServerLoad load, int poolers) {
        int own = pools.stream().mapToInt(PoolUsage::slots).sum();
        int share = (int) (SHARE * (load.free() + Math.min(own, load.used())));
        // All poolers see the same free slots, so each claims only its part of them at a time.
        int budget = share > own ? own + Math.ceilDiv(share - own, Math.max(1, poolers)) : share;
        int configured =
                Math.clamp((long) settings.poolSize() + settings.reserve(), 1, Integer.MAX_VALUE);

        // A size that suits all connected clients is safe even if they all become active at once.
        // A pool may exceed that size only by as much as it has actually needed.
        int safe = largestSize(pools, PoolUsage::clients, budget, configured);
        int needed = largest(pools, pool -> Math.max(pool.demand(), pool.connected()));
        // A burst of new clients must not fill the server before the next round. When the server
        // refuses a login, PgBouncer rejects the clients of a pool that has no connection.
        // Password lookups do not count, because they precede the burst.
        int reached = largest(pools, pool -> pool.isForLookups() ? 0 : pool.slots());
        int ramp = Math.max(Math.max(MIN_STARTING_SIZE, budget / STARTING_POOLS), 2 * reached);
        // Idle connections count until they are closed.
        int fitting =
                largestSize(
                        pools, pool -> Math.max(pool.demand(), pool.slots()), budget, configured);
        int total = Math.min(Math.min(fitting, ramp), Math.max(safe, needed));
        int fair = largestSize(pools, PoolUsage::demand, budget, configured);
        boolean shrinks =
                pools.stream().anyMatch(pool -> pool.waiting() > 0 && pool.active() > fair);

        // PgBouncer forwards no cancel request for a pool that holds twice its size in connections.
        int forCancels = largest(pools, pool -> pool.cancels() > 0 ? pool.slots() / 2 + 1 : 0);
        int size = Math.min(total, settings.poolSize());
        return new PoolLimits(
                Math.max(size, forCancels),
                total - size,
                idleTimeout(pools, own, share),
                shrinks ? SHRINKING_LIFETIME : PoolLimits.LIFETIME,
                PoolLimits.WAIT_TIMEOUT);
    }

    /// Returns the largest pool size with which the pools stay within the budget, but at least 1.
    private static int largestSize(
            List<PoolUsage> pools, ToIntFunction<PoolUsage> wanted, int budget, int configured) {
        int[] ascending = pools.stream().mapToInt(wanted).filter(n -> n > 0).sorted().toArray();
        int left = budget;
        for (int i = 0; i < ascending.length; i++) {
            int equalPart = left / (ascending.length - i);
            if (ascending[i] > equalPart) {
                return Math.clamp(equalPart, 1, configured);
            }
            left -= ascending[i];
        }
        return Math.clamp(budget, 1, configured);
    }

    private static int largest(List<PoolUsage> pools, ToIntFunction<PoolUsage> value) {
        return pools.stream().mapToInt(value).max().orElse(0);
    }

    /// The closer the pooler is to its share, the sooner it releases idle connections.
    private static Duration idleTimeout(List<PoolUsage> pools, int own, int share) {
        // Clients that come and go across many databases leave connections behind very quickly.
        int abandoned =
                pools.stream().filter(pool -> pool.clients() == 0).mapToInt(PoolUsage::slots).sum();
        if (own > share || abandoned > share / 3) {
            return Duration.ofMillis(100);
        }
        if (own > share * 3 / 4) {
            return Duration.ofSeconds(1);
        }
        return own > share / 2 ? Duration.ofSeconds(5) : PoolLimits.IDLE_TIMEOUT;
    }
}
