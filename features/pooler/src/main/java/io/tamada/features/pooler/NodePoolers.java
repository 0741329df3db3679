package io.tamada.features.pooler;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.runtime.Waker;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.pooler.ServerWatch;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.PostgresSettings;
import io.tamada.rest.PoolerApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The two poolers of this node. Nothing runs before pooling is turned on; from then on threads of
/// their own follow the turns of the loop.
public final class NodePoolers {

    private static final Logger LOG = LoggerFactory.getLogger(NodePoolers.class);
    private static final Duration AT_REST = Duration.ofSeconds(5);
    private static final Duration IN_TROUBLE = Duration.ofMillis(200);

    private final Path directory;
    private final TimeSource clock;
    private final PoolerSetup setup;
    private final Waker setupWaker = new Waker();
    private final List<Follower> followers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile @Nullable Snapshot turn;

    public NodePoolers(Supplier<AgentSettings> settings, PooledServer server, TimeSource clock) {
        this(settings, server, PoolerSetup.localServer(server), clock);
    }

    NodePoolers(
            Supplier<AgentSettings> settings,
            PooledServer server,
            PoolerSetup.LocalServer local,
            TimeSource clock) {
        this.directory = server.settings().stateDirectory().resolve("pooler");
        this.clock = clock;
        this.setup = new PoolerSetup(settings, server.settings(), local, directory);
        int port = settings.get().tamada().pooler().port();
        for (PoolerApi.Access access : PoolerApi.Access.values()) {
            followers.add(new Follower(access, settings.get().name(), port++, server.sessions()));
        }
    }

    /// Called by the loop's thread, after each turn.
    public void observed(Snapshot now) {
        if (now.view() == null) {
            return;
        }
        boolean isNew = turn == null || !turn.config().equals(now.config());
        boolean mayRun =
                now.config().pooling().enabled() || (turn == null && Files.exists(directory));
        turn = now;
        if (threads.isEmpty() && mayRun) {
            threads.add(Thread.ofPlatform().name("pooler-setup").daemon().start(this::keepSetUp));
            followers.forEach(
                    follower ->
                            threads.add(
                                    Thread.ofPlatform()
                                            .name("pooler")
                                            .daemon()
                                            .start(follower::run)));
        }
        wake();
        if (isNew || setup.config() == null) {
            setupWaker.wake();
        }
    }

    private void keepSetUp() {
        try {
            while (true) {
                setup.refresh(Objects.requireNonNull(turn));
                wake();
                var _ = setupWaker.sleep(PoolerSetup.AGAIN_AFTER);
            }
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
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

    public PoolStatus status(PoolerApi.Access access) {
        return (access == PoolerApi.Access.READ_WRITE ? followers.getFirst() : followers.getLast())
                .status;
    }

    /// Whether a pooler runs of which this agent cannot say yet how it is.
    public boolean isBeingAdopted() {
        Snapshot now = turn;
        return now != null
                && now.config().pooling().enabled()
                && followers.stream()
                        .anyMatch(
                                follower ->
                                        follower.status.state() == PoolStatus.State.OFF
                                                || (follower.status.version().isEmpty()
                                                        && follower.bouncer
                                                                .companion()
                                                                .isRunning()));
    }

    /// Ends both, and every session through them. Without this they outlive the agent.
    public void stop() throws InterruptedException {
        for (Thread thread : threads) {
            thread.interrupt();
            var _ = thread.join(IN_TROUBLE);
        }
        followers.forEach(follower -> follower.bouncer.companion().stop());
        for (Follower follower : followers) {
            follower.bouncer.stop();
        }
    }

    private final class Follower {

        private final Waker waker = new Waker();
        private final PgBouncer bouncer;
        private final Pool pool;
        private volatile PoolStatus status;
        private volatile PostgresSettings.Role role =
                PostgresSettings.Role.of(PoolerRole.NAME, null);
        private Monotonic figuresDue = clock.now();
        private boolean adopted;

        Follower(PoolerApi.Access access, MemberName self, int port, Sessions sessions) {
            bouncer = new PgBouncer(directory.resolve(access.word()), port);
            status = PoolStatus.without(PoolStatus.State.OFF, port, "");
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
                        status = step(Objects.requireNonNull(turn));
                    } catch (IOException | RuntimeException failure) {
                        // A thread that dies would end the agent, and the primary with it.
                        LOG.debug("{}", bouncer.name(), failure);
                        status = failing(String.valueOf(failure.getMessage()));
                    }
                    boolean rests =
                            status.state() != PoolStatus.State.PAUSED && status.trouble().isEmpty();
                    var _ = waker.sleep(rests ? AT_REST : IN_TROUBLE);
                }
            } catch (InterruptedException ending) {
                pool.forget();
            }
        }

        private PoolStatus step(Snapshot now) throws IOException, InterruptedException {
            if (!adopted) {
                bouncer.adopt();
                adopted = true;
            }
            if (!now.config().pooling().enabled()) {
                pool.forget();
                bouncer.stop();
                return PoolStatus.without(PoolStatus.State.OFF, bouncer.port(), "");
            }
            PoolerConfig config = setup.config();
            if (config == null) {
                return failing(setup.trouble());
            }
            role = config.role();
            ClusterView view = Objects.requireNonNull(now.view());
            pool.follow(view, now.timing().ttl(), config);
            Map<String, Map<String, Long>> figures = status.databases();
            if (!status.takesClients() || clock.now().isAtOrAfter(figuresDue)) {
                figures = PoolStatus.figures(bouncer.show("STATS"), bouncer.show("POOLS"));
                figuresDue = clock.now().plus(AT_REST);
            }
            return pool.status(config, view.members().size(), setup.warnings(), figures);
        }

        private PoolStatus failing(String trouble) {
            return PoolStatus.without(PoolStatus.State.FAILING, bouncer.port(), trouble);
        }
    }
}
