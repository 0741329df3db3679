package io.tamada.features.pooler;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds pools that cannot log in to a server that is available, for example after `ALTER ROLE ...
/// PASSWORD`.
///
/// PgBouncer before 1.22 lets the clients of such a pool wait for two minutes, and has no command
/// that disconnects only them. A short `query_wait_timeout` does that, as long as no other client
/// has waited nearly as long.
final class FailingLogins {

    private static final Logger LOG = LoggerFactory.getLogger(FailingLogins.class);

    static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(4);
    static final Duration SHORT_WAIT_TIMEOUT = Duration.ofSeconds(3);
    private static final int HARMLESS_WAIT_SECONDS = 1;

    private record PoolKey(String database, String user) {}

    private final Map<PoolKey, Monotonic> failingSince = new HashMap<>();
    private boolean reported;

    /// Call this while clients have another reason to wait.
    void clear() {
        failingSince.clear();
    }

    /// Returns the `query_wait_timeout` to apply until the next call.
    Duration waitTimeout(List<PoolUsage> pools, Monotonic now) {
        Map<PoolKey, Monotonic> before = Map.copyOf(failingSince);
        failingSince.clear();
        PoolKey failed = null;
        boolean othersWait = false;
        for (PoolUsage pool : pools) {
            PoolKey key = new PoolKey(pool.database(), pool.user());
            Monotonic since = before.getOrDefault(key, now);
            if (pool.waiting() > 0 && pool.connected() == 0 && !pool.isForLookups()) {
                failingSince.put(key, since);
                if (now.isAtOrAfter(since.plus(LOGIN_TIMEOUT))) {
                    failed = key;
                    continue;
                }
            }
            othersWait |= pool.longestWaitSeconds() > HARMLESS_WAIT_SECONDS;
        }
        if (failed != null && !reported) {
            LOG.warn(
                    "The pooler cannot log in as role {} to database {}, so the waiting clients are disconnected."
                            + " After a change of password they have to connect again. pgbouncer.log has the server's error.",
                    failed.user(),
                    failed.database());
        }
        reported = failed != null;
        return failed == null || othersWait ? PoolLimits.WAIT_TIMEOUT : SHORT_WAIT_TIMEOUT;
    }
}
