package io.tamada.agent;

import io.tamada.agent.feature.AgentServices;
import io.tamada.agent.feature.FeatureHost;
import io.tamada.agent.feature.PlannedStopHooks;
import io.tamada.agent.guard.Guard;
import io.tamada.agent.release.ReleaseRequest;
import io.tamada.agent.release.ReleaseWatch;
import io.tamada.agent.run.DeferredControlStore;
import io.tamada.agent.run.EtcdV2Check;
import io.tamada.agent.run.LoopThread;
import io.tamada.agent.run.NameCheck;
import io.tamada.agent.run.Reload;
import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.HaLoop;
import io.tamada.core.loop.ShutdownRecipients;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.member.MemberRole;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.PatroniClusterStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.UnusableCertificateException;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.grpc.EtcdWatch;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.CloneRepositorySource;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.LocalInstance;
import io.tamada.node.DepartureCheck;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.log.CriticalLog;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Signals;
import io.tamada.platform.runtime.Systemd;
import io.tamada.platform.runtime.UncaughtFailure;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.copy.CloneRepository;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.peer.HttpPeerProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles the agent and runs it until it is asked to stop. The methods appear in the order in
/// which the components start:
///
/// 1. the REST API, so that monitoring gets a response immediately;
/// 2. the server, and the records next to its data directory;
/// 3. for a node with managed etcd, its membership in the etcd cluster;
/// 4. the connection to etcd;
/// 5. the fencing layers and the HA loop.
///
/// They stop in reverse order: the HA loop first stops PostgreSQL and releases the leader lock.
public final class Wiring {

    private static final Logger LOG = LoggerFactory.getLogger(Wiring.class);
    private static final Duration MIN_WATCH_IDLE_TIME = Duration.ofSeconds(5);

    private static final int REFUSED = 1;
    private static final int BAD_CONFIGURATION = 2;

    /// How long the wake-up after a write of the cluster record may be delayed. The record is
    /// written twice during a leader change, which does not wait for it.
    private static final Duration RECORD_WAKE_DELAY = Duration.ofMillis(200);

    private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(5);

    private final AgentSettings settings;
    private final @Nullable NodeServices node;
    private final Systemd manager = new Systemd(System.getenv());
    private final SharedState shared;
    private final Reload reload;
    private final LinuxPostgresControl postgres;
    private final ClusterRecordFile record;
    private final FeatureHost features;
    private final DeferredControlStore control = new DeferredControlStore();
    private final PlannedStopHooks stopHooks;
    private final RestServer rest;
    private final HotRestart hotRestart;
    private final ReleaseWatch release;
    private volatile AgentSettings startedWith;
    private volatile boolean stopping;
    private @Nullable EtcdWatch watch;
    private @Nullable EtcdConnection loopConnection;
    private @Nullable EtcdConnection featureConnection;
    private volatile @Nullable HaLoop loop;

    /// @param configFile the file that SIGHUP reloads; null if the settings come only from the
    ///     environment.
    /// @return the exit code of the process.
    public static int run(AgentSettings settings, @Nullable Path configFile) {
        return run(settings, configFile, null, null, _ -> {});
    }

    /// @param node null unless the agent runs a node with managed etcd.
    /// @param secret null unless the node has a cluster secret.
    /// @param observer receives the result of every cycle of the HA loop, and must not block.
    public static int run(
            AgentSettings settings,
            @Nullable Path configFile,
            @Nullable NodeServices node,
            @Nullable NodeSecret secret,
            Consumer<Snapshot> observer) {
        String noWitness = StartupCheck.whyNoWitness(settings, node);
        if (noWitness != null) {
            LOG.error("{}", noWitness);
            return BAD_CONFIGURATION;
        }
        Path binDirectory = StartupCheck.binaries(settings);
        return binDirectory == null
                ? BAD_CONFIGURATION
                : new Wiring(settings, configFile, binDirectory, node, secret, observer).run();
    }

    private Wiring(
            AgentSettings settings,
            @Nullable Path configFile,
            Path binDirectory,
            @Nullable NodeServices node,
            @Nullable NodeSecret secret,
            Consumer<Snapshot> observer) {
        Path data = settings.postgresql().dataDirectory();
        Path beside = InstanceSettings.stateDirectoryOf(data);
        this.settings = settings;
        this.startedWith = settings;
        this.node = node;
        this.shared = new SharedState(settings, observer.andThen(this::observed));
        this.reload = new Reload(settings, configFile, node != null, this::takeOver);
        this.postgres =
                new LinuxPostgresControl(
                        SettingsMapping.postgres(shared.settings, binDirectory),
                        shared.clock,
                        shared.probe,
                        shared::serverChanged,
                        () -> SettingsMapping.scripts(shared.settings.get()),
                        shared::isRestarting,
                        shared::mayWrite);
        WebRequests members =
                new WebRequests(
                        PeerRound.keepingConnections(SettingsMapping.peers(settings)),
                        this::readAuthorization);
        this.features =
                FeatureHost.load(
                        new AgentServices(
                                shared.settings,
                                shared::rest,
                                shared.snapshots,
                                shared.clock,
                                LocalInstance.of(postgres),
                                members,
                                shared.featureHealth,
                                shared.monitoring,
                                shared.regionInquiry,
                                configFile == null ? null : configFile.toAbsolutePath(),
                                secret,
                                node));
        postgres.cloneFrom(this::cloneRepository);
        postgres.onlyCopyWhile(this::hasOnlyCopy);
        this.stopHooks =
                new PlannedStopHooks(features, shared.snapshots, shared.clock, shared.waker::wake);
        this.record =
                new ClusterRecordFile(
                        beside,
                        data,
                        settings.scope(),
                        settings.name(),
                        () -> shared.waker.wakeWithin(RECORD_WAKE_DELAY));
        this.rest =
                AgentApi.server(
                        shared, postgres, features, stopHooks, control, this::readAgain, node);
        this.hotRestart = new HotRestart(shared, data);
        this.release = new ReleaseWatch(Fences.guardDirectory(settings), this::releaseRequest);
    }

    private Optional<CloneRepository> cloneRepository() throws InterruptedException {
        return shared.isReinitializingFromLeader()
                ? Optional.empty()
                : features.await(CloneRepositorySource.class)
                        .map(CloneRepositorySource::cloneRepository);
    }

    private int run() {
        Signals.onRestart(hotRestart::request);
        manager.ready();
        // A node with managed etcd does not know its address yet, and its name is unique.
        String taken = node == null ? StartupCheck.whyAddressTaken(settings) : null;
        if (taken != null) {
            CriticalLog.log(Wiring.class, taken);
            return REFUSED;
        }
        String elsewhere = EtcdV2Check.whyNotHere(settings);
        if (elsewhere != null) {
            LOG.error("{}", elsewhere);
            return BAD_CONFIGURATION;
        }
        // Before this point, nothing has started that needs a clean shutdown.
        Signals.onStop(this::stop);
        if (hotRestart.hasStandIn()) {
            features.construct();
            hotRestart.relieveStandIn(rest);
        } else if (rest.start() instanceof RestServer.ListenResult.Refused(String reason)) {
            LOG.error("{}", reason);
            return REFUSED;
        } else {
            // On two processors, constructing the features earlier delays the first response.
            features.construct();
        }
        String unusable = openServer();
        if (unusable != null) {
            LOG.error("{}", unusable);
            rest.stop();
            return REFUSED;
        }
        features.start();
        features.publish(
                new AgentEvent.AgentStarted(
                        !postgres.observe().isDown()
                                || Guard.standsIn(Fences.guardDirectory(settings))));
        try {
            Signals.onReload(this::reload);
            return runWithServer();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return REFUSED;
        } catch (RuntimeException | Error failure) {
            throw UncaughtFailure.now(failure);
        } finally {
            rest.stop();
            features.close(CloseReason.SERVER_UNCHANGED);
            shared.restarts.close();
            record.close();
            postgres.close();
        }
    }

    /// @return why the server or the state directory cannot be used; null if both can.
    private @Nullable String openServer() {
        Path data = settings.postgresql().dataDirectory();
        Path beside = InstanceSettings.stateDirectoryOf(data);
        try {
            String unclear = postgres.start();
            if (unclear == null) {
                unclear = SingleAgentCheck.whyNot(data, beside);
            }
            if (unclear == null) {
                record.open();
            }
            return unclear;
        } catch (IOException e) {
            return ("cannot use the agent's state directory %s: %s; create that directory for"
                            + " the owner of the data directory (install -d -o postgres)")
                    .formatted(beside, FileFailure.text(e));
        }
    }

    private int runWithServer() throws InterruptedException {
        AgentSettings settled =
                node == null
                        ? settings
                        : node.settle(shared.snapshots, this::readAgain, this::pollWhileJoining);
        if (settled == null) {
            return 0;
        }
        startedWith = settled;
        reload.settled(settled);
        try {
            return runWithStore(settled);
        } catch (UnusableCertificateException e) {
            // Exit code 1 makes systemd retry, because the file may not be deployed yet.
            LOG.error("etcd3: {}", e.getMessage());
            return REFUSED;
        } catch (IllegalArgumentException e) {
            LOG.error("etcd3: {}", e.getMessage());
            return BAD_CONFIGURATION;
        } catch (IOException e) {
            LOG.error("cannot start the agent: {}", FileFailure.text(e));
            return REFUSED;
        }
    }

    /// A node may wait for its peers for any length of time, and a restart would not help it.
    ///
    /// @return whether the agent has been asked to stop.
    private boolean pollWhileJoining() {
        rest.confirmStarting();
        return stopping;
    }

    /// @param settled the settings after all addresses have been determined.
    private int runWithStore(AgentSettings settled) throws IOException, InterruptedException {
        EtcdClientSettings store = SettingsMapping.etcd(settled.etcd3());
        try (EtcdConnection etcd = follow(EtcdConnection.open(store));
                EtcdConnection beside = follow(etcd.openAdditional(store))) {
            var operators =
                    new PatroniControlStore(beside.kv(), settings.namespace(), settings.scope());
            control.connect(operators);
            features.connected(beside);
            featureConnection = beside;
            return runLoop(etcd, beside, SettingsMapping.profile(settled, postgres.identity()));
        }
    }

    /// Makes a connection follow changes of the credentials and of the managed etcd's endpoints.
    private EtcdConnection follow(EtcdConnection etcd) {
        etcd.identify(() -> SettingsMapping.etcd(shared.settings.get().etcd3()));
        if (node != null) {
            etcd.follow(node.storeUrls());
        }
        return etcd;
    }

    private int runLoop(EtcdConnection etcd, EtcdConnection beside, MemberProfile profile)
            throws InterruptedException {
        var peers = new HttpPeerProbe(SettingsMapping.peers(settings));
        var name =
                new NameCheck(
                        profile,
                        peers,
                        () -> !(postgres.observe().directory() instanceof DataDirectory.Empty));
        Fences fences = new Fences(settings, postgres, shared, this::guardFired);
        HaLoop cycles =
                new LoopParts(
                                settings,
                                shared,
                                postgres,
                                record,
                                features::publish,
                                peers,
                                stopHooks)
                        .loop(
                                store(etcd, name),
                                fences.layers(),
                                profile.identity(),
                                this::neighbors);
        loop = cycles;
        if (stopping) {
            cycles.requestShutdown();
        }
        loopConnection = etcd;
        watch(etcd);
        fences.start();
        warmUp(peers, profile);
        features.publish(
                new AgentEvent.LoopStarted(
                        etcd::unreachable, beside::withoutRemoved, etcd::raftTerm));
        try {
            Action.Exit exit = new LoopThread(cycles, shared.waker, () -> endBy(name)).run();
            if (exit.code() == HotRestart.EXIT_CODE) {
                LOG.info("{}", exit.reason());
            } else if (exit.code() != 0) {
                CriticalLog.log(Wiring.class, exit.reason());
            }
            // PostgreSQL keeps running for the next agent, and in a paused cluster.
            if (exit.code() != HotRestart.EXIT_CODE && !shared.isPaused()) {
                features.close(CloseReason.SERVER_STOPPED);
                postgres.archiveBeforeExit();
            } else {
                features.close(CloseReason.SERVER_UNCHANGED);
            }
            return exit.code();
        } catch (RuntimeException | Error failure) {
            // Halt before the fencing layers are closed, which is safe only after a clean shutdown.
            throw UncaughtFailure.now(failure);
        } finally {
            rest.stop();
            release.close();
            fences.close();
        }
    }

    /// Requests this member's own status once. The first request loads classes on both sides, and
    /// during a leader election the members wait only a fraction of a second for each other.
    private void warmUp(HttpPeerProbe peers, MemberProfile profile) {
        List<Member> self = List.of(Member.at(settings.name(), profile.apiUrl()));
        Thread.ofPlatform()
                .daemon()
                .name("warm-up")
                .start(() -> peers.query(self, WARM_UP_TIMEOUT));
    }

    private ClusterStore store(EtcdConnection etcd, NameCheck name) {
        boolean hasBeenMember =
                record.earlier() != null
                        && !(postgres.observe().directory() instanceof DataDirectory.Empty);
        var departure = DepartureCheck.of(settings, node, hasBeenMember, etcd.kv(), this::stop);
        return new PatroniClusterStore(
                etcd.kv(), shared.clock, settings.namespace(), settings.scope(), settings.name()) {
            @Override
            protected boolean isWitness() {
                return settings.tamada().witness();
            }

            @Override
            public ReadResult read(Duration timeout) {
                Monotonic sent = shared.clock.now();
                ReadResult read = super.read(timeout);
                if (read instanceof ReadResult.View) {
                    features.publish(new AgentEvent.StoreRead(sent.until(shared.clock.now())));
                }
                return name.checked(departure.checked(read));
            }
        };
    }

    /// Watches the cluster's keys, so that changes by other members wake the HA loop.
    private void watch(EtcdConnection etcd) {
        ClusterKeys keys = new ClusterKeys(settings.namespace(), settings.scope());
        watch =
                etcd.watch(
                        keys.prefix(),
                        (key, before, after) -> {
                            features.keyChanged(key);
                            if (keys.beginsRace(key, after) && postgres.observe().isStandby()) {
                                shared.probe.demand();
                            }
                            if (keys.wakes(settings.name(), key, before, after)) {
                                shared.waker.wakeWithin(keys.wakeDelay(key, after));
                            }
                        },
                        () -> {
                            shared.waker.wake();
                            // A restarted watch may have missed changes.
                            features.keyChanged(null);
                        });
    }

    private ReleaseRequest releaseRequest(LeaderKey key) {
        return new ReleaseRequest(
                SettingsMapping.etcd(shared.settings.get().etcd3()),
                node == null ? List.of() : node.storeUrls().get(),
                settings.namespace(),
                settings.scope(),
                key);
    }

    private Action.@Nullable Exit endBy(NameCheck name) {
        String taken = name.taken();
        if (taken != null) {
            return new Action.Exit(REFUSED, taken);
        }
        return stopping ? null : hotRestart.afterCycle();
    }

    // --- Callbacks that can run at any time ---

    /// Called after every HA loop cycle.
    private void observed(Snapshot snapshot) {
        shared.wakeFencingThread();
        notifyServer(snapshot);
        features.publish(snapshot);
        release.observed(snapshot, postgres.processes().postmaster());
        if (loopConnection != null && featureConnection != null) {
            String host = hostToAvoid(snapshot);
            loopConnection.avoid(host);
            featureConnection.avoid(host);
        }
        // The HA loop reads the DCS once per cycle in any case.
        if (watch != null) {
            Duration idle = snapshot.timing().loopWait().minusSeconds(1);
            watch.askAfter(idle.compareTo(MIN_WATCH_IDLE_TIME) < 0 ? MIN_WATCH_IDLE_TIME : idle);
        }
    }

    /// A fast failover cannot wait for an etcd member that has failed together with the primary.
    private @Nullable String hostToAvoid(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        Upstream server =
                view == null || !snapshot.config().fastFailover()
                        ? null
                        : TakeoverCheck.remotePrimary(view, settings.name());
        return server == null ? null : server.host();
    }

    private void guardFired(Guard.FencingEvent fencing) {
        features.publish(new AgentEvent.GuardFenced(fencing.at(), fencing.lateness()));
    }

    private void notifyServer(Snapshot snapshot) {
        if (snapshot.wantsFreshStatus()) {
            shared.probe.demand();
        }
        postgres.walRecipients(
                ShutdownRecipients.after(postgres.walRecipients(), snapshot, settings.name()));
        Member self = snapshot.self();
        postgres.leadsStandbyCluster(self != null && self.role() == MemberRole.STANDBY_LEADER);
        if (snapshot.decision().rule() == RuleId.LEADER_HANDS_OVER
                || snapshot.decision().rule() == RuleId.SYNC_SERVER_DIED) {
            postgres.steppedDown();
        }
    }

    /// Handles SIGTERM. No further component starts, and the HA loop shuts down cleanly.
    private void stop() {
        LOG.info("shutdown requested");
        stopping = true;
        HaLoop running = loop;
        if (running != null) {
            running.requestShutdown();
        }
        shared.waker.wake();
    }

    /// Handles SIGHUP.
    private void reload() {
        manager.reloading();
        readAgain();
        manager.ready();
    }

    /// The server is reloaded even if the agent's settings are unchanged or invalid, because its
    /// configuration includes other files.
    private void readAgain() {
        reload.run();
        postgres.reload();
    }

    private void takeOver(AgentSettings read) {
        shared.reloaded(read.reloadedInto(startedWith));
    }

    /// The password is sent with a read only if the other members are going to require it.
    private @Nullable String readAuthorization() {
        RestServerSettings.BasicAuth login = shared.rest().login();
        return login != null && AgentApi.access(shared, features).requiresLoginForReads()
                ? "Basic " + login.encoded()
                : null;
    }

    private boolean hasOnlyCopy() {
        var latest = shared.snapshots.latest();
        return latest != null
                && latest.view() != null
                && !latest.config().standbyCluster()
                && neighbors() == Neighbors.NONE;
    }

    private Neighbors neighbors() {
        return node == null ? Neighbors.SOME : node.membership().neighborsOf(node.id());
    }
}
