package io.tamada.features.pooler;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.ConnectionSlots;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.pooler.ServerLoad;
import io.tamada.postgres.pooler.ServerProbe;
import io.tamada.postgres.pooler.TargetWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the pools of one PgBouncer with the server that it points at. It keeps the pools within
/// the [ConnectionBudget], reads the server's client rules, and closes pools that the server would
/// no longer accept. It runs on the thread of the server's watch.
final class PoolGovernor implements TargetWatch.Inspector {

    private static final Logger LOG = LoggerFactory.getLogger(PoolGovernor.class);

    static final Duration ACCESS_CHECK_INTERVAL = Duration.ofSeconds(5);

    static final Duration INTERVAL = Duration.ofMillis(250);

    /// Applies to a pooler that has had neither a client nor a server connection for a while. Its
    /// first clients share the connections of a starting pool until the next inspection.
    static final Duration UNUSED_INTERVAL = ACCESS_CHECK_INTERVAL.dividedBy(3);

    /// After a change of the server, the clients of a failed pooler may arrive at any moment.
    static final Duration UNUSED_AFTER = Duration.ofSeconds(30);

    /// `DROP DATABASE` waits five seconds for other sessions to end.
    static final Duration LOCK_CHECK_INTERVAL = Duration.ofMillis(1500);

    private final PoolerProcess process;
    private final TimeSource clock;
    private final BooleanSupplier hasRulesByRole;
    private final Runnable wake;
    private final FailingLogins failingLogins = new FailingLogins();
    private Set<String> missingDatabases = Set.of();
    private Monotonic accessCheckDue;
    private Monotonic lockCheckDue;
    private Monotonic usedAt;
    private volatile @Nullable PoolerConfig config;
    private volatile int poolers = 1;
    private volatile @Nullable ClientRules rules;
    private volatile int poolsInUse;

    /// @param wake is called when the server's rules have changed.
    PoolGovernor(
            PoolerProcess process,
            TimeSource clock,
            BooleanSupplier hasRulesByRole,
            Runnable wake) {
        this.hasRulesByRole = hasRulesByRole;
        this.process = process;
        this.clock = clock;
        this.wake = wake;
        this.accessCheckDue = clock.now();
        this.lockCheckDue = accessCheckDue;
        this.usedAt = accessCheckDue;
    }

    void configure(PoolerConfig config, int poolers) {
        this.config = config;
        this.poolers = poolers;
    }

    /// Returns null until the server has reported its rules.
    @Nullable ClientRules rules() {
        return rules;
    }

    /// The number of pairs of user and database that have clients or server connections.
    int poolsInUse() {
        return poolsInUse;
    }

    @Override
    public void connected(ServerProbe server) throws ServerProbe.ProbeException {
        usedAt = clock.now();
        failingLogins.clear();
        readRules(server);
    }

    @Override
    public boolean hasRulesByRole() {
        return hasRulesByRole.getAsBoolean();
    }

    @Override
    public Duration interval() {
        return clock.now().isBefore(usedAt.plus(UNUSED_AFTER)) ? INTERVAL : UNUSED_INTERVAL;
    }

    @Override
    public void inspect(ServerProbe server) throws ServerProbe.ProbeException {
        PoolerConfig now = config;
        if (now == null || process.isPaused()) {
            usedAt = clock.now();
            failingLogins.clear();
            return;
        }
        try {
            process.resumeLeftoverDatabases();
            List<PoolUsage> pools = pools();
            if (pools.stream().anyMatch(PoolUsage::isInUse)) {
                usedAt = clock.now();
                limit(now, pools, server.load());
                closeMissingDatabases(now.release(), pools, server.databases());
                releaseLockedDatabases(pools, server);
            } else {
                // An unused pooler sends no query in each round.
                limit(now, pools, new ServerLoad(now.server().slots(), 0));
            }
            if (clock.now().isAtOrAfter(accessCheckDue)) {
                accessCheckDue = clock.now().plus(ACCESS_CHECK_INTERVAL);
                closeRevokedPools(pools, server);
                readRules(server);
            } else if (hasRulesByRole()) {
                // The standby of the readers may be promoted at any time.
                readRules(server);
            }
        } catch (IOException failure) {
            // The pooler's own thread reports a console that does not answer.
            LOG.debug("the pools on port {} cannot be inspected", process.port(), failure);
        }
    }

    @Override
    public void serverIsFull() {
        PoolerConfig now = config;
        try {
            if (now != null) {
                ConnectionSlots slots = now.server().slots();
                limit(now, pools(), new ServerLoad(slots, slots.maxConnections()));
            }
        } catch (IOException failure) {
            LOG.debug("the pools on port {} cannot be limited", process.port(), failure);
        }
    }

    private List<PoolUsage> pools() throws IOException {
        List<PoolUsage> pools = process.pools();
        poolsInUse =
                (int) pools.stream().filter(pool -> pool.isInUse() && !pool.isForLookups()).count();
        return pools;
    }

    private void limit(PoolerConfig now, List<PoolUsage> pools, ServerLoad load)
            throws IOException {
        PoolLimits limits =
                ConnectionBudget.limits(now.settings(), pools, load, poolers)
                        .withMinimum(neededBesideResets(pools));
        if (now.release().reportsFailedLogins() || load.free() <= 0) {
            failingLogins.clear();
            process.limit(limits);
        } else {
            process.limit(limits.withWaitTimeout(failingLogins.waitTimeout(pools, clock.now())));
        }
    }

    /// PgBouncer lets a client wait for a connection that is being reset, instead of opening one.
    /// The reset after a dump waits for that very client.
    private static int neededBesideResets(List<PoolUsage> pools) {
        return pools.stream()
                .filter(pool -> pool.longestWaitSeconds() > 0 && pool.connected() > pool.active())
                .mapToInt(pool -> pool.connected() + 1)
                .max()
                .orElse(0);
    }

    private void readRules(ServerProbe server) throws ServerProbe.ProbeException {
        ClientRules read = server.rules();
        if (read != null && !read.equals(rules)) {
            rules = read;
            wake.run();
        }
    }

    /// @param existing must have been read after the pools, or a new database could seem missing.
    private void closeMissingDatabases(
            PgBouncerRelease release, List<PoolUsage> pools, Set<String> existing)
            throws IOException {
        Set<String> missing = new HashSet<>();
        pools.forEach(pool -> missing.add(pool.database()));
        missing.removeAll(existing);
        // The sessions of a database continue after ALLOW_CONNECTIONS false.
        pools.stream()
                .filter(pool -> pool.connected() > 0)
                .forEach(pool -> missing.remove(pool.database()));
        for (String database : missing) {
            if (!release.hasAuthDatabase()) {
                // The clients would wait for the lookup of their password until they time out.
                process.disconnect(database);
            } else if (!missingDatabases.contains(database)) {
                // PgBouncer would accept clients from its cache, and would still report the error
                // after the database has been created again.
                process.reconnect(database);
            }
        }
        missingDatabases = missing;
    }

    /// Idle server connections would keep an owner from dropping, renaming or copying a database.
    private void releaseLockedDatabases(List<PoolUsage> pools, ServerProbe server)
            throws ServerProbe.ProbeException, IOException {
        Set<String> unused = new TreeSet<>();
        pools.stream().filter(it -> it.connected() > 0).forEach(it -> unused.add(it.database()));
        pools.stream().filter(it -> it.clients() > 0).forEach(it -> unused.remove(it.database()));
        if (!unused.isEmpty() && clock.now().isAtOrAfter(lockCheckDue)) {
            lockCheckDue = clock.now().plus(LOCK_CHECK_INTERVAL);
            unused.retainAll(server.lockedDatabases());
            for (String database : unused) {
                process.reconnect(database);
            }
        }
    }

    /// The server checks the CONNECT privilege only at login, and PgBouncer hands its existing
    /// connections to new clients.
    private void closeRevokedPools(List<PoolUsage> pools, ServerProbe server)
            throws ServerProbe.ProbeException, IOException {
        Set<String> databases = new TreeSet<>();
        for (PoolUsage pool : pools) {
            if (pool.connected() > 0
                    && !pool.isForLookups()
                    && !server.mayConnect(pool.user(), pool.database())) {
                databases.add(pool.database());
            }
        }
        for (String database : databases) {
            process.reconnect(database);
        }
    }
}
