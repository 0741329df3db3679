package io.tamada.features.pooler;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.platform.runtime.Waker;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.pooler.ReplacementWatch;
import io.tamada.postgres.pooler.ServerWatch;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.FeatureHealthChecks.PublishedHealth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The two poolers of this node. No thread runs before pooling is turned on. From then on, one
/// thread prepares the configuration, and one thread for each pooler applies the latest snapshot.
final class NodePoolers {

    private static final Logger LOG = LoggerFactory.getLogger(NodePoolers.class);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /// At a changeover, clients wait for the pooler's login to the new primary. The logins that
    /// find the standbys would compete with it for the processors.
    private static final Duration REPLACEMENT_WATCH_DELAY = Duration.ofSeconds(1);

    /// Both poolers must stop within the time that the agent gives a feature to close.
    private static final Duration MAX_DRAIN_TIME = Duration.ofSeconds(3);

    private final Path directory;
    private final TimeSource clock;
    private final FeatureThreads background;
    private final FeatureHealthChecks healthChecks;
    private final PoolerSetup setup;
    private final Waker setupWaker = new Waker();
    private final List<Follower> followers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Sessions sessions;
    private volatile @Nullable Snapshot snapshot;
    private volatile @Nullable ReplacementWatch replacement;

    NodePoolers(
            Supplier<AgentSettings> settings,
            PooledServer server,
            PoolerSetup.PooledInstance local,
            TimeSource clock,
            FeatureThreads background,
            FeatureHealthChecks healthChecks) {
        this.background = background;
        this.healthChecks = healthChecks;
        this.directory = server.settings().stateDirectory().resolve("pooler");
        this.clock = clock;
        this.sessions = server.sessions();
        this.setup = new PoolerSetup(settings, server.settings(), local, directory);
        int port = settings.get().tamada().pooler().port();
        for (PoolerAccess access : PoolerAccess.values()) {
            followers.add(new Follower(access, settings.get().name(), port++, server.sessions()));
        }
        followers.forEach(follower -> follower.publish(true));
    }

    void observed(Snapshot now) {
        if (now.routingView() != null) {
            follow(now);
        }
        followers.forEach(Follower::publishHealth);
    }

    private void follow(Snapshot now) {
        boolean isNew = snapshot == null || !snapshot.config().equals(now.config());
        if (isNew) {
            watchReplacement(now.config());
        }
        boolean mayRun =
                now.config().pooling().enabled() || (snapshot == null && Files.exists(directory));
        // pg_upgrade does not carry over the functions that the poolers need.
        isNew |=
                Objects.requireNonNull(now.routingView()).versionChange() != null
                        && isLeading(now)
                        && !(snapshot != null && isLeading(snapshot));
        boolean isSteady = snapshot != null && !isNew && hasSameRouting(snapshot, now);
        snapshot = now;
        isNew |= setup.hasNewPassword();
        if (threads.isEmpty() && mayRun) {
            threads.add(background.repeat("pooler-setup", Duration.ZERO, this::refreshSetup));
            followers.forEach(follower -> threads.add(background.start("pooler", follower::run)));
        }
        followers.stream()
                .filter(it -> !isSteady || !it.isServingCalmly())
                .forEach(it -> it.waker.wake());
        if (isNew || setup.config() == null) {
            setupWaker.wake();
        }
    }

    /// Compares everything that a pooler's thread reads from a snapshot. The revision also rises
    /// when a key outside the view is written.
    private static boolean hasSameRouting(Snapshot before, Snapshot now) {
        ClusterView view = Objects.requireNonNull(now.routingView());
        return before.storeFailure() == null
                && now.storeFailure() == null
                && before.holdsPinnedLock() == now.holdsPinnedLock()
                && before.timing().equals(now.timing())
                && view.equals(
                        Objects.requireNonNull(before.routingView()).withRevision(view.revision()));
    }

    private void watchReplacement(ClusterConfig config) {
        List<Upstream> servers =
                config.pooling().enabled()
                        ? ChangeoverSettings.of(config).servers().stream()
                                .map(it -> new Upstream(it.host(), it.port()))
                                .toList()
                        : List.of();
        ReplacementWatch before = replacement;
        if (servers.equals(before == null ? List.of() : before.servers())) {
            return;
        }
        replacement =
                servers.isEmpty()
                        ? null
                        : new ReplacementWatch(
                                        sessions,
                                        servers,
                                        () -> followers.getFirst().role,
                                        this::wake)
                                .start(snapshot == null ? Duration.ZERO : REPLACEMENT_WATCH_DELAY);
        if (before != null) {
            before.close();
        }
    }

    private static boolean isLeading(Snapshot snapshot) {
        return snapshot.postgres().isPrimary() && snapshot.lease() instanceof LeaderLease.Held;
    }

    private void refreshSetup() throws InterruptedException {
        try {
            setup.refresh(Objects.requireNonNull(snapshot));
        } finally {
            wake();
            var _ = setupWaker.sleep(PoolerSetup.REFRESH_INTERVAL);
        }
    }

    /// Whether pooling has been on since the agent started. Only the feature's thread may ask.
    boolean haveRun() {
        return !threads.isEmpty();
    }

    void wake() {
        followers.forEach(follower -> follower.waker.wake());
    }

    /// Returns why pooling cannot be turned on at this node, or null if it can.
    @Nullable String missingRequirement() {
        return setup.missingRequirement();
    }

    List<Pool> pools() {
        return followers.stream().map(follower -> follower.pool).toList();
    }

    /// The PgBouncer processes that point at the server of this member.
    List<PgBouncer> pointingAt(String member) {
        return followers.stream()
                .filter(follower -> follower.status.target().equals(member))
                .map(follower -> follower.bouncer)
                .toList();
    }

    PoolStatus status(PoolerAccess access) {
        return (access == PoolerAccess.READ_WRITE ? followers.getFirst() : followers.getLast())
                .status;
    }

    /// Stops both poolers, which disconnects their clients. Otherwise they survive the agent.
    void stop() throws InterruptedException {
        for (Thread thread : threads) {
            thread.interrupt();
            var _ = thread.join(RETRY_INTERVAL);
        }
        drain();
        followers.forEach(follower -> follower.bouncer.supervisor().stop());
        for (Follower follower : followers) {
            follower.bouncer.stop();
        }
    }

    /// Lets the open transactions finish, which may run on the server of another member.
    private void drain() {
        Snapshot last = snapshot;
        if (last == null) {
            return;
        }
        Duration budget =
                Collections.min(List.of(last.config().pooling().pauseBudget(), MAX_DRAIN_TIME));
        for (Follower follower : followers.reversed()) {
            try {
                if (budget.isPositive()
                        && follower.status.state() == PoolStatus.PoolState.SERVING) {
                    follower.bouncer.pause(IDLE_INTERVAL.plus(budget), /* serverLives= */ true);
                    boolean _ = follower.bouncer.drainsWithin(budget);
                }
            } catch (IOException failure) {
                LOG.debug("{} cannot be drained", follower.bouncer.name(), failure);
            }
        }
    }

    private final class Follower {

        private final Waker waker = new Waker();
        private final PoolerAccess access;
        private final PgBouncer bouncer;
        private final Pool pool;
        private volatile PoolStatus status;
        private volatile InstanceSettings.DatabaseRole role =
                InstanceSettings.DatabaseRole.of(PoolerRole.NAME, null);
        private Monotonic statisticsDue = clock.now();
        private boolean adopted;
        private @Nullable PoolStatus published;
        private String publishedJson = "";

        Follower(PoolerAccess access, MemberName self, int port, Sessions sessions) {
            this.access = access;
            bouncer = new PgBouncer(directory.resolve(access.label()), port);
            status = PoolStatus.without(PoolStatus.PoolState.OFF, port, "");
            pool =
                    new Pool(
                            access,
                            self,
                            bouncer,
                            clock,
                            (target, inspector) ->
                                    new ServerWatch(
                                                    sessions,
                                                    target.server(),
                                                    () -> role,
                                                    target.primary(),
                                                    inspector,
                                                    waker::wake)
                                            .start(),
                            waker::wake);
        }

        void run() {
            try {
                while (true) {
                    try {
                        status = step(Objects.requireNonNull(snapshot));
                    } catch (IOException | RuntimeException failure) {
                        // The health check reports the failure, and the next step tries again.
                        LOG.debug("{}", bouncer.name(), failure);
                        status = failing(String.valueOf(failure.getMessage()));
                    }
                    publishHealth();
                    boolean rests =
                            status.state() != PoolStatus.PoolState.PAUSED
                                    && status.trouble().isEmpty();
                    var _ = waker.sleep(rests ? IDLE_INTERVAL : RETRY_INTERVAL);
                }
            } catch (InterruptedException ending) {
                pool.forget();
            }
        }

        /// Whether no timeout of the pool can expire before the thread's next regular step.
        boolean isServingCalmly() {
            return status.state() == PoolStatus.PoolState.SERVING
                    && status.trouble().isEmpty()
                    && bouncer.supervisor().isRunning()
                    && pool.awaitsNothing();
        }

        /// The result is provisional while a pooler may be running whose state is not known yet.
        synchronized void publishHealth() {
            Snapshot now = snapshot;
            publish(
                    now != null
                            && now.config().pooling().enabled()
                            && (status.state() == PoolStatus.PoolState.OFF
                                    || (status.version().isEmpty()
                                            && bouncer.supervisor().isRunning())));
        }

        synchronized void publish(boolean provisional) {
            PoolStatus current = status;
            if (!current.equals(published)) {
                published = current;
                publishedJson = current.json();
            }
            healthChecks.publish(
                    access.path(),
                    new PublishedHealth(current.takesClients(), provisional, publishedJson));
        }

        private PoolStatus step(Snapshot now) throws IOException, InterruptedException {
            if (!adopted) {
                bouncer.adopt();
                adopted = true;
            }
            if (!now.config().pooling().enabled()) {
                pool.forget();
                bouncer.stop();
                return PoolStatus.without(PoolStatus.PoolState.OFF, bouncer.port(), "");
            }
            PoolerConfig config = setup.config();
            if (config == null) {
                return failing(setup.problem());
            }
            role = config.role();
            ClusterView view = Objects.requireNonNull(now.routingView());
            ReplacementWatch watch = replacement;
            pool.replaceWith(watch == null ? null : watch.roles());
            pool.noteEtcd(now.storeFailure() == null);
            pool.noteAlone(now.holdsPinnedLock());
            pool.follow(view, now.timing().ttl(), config);
            Map<String, Map<String, Long>> figures = status.databases();
            if (!status.takesClients() || clock.now().isAtOrAfter(statisticsDue)) {
                figures = PoolStatus.statistics(bouncer.show("STATS"), bouncer.show("POOLS"));
                statisticsDue = clock.now().plus(IDLE_INTERVAL);
            }
            return pool.status(config, view.members().size(), setup.warnings(), figures);
        }

        private PoolStatus failing(String problem) {
            return PoolStatus.without(PoolStatus.PoolState.FAILING, bouncer.port(), problem);
        }
    }
}
