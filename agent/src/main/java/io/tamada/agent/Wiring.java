package io.tamada.agent;

import io.tamada.agent.feature.AgentServices;
import io.tamada.agent.feature.FeatureHost;
import io.tamada.agent.feature.PlannedStopHooks;
import io.tamada.agent.guard.Guard;
import io.tamada.agent.release.ReleaseOrder;
import io.tamada.agent.release.ReleaseWatch;
import io.tamada.agent.run.LateControlStore;
import io.tamada.agent.run.LoopThread;
import io.tamada.agent.run.NameCheck;
import io.tamada.agent.run.OlderStore;
import io.tamada.agent.run.Reload;
import io.tamada.agent.run.SoleAgent;
import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.HaLoop;
import io.tamada.core.loop.ShutdownRecipients;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.member.MemberRole;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.EtcdSettings;
import io.tamada.dcs.PatroniClusterStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.UnusableCertificateException;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.grpc.EtcdWatch;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.LocalInstance;
import io.tamada.node.DepartureCheck;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebQuestions;
import io.tamada.platform.log.Critical;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.runtime.Signals;
import io.tamada.platform.runtime.Systemd;
import io.tamada.platform.runtime.UncaughtFailure;
import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.files.ClusterRecordFile;
import io.tamada.postgres.settings.PostgresSettings;
import io.tamada.rest.RestServer;
import io.tamada.rest.peer.HttpPeerProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts the agent together and runs it until it is told to stop. The methods stand in the order in
/// which things begin:
///
/// 1. the REST API, so that monitoring gets an answer at once;
/// 2. the server, and what is kept beside its data;
/// 3. a whole node's place in its cluster;
/// 4. the connection to etcd;
/// 5. the fences and the loop.
///
/// They end in the other order: the loop stops PostgreSQL and gives the leader key away first.
public final class Wiring {

    private static final Logger LOG = LoggerFactory.getLogger(Wiring.class);

    private static final int REFUSED = 1;
    private static final int BAD_CONFIGURATION = 2;

    /// The record is written twice in a change of leader, and nothing in that waits for it.
    private static final Duration RECORD_NEWS = Duration.ofMillis(200);

    private final AgentSettings settings;
    private final @Nullable NodeServices node;
    private final Systemd manager = new Systemd(System.getenv());
    private final Shared shared;
    private final Reload reload;
    private final LinuxPostgresControl postgres;
    private final ClusterRecordFile record;
    private final FeatureHost features;
    private final LateControlStore control = new LateControlStore();
    private final PlannedStopHooks stopHooks;
    private final RestServer rest;
    private final Succession succession;
    private final ReleaseWatch release;
    private volatile AgentSettings startedWith;
    private volatile boolean stopping;
    private @Nullable EtcdWatch watch;
    private volatile @Nullable HaLoop loop;

    /// @param configFile where SIGHUP reads the settings again; null when they came from the
    ///     environment alone.
    /// @param node null for an agent that is not a whole node.
    /// @return the exit code of the process.
    public static int run(
            AgentSettings settings, @Nullable Path configFile, @Nullable NodeServices node) {
        return run(settings, configFile, node, _ -> {});
    }

    /// @param observer receives the result of every cycle of the HA loop, and must not block.
    public static int run(
            AgentSettings settings,
            @Nullable Path configFile,
            @Nullable NodeServices node,
            Consumer<Snapshot> observer) {
        Path programs = StartCheck.programs(settings);
        return programs == null
                ? BAD_CONFIGURATION
                : new Wiring(settings, configFile, programs, node, observer).run();
    }

    private Wiring(
            AgentSettings settings,
            @Nullable Path configFile,
            Path programs,
            @Nullable NodeServices node,
            Consumer<Snapshot> observer) {
        Path data = settings.postgresql().dataDirectory();
        Path beside = PostgresSettings.beside(data);
        this.settings = settings;
        this.startedWith = settings;
        this.node = node;
        this.shared = new Shared(settings, observer.andThen(this::observed));
        this.reload = new Reload(settings, configFile, this::takeOver);
        this.postgres =
                new LinuxPostgresControl(
                        SettingsMapping.postgres(shared.settings, programs),
                        shared.clock,
                        shared.probe,
                        shared::serverChanged,
                        () -> SettingsMapping.scripts(shared.settings.get()),
                        shared::isRestarting,
                        shared::mayWrite);
        WebQuestions members = new WebQuestions(SettingsMapping.peers(settings));
        this.features =
                FeatureHost.load(
                        new AgentServices(
                                shared.settings,
                                shared::rest,
                                shared.snapshots,
                                shared.clock,
                                LocalInstance.of(postgres),
                                members,
                                shared.featureHealth));
        this.stopHooks =
                new PlannedStopHooks(features, shared.snapshots, shared.clock, shared.waker::wake);
        this.record =
                new ClusterRecordFile(
                        beside,
                        data,
                        settings.scope(),
                        settings.name(),
                        () -> shared.waker.wakeWithin(RECORD_NEWS));
        this.rest =
                AgentApi.server(
                        shared, postgres, features, stopHooks, control, this::readAgain, node);
        this.succession = new Succession(shared, data);
        this.release = new ReleaseWatch(Fences.guardDirectory(settings), this::releaseOrder);
    }

    private int run() {
        Signals.onReload(this::reload);
        Signals.onRestart(succession::ask);
        manager.ready();
        // A whole node does not know yet where it will be, and its name is its own.
        String taken = node == null ? StartCheck.whyAddressTaken(settings) : null;
        if (taken != null) {
            Critical.say(Wiring.class, taken);
            return REFUSED;
        }
        String elsewhere = OlderStore.whyNotHere(settings);
        if (elsewhere != null) {
            LOG.error("{}", elsewhere);
            return BAD_CONFIGURATION;
        }
        // Until here there is nothing to end in order.
        Signals.onStop(this::stop);
        if (succession.hasStandIn()) {
            succession.relieveStandIn(rest);
        } else if (rest.start() instanceof RestServer.Started.Refused(String reason)) {
            LOG.error("{}", reason);
            return REFUSED;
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

    /// @return why the server, or the directory beside its data, cannot be used; null when both
    /// can.
    private @Nullable String openServer() {
        Path data = settings.postgresql().dataDirectory();
        Path beside = PostgresSettings.beside(data);
        try {
            String unclear = postgres.start();
            if (unclear == null) {
                unclear = SoleAgent.whyNot(data, beside);
            }
            if (unclear == null) {
                record.open();
            }
            return unclear;
        } catch (IOException e) {
            return "cannot keep records of this instance in %s: %s; make that directory for the owner of the data (install -d -o postgres)"
                    .formatted(beside, FileFailure.text(e));
        }
    }

    private int runWithServer() throws InterruptedException {
        AgentSettings settled =
                node == null
                        ? settings
                        : node.settle(shared.snapshots, this::readAgain, () -> stopping);
        if (settled == null) {
            return 0;
        }
        startedWith = settled;
        reload.settled(settled);
        try {
            return runWithStore(settled);
        } catch (UnusableCertificateException e) {
            // Code 1, so that systemd tries again: the file may be on its way.
            LOG.error("etcd3: {}", e.getMessage());
            return REFUSED;
        } catch (IllegalArgumentException e) {
            LOG.error("etcd3: {}", e.getMessage());
            return BAD_CONFIGURATION;
        } catch (IOException e) {
            LOG.error("cannot begin: {}", FileFailure.text(e));
            return REFUSED;
        }
    }

    /// @param settled the settings, now that it is known where everything is.
    private int runWithStore(AgentSettings settled) throws IOException, InterruptedException {
        EtcdSettings store = SettingsMapping.etcd(settled.etcd3());
        try (EtcdConnection etcd = follow(EtcdConnection.open(store));
                EtcdConnection beside = follow(etcd.openBeside(store))) {
            var operators =
                    new PatroniControlStore(beside.kv(), settings.namespace(), settings.scope());
            control.connect(operators);
            features.connected(beside);
            return runLoop(etcd, SettingsMapping.profile(settled, postgres.identity()));
        }
    }

    /// Lets a connection hear of a new user or password, and of where a whole node's etcd is.
    private EtcdConnection follow(EtcdConnection etcd) {
        etcd.identify(() -> SettingsMapping.etcd(shared.settings.get().etcd3()));
        if (node != null) {
            etcd.follow(node.storeUrls());
        }
        return etcd;
    }

    private int runLoop(EtcdConnection etcd, MemberProfile profile) throws InterruptedException {
        var peers = new HttpPeerProbe(SettingsMapping.peers(settings));
        var name =
                new NameCheck(
                        profile,
                        peers,
                        () -> !(postgres.observe().directory() instanceof DataDirectory.Empty));
        Fences fences = new Fences(settings, postgres, shared, this::guardStruck);
        HaLoop turns =
                new LoopParts(
                                settings,
                                shared,
                                postgres,
                                record,
                                features::publish,
                                peers,
                                stopHooks)
                        .loop(store(etcd, name), fences.ladder(), profile.identity());
        loop = turns;
        if (stopping) {
            turns.requestShutdown();
        }
        watch(etcd);
        fences.start();
        features.publish(new AgentEvent.LoopStarted(etcd::unreachable, etcd::raftTerm));
        try {
            Action.Exit exit = new LoopThread(turns, shared.waker, () -> endBy(name)).run();
            if (exit.code() == Succession.EXIT_CODE) {
                LOG.info("{}", exit.reason());
            } else if (exit.code() != 0) {
                Critical.say(Wiring.class, exit.reason());
            }
            // PostgreSQL keeps running for the next agent, and in a paused cluster.
            if (exit.code() != Succession.EXIT_CODE && !shared.isPaused()) {
                features.close(CloseReason.SERVER_STOPPED);
                postgres.archiveBeforeExit();
            } else {
                features.close(CloseReason.SERVER_UNCHANGED);
            }
            return exit.code();
        } catch (RuntimeException | Error failure) {
            // Before the fences are taken down, which would be in order at an orderly end only.
            throw UncaughtFailure.now(failure);
        } finally {
            rest.stop();
            release.close();
            fences.close();
        }
    }

    private ClusterStore store(EtcdConnection etcd, NameCheck name) {
        boolean hasBeenMember =
                record.earlier() != null
                        && !(postgres.observe().directory() instanceof DataDirectory.Empty);
        var departure = DepartureCheck.of(settings, node, hasBeenMember, etcd.kv(), this::stop);
        return new PatroniClusterStore(
                etcd.kv(), shared.clock, settings.namespace(), settings.scope(), settings.name()) {
            @Override
            public ReadOutcome read(Duration timeout) {
                Monotonic sent = shared.clock.now();
                ReadOutcome read = super.read(timeout);
                if (read instanceof ReadOutcome.View) {
                    features.publish(new AgentEvent.StoreRead(sent.until(shared.clock.now())));
                }
                return name.checked(departure.checked(read));
            }
        };
    }

    /// Lets changes of other members wake the loop.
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
                                shared.waker.wakeWithin(keys.patience(key, after));
                            }
                        },
                        () -> {
                            shared.waker.wake();
                            // A watch that begins anew may have missed some.
                            features.keyChanged(null);
                        });
    }

    private ReleaseOrder releaseOrder(LeaderKey key) {
        return new ReleaseOrder(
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
        return stopping ? null : succession.afterTurn();
    }

    // --- what comes at any time ---

    /// After every turn of the loop.
    private void observed(Snapshot snapshot) {
        shared.wakeDeadman();
        tellServer(snapshot);
        features.publish(snapshot);
        release.observed(snapshot, postgres.processes().postmaster());
        // The loop reads once a turn in any case.
        if (watch != null) {
            watch.askAfter(snapshot.timing().loopWait().minusSeconds(1));
        }
    }

    private void guardStruck(Guard.Strike strike) {
        features.publish(new AgentEvent.GuardFenced(strike.at(), strike.lateness()));
    }

    private void tellServer(Snapshot snapshot) {
        if (snapshot.wantsFreshStatus()) {
            shared.probe.demand();
        }
        postgres.walRecipients(
                ShutdownRecipients.after(postgres.walRecipients(), snapshot, settings.name()));
        Member self = snapshot.self();
        postgres.leadsStandbyCluster(self != null && self.role() == MemberRole.STANDBY_LEADER);
        if (snapshot.decision().rule() == RuleId.LEADER_HANDS_OVER
                || snapshot.decision().rule() == RuleId.SYNC_SERVER_DIED) {
            postgres.handedOver();
        }
    }

    /// SIGTERM: what has not begun yet does not begin, and the loop ends in order.
    private void stop() {
        LOG.info("asked to stop");
        stopping = true;
        HaLoop running = loop;
        if (running != null) {
            running.requestShutdown();
        }
        shared.waker.wake();
    }

    /// SIGHUP.
    private void reload() {
        manager.reloading();
        readAgain();
        manager.ready();
    }

    /// The server's turn comes whatever the agent's settings say: its files include others.
    private void readAgain() {
        reload.run();
        postgres.reload();
    }

    private void takeOver(AgentSettings read) {
        shared.reloaded(read.reloadedInto(startedWith));
    }
}
