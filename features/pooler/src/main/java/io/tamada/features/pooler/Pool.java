package io.tamada.features.pooler;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.pooler.ClientRules;
import io.tamada.postgres.pooler.ReplacementWatch;
import io.tamada.postgres.pooler.TargetWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one PgBouncer routed to the right server, and paused while that server accepts no clients.
///
/// A planned pause only starts the pause earlier, and needs no request to end it. When the server
/// stops, it becomes an ordinary outage pause, which lasts until the agent can log in to a server.
final class Pool {

    private static final Logger LOG = LoggerFactory.getLogger(Pool.class);

    /// The time allowed, in addition to the pause budget, from the end of the last transaction
    /// until the server stops.
    private static final Duration UNTIL_STOP = Duration.ofSeconds(3);

    /// How long clients wait during an outage in addition to the ttl. Then the port is closed.
    static final Duration OUTAGE = Duration.ofSeconds(20);

    /// Readers stay on their server for this time, so that they do not move whenever a standby
    /// reconnects.
    private static final Duration READERS_STAY = Duration.ofSeconds(10);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// A node that has not reached etcd for this long would not learn of another server, so its
    /// clients must not wait for one.
    static final Duration CUT_OFF = Duration.ofSeconds(5);

    /// The duration of a completed pause and the number of clients that waited.
    record Waited(Duration time, long clients) {
        static final Waited NOT = new Waited(Duration.ZERO, 0);
    }

    private final PoolerAccess access;
    private final MemberName self;
    private final PoolerProcess bouncer;
    private final TimeSource clock;
    private final TargetWatches watches;
    private final Map<MemberName, Monotonic> shunnedUntil = new HashMap<>();

    private @Nullable PoolTarget target;
    private volatile @Nullable TargetWatch watch;
    private @Nullable PoolGovernor governor;
    private @Nullable PoolerConfig written;
    private @Nullable PoolRoute writtenRoute;

    /// The rules of the former target stay in effect until the next one has reported its own.
    private @Nullable ClientRules targetRules;

    /// The servers that have replaced this cluster; null unless there has been a changeover.
    private ReplacementWatch.@Nullable ReplacementRoles replacement;

    private CancelPeers peers = CancelPeers.NONE;
    private Monotonic pointedAt;
    private Monotonic bestAt;
    private volatile @Nullable Monotonic pausedAt;
    private Monotonic expiry;
    private boolean planned;
    private boolean dropDue;
    private boolean hadWriters;
    private int serverMajor;

    /// Whether the port refuses connections. A driver then tries the next host, which it does not
    /// after an error from PgBouncer.
    private boolean isClosed;

    /// False for a PgBouncer that has had no server since its start.
    private boolean hasClients = true;

    private volatile boolean reachesServer;
    private @Nullable Monotonic unavailableSince;
    private @Nullable Monotonic etcdLostAt;
    private boolean isAlone;
    private volatile boolean hasRulesByRole;
    private Waited waited = Waited.NOT;

    /// @param wake is called when [#follow] has new work.
    Pool(
            PoolerAccess access,
            MemberName self,
            PoolerProcess bouncer,
            TimeSource clock,
            BiFunction<PoolTarget, TargetWatch.Inspector, TargetWatch> watches,
            Runnable wake) {
        this.access = access;
        this.self = self;
        this.bouncer = bouncer;
        this.clock = clock;
        this.watches =
                new TargetWatches(server -> {
                    PoolGovernor inspector =
                            new PoolGovernor(bouncer, clock, () -> hasRulesByRole, wake);
                    return new TargetWatches.GovernedWatch(
                            watches.apply(server, inspector), inspector);
                });
        this.pointedAt = clock.now();
        this.bestAt = pointedAt;
        this.expiry = pointedAt;
    }

    PoolerProcess bouncer() {
        return bouncer;
    }

    /// Whether the server responds to this node. This method does not wait.
    boolean reachesServer() {
        return reachesServer;
    }

    /// Whether the pooler is not paused, and no query to its server is outstanding. Never blocks.
    boolean awaitsNothing() {
        TargetWatch current = watch;
        return reachesServer
                && pausedAt == null
                && current != null
                && current.unansweredFor().isZero();
    }

    synchronized void replaceWith(ReplacementWatch.@Nullable ReplacementRoles servers) {
        replacement = servers;
    }

    synchronized void noteEtcd(boolean isReachable) {
        etcdLostAt = isReachable ? null : Objects.requireNonNullElseGet(etcdLostAt, clock::now);
    }

    /// The only node keeps its sessions while its server is slow, because the clients have no other
    /// host to try.
    synchronized void noteAlone(boolean alone) {
        isAlone = alone;
    }

    /// Takes one step to reconcile the pooler with the current state of the cluster.
    synchronized void follow(ClusterView view, Duration ttl, PoolerConfig config)
            throws IOException {
        hasRulesByRole = config.hasRulesByRole();
        boolean ended = watch != null && watch.hasEnded();
        if (ended || isHeldLonger(view)) {
            pause(ttl.plus(OUTAGE), false);
        }
        PoolTarget next =
                replacement != null
                        ? PoolTarget.ofReplacement(access, replacement, view, self)
                        : access == PoolerAccess.READ_WRITE
                                ? PoolTarget.of(access, view, self, Set.of())
                                : forReaders(view, ended);
        if (next != null && !next.equals(target)) {
            // Readers may finish their transactions on a server that is still a member.
            if (!bouncer.pointsAt(next.server())
                    && (access == PoolerAccess.READ_WRITE || isGone(view))) {
                dropDue = true;
                if (pausedAt == null && isWritersServerGone(view)) {
                    recordPause(ttl.plus(OUTAGE), false);
                    bouncer.abortAndPause(ttl.plus(OUTAGE));
                } else if (pausedAt == null || planned) {
                    pause(ttl.plus(OUTAGE), false);
                }
            }
            point(next);
        }
        if (access == PoolerAccess.READ_WRITE && replacement == null) {
            watches.prepareForTakeover(view);
        }
        if (detectDemotion(view)) {
            LOG.info("the cluster has become a standby cluster; disconnecting the writers");
            written = null;
            closePort();
            return;
        }
        // Checked first, so that the pause does not end before the server's rules are applied.
        boolean available = problem() == null;
        if (available && detectDowngrade() && config.release().tracksAllParameters()) {
            LOG.info(
                    "the server has an earlier major version now; restarting the {} pooler",
                    access.label());
            written = null;
            closePort();
            return;
        }
        isClosed = mustClose(available, ttl);
        reachesServer =
                available && watch != null && watch.unansweredFor().compareTo(CONNECT_TIMEOUT) < 0;
        if (isClosed) {
            closePort();
            return;
        }
        configure(view, config);
        if ((!planned && available) || clock.now().isAtOrAfter(expiry)) {
            resume();
        }
        if (dropDue && pausedAt == null) {
            bouncer.dropFormerServer();
            dropDue = false;
        }
    }

    /// Returns true once after the primary has become a standby leader. Its clients would keep
    /// their connections and get errors, instead of finding the cluster that accepts writes now.
    private boolean detectDemotion(ClusterView view) {
        Member leader = view.leaderMember();
        boolean isStandby = leader != null && leader.role() == MemberRole.STANDBY_LEADER;
        boolean isDemoted = hadWriters && isStandby && replacement == null;
        hadWriters = !isStandby && (hadWriters || (target != null && target.primary()));
        return isDemoted;
    }

    /// Returns true once after the rollback of a major upgrade.
    private boolean detectDowngrade() {
        int before = serverMajor;
        serverMajor = watch == null || watch.major() == 0 ? before : watch.major();
        return serverMajor < before;
    }

    private boolean mustClose(boolean available, Duration ttl) {
        Monotonic now = clock.now();
        unavailableSince = available ? null : Objects.requireNonNullElse(unavailableSince, now);
        if (!available && !isClosed && !bouncer.isRunning()) {
            // A pooler that is only about to start has not kept any client waiting.
            unavailableSince = now;
        }
        boolean isCutOff = etcdLostAt != null && now.isAtOrAfter(etcdLostAt.plus(CUT_OFF));
        hasClients = available || (hasClients && bouncer.isRunning());
        Duration patience = isCutOff || !hasClients ? CONNECT_TIMEOUT : ttl.plus(OUTAGE);
        if (unavailableSince == null) {
            return !isAlone && watch != null && watch.unansweredFor().compareTo(patience) >= 0;
        }
        // The pause of an upgrade or a restore is extended for as long as that takes.
        Monotonic end =
                pausedAt == null || planned || isCutOff || !hasClients
                        ? unavailableSince.plus(patience)
                        : expiry;
        return isClosed || (bouncer.isRunning() && now.isAtOrAfter(end));
    }

    private void closePort() {
        if (written != null) {
            LOG.warn("the {} pooler refuses connections until it reaches a server", access.label());
        }
        bouncer.closePort();
        written = null;
        dropDue = false;
        pausedAt = null;
        planned = false;
        notifyAll();
        if (problem() == null) {
            // A new session notices sooner than this one that the network works again.
            forget();
        }
    }

    /// The servers of an upgrade or a restore may stay stopped for longer than a failover takes.
    private boolean isHeldLonger(ClusterView view) {
        return view.restore().stoppedBy() != null
                && pausedAt != null
                && !planned
                && clock.now().plus(OUTAGE).isAtOrAfter(expiry);
    }

    private void configure(ClusterView view, PoolerConfig config) throws IOException {
        if (target == null || governor == null) {
            return;
        }
        governor.configure(config, view.members().size());
        if (governor.rules() != null) {
            targetRules = governor.rules();
        }
        if (hasRulesByRole && targetRules == null && !bouncer.isRunning() && problem() != null) {
            // The rules of this node may admit clients that the target excludes.
            return;
        }
        peers = peers.updated(view.members(), self, access);
        // While nobody holds the leader lock, the former leader may still be a primary.
        boolean writable =
                replacement != null
                        ? target.server().equals(replacement.primary())
                        : view.leader() == null
                                ? writtenRoute == null || writtenRoute.writable()
                                : view.leader().name().equals(target.member())
                                        && (view.config() == null
                                                || !view.config().standbyCluster());
        PoolRoute route = new PoolRoute(target, writable, targetRules, peers);
        if (config.equals(written) && route.equals(writtenRoute)) {
            return;
        }
        try {
            written = null;
            bouncer.configure(config, route);
        } catch (IOException failure) {
            if (!bouncer.isRunning()) {
                // No client waits any more, and a switchover must not wait for this pooler.
                resume();
            }
            throw failure;
        }
        written = config;
        writtenRoute = route;
    }

    /// Returns whether the writers' server was replaced while it was unreachable, so that none of
    /// their transactions can commit.
    private boolean isWritersServerGone(ClusterView view) {
        return access == PoolerAccess.READ_WRITE && replacement == null && isGone(view);
    }

    private boolean isGone(ClusterView view) {
        if (target != null && replacement != null) {
            return !target.server().equals(replacement.primary())
                    && !replacement.standbys().contains(target.server());
        }
        return target != null && view.member(target.member()) == null;
    }

    private @Nullable PoolTarget forReaders(ClusterView view, boolean ended) {
        Monotonic now = clock.now();
        boolean fails =
                ended
                        || isGone(view)
                        || (problem() != null && now.isAtOrAfter(pointedAt.plus(CONNECT_TIMEOUT)));
        if (target != null && fails) {
            shunnedUntil.put(target.member(), now.plus(READERS_STAY));
        }
        shunnedUntil.values().removeIf(now::isAtOrAfter);
        PoolTarget best = PoolTarget.of(access, view, self, shunnedUntil.keySet());
        // A standby that is being promoted must get no further readers under its former rules.
        boolean changesRules =
                hasRulesByRole
                        && target != null
                        && view.leader() != null
                        && view.leader().name().equals(target.member());
        if (target == null
                || fails
                || changesRules
                || target.equals(best)
                || (!planned && now.isAtOrAfter(bestAt.plus(READERS_STAY)))) {
            bestAt = now;
            return best;
        }
        return target;
    }

    private void point(PoolTarget next) {
        TargetWatches.GovernedWatch opened = watches.activate(next);
        forget();
        target = next;
        governor = opened.governor();
        watch = opened.watch();
        pointedAt = clock.now();
        LOG.info("the {} pooler routes to {}", access.label(), next.member());
    }

    synchronized void forget() {
        watches.closePrepared();
        if (watch != null) {
            watch.close();
        }
        watch = null;
        governor = null;
        target = null;
        written = null;
        writtenRoute = null;
    }

    private @Nullable String problem() {
        if (watch == null || target == null) {
            return "the pooler has no server to route to";
        }
        String problem = watch.problem();
        return problem != null ? target.member() + ": " + problem : null;
    }

    private void pause(Duration limit, boolean beforeStop) throws IOException {
        recordPause(limit, beforeStop);
        bouncer.pause(limit, beforeStop);
    }

    private void recordPause(Duration limit, boolean beforeStop) {
        pausedAt = Objects.requireNonNullElseGet(pausedAt, clock::now);
        expiry = clock.now().plus(limit);
        planned = beforeStop;
    }

    private void resume() throws IOException {
        if (pausedAt != null) {
            long clients = bouncer.pools().stream().mapToLong(PoolUsage::waiting).sum();
            bouncer.resume();
            waited = new Waited(pausedAt.until(clock.now()), clients);
            pausedAt = null;
            planned = false;
            notifyAll();
            if (clients > 0) {
                LOG.info(
                        "{} client(s) of the {} pooler resumed after {} ms",
                        clients,
                        access.label(),
                        waited.time().toMillis());
            }
        }
    }

    /// @return true if this pooler routes to the server that is about to stop, and has paused.
    synchronized boolean pauseFor(String member, Duration budget) throws IOException {
        waited = Waited.NOT;
        if (isClosed || target == null || !target.member().value().equals(member)) {
            return false;
        }
        pause(budget.plus(UNTIL_STOP), true);
        return true;
    }

    /// Cancels the planned pause for the member's server, because the stop was cancelled.
    synchronized void cancelPause(String member) {
        planned &= target != null && !target.member().value().equals(member);
    }

    /// Waits for the pause to end. Returns null if the pooler is still paused after the timeout.
    synchronized @Nullable Waited awaitResume(Duration time) throws InterruptedException {
        Deadline end = Deadline.after(time, clock);
        while (pausedAt != null && !end.hasPassed()) {
            wait(Math.max(1, end.remaining().toMillis()));
        }
        return pausedAt == null ? waited : null;
    }

    synchronized PoolStatus status(
            PoolerConfig config,
            int members,
            List<String> setupWarnings,
            Map<String, Map<String, Long>> figures) {
        boolean runs = bouncer.isRunning();
        String problem =
                runs || isClosed || target == null
                        ? problem()
                        : Objects.requireNonNullElse(
                                bouncer.startFailure(), "PgBouncer is starting");
        PoolStatus.PoolState state =
                runs && pausedAt != null
                        ? PoolStatus.PoolState.PAUSED
                        : problem == null
                                        || (runs
                                                && !isClosed
                                                && watch != null
                                                && clock.now()
                                                        .isBefore(pointedAt.plus(CONNECT_TIMEOUT)))
                                ? PoolStatus.PoolState.SERVING
                                : PoolStatus.PoolState.FAILING;
        List<String> warnings =
                new ArrayList<>(
                        config.warnings(members, governor == null ? 0 : governor.poolsInUse()));
        setupWarnings.forEach(warning -> warnings.add(self + ": " + warning));
        return new PoolStatus(
                state,
                bouncer.port(),
                target == null ? "" : target.member().value(),
                Objects.requireNonNullElse(problem, ""),
                config.release().version(),
                warnings,
                figures);
    }
}
