package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.decision.LoopMemory;
import io.tamada.core.decision.Observation;
import io.tamada.core.decision.PeerPolling;
import io.tamada.core.decision.RunMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gathers the facts for one HA loop cycle from the DCS, from the local server and, if the decision
/// needs them, from the other members.
final class FactReader {

    /// The timeout of a status query during a leader race, which is the same as in Patroni.
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /// The timeout of a status query by a primary. A primary that has lost its lease must acquire
    /// it again or stop, so it cannot wait long for an unreachable member.
    private static final Duration PRIMARY_PEER_TIMEOUT = Duration.ofMillis(250);

    /// The timeout of a status query by a leader whose server has crashed. The leader restarts its
    /// server unless a successor responds within this time.
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(500);

    private final HaLoop.LoopPorts ports;
    private final Supplier<RunMode> runMode;
    private final WriteDeadline deadline;
    private final PlanRunner runner;
    private final FencingCoordinator fence;
    private final FailsafeCoordinator failsafe;
    private final PinCoordinator pins;
    private final ClusterRecorder records;
    private final EffectiveConfig config;
    private final LastLeaderKeys lostKeys;
    private final RaceCandidates rivals;
    private final TakeoverCoordinator takeover;
    private @Nullable ClusterView lastView;
    private @Nullable Monotonic lastViewAt;

    FactReader(
            HaLoop.LoopPorts ports,
            Supplier<RunMode> runMode,
            WriteDeadline deadline,
            PlanRunner runner,
            FencingCoordinator fence,
            FailsafeCoordinator failsafe,
            PinCoordinator pins,
            ClusterRecorder records,
            EffectiveConfig config) {
        this.ports = ports;
        this.runMode = runMode;
        this.deadline = deadline;
        this.runner = runner;
        this.fence = fence;
        this.failsafe = failsafe;
        this.pins = pins;
        this.records = records;
        this.config = config;
        this.lostKeys = new LastLeaderKeys(records.record());
        this.rivals = new RaceCandidates(records);
        this.takeover = new TakeoverCoordinator(ports.link());
    }

    /// Returns the last state that was read from the DCS, or null if no read has succeeded yet.
    @Nullable ClusterView lastView() {
        return lastView;
    }

    /// Returns when the read that produced [#lastView()] was started.
    @Nullable Monotonic lastViewAt() {
        return lastViewAt;
    }

    long leaderChanges() {
        return rivals.leaderChanges();
    }

    /// Returns the observation for this cycle.
    ///
    /// @param memory the memory as the previous cycle left it.
    Observation read(MemberProfile self, LoopMemory memory, Monotonic askedAt) {
        return read(self, memory, askedAt, true);
    }

    private Observation read(
            MemberProfile self, LoopMemory memory, Monotonic askedAt, boolean isFirst) {
        LocalPostgres before = ports.postgres().observe();
        ports.knowledge().failsafeState().observed(refusesFailsafe(before));
        pins.resume(before, config.timing(self, lastView));
        Duration timeout = runner.timeout(config.timing(self, lastView));
        ReadResult read =
                ports.store().read(takeover.beforeRead(lastView, before, timeout, askedAt));
        ClusterView view = null;
        String storeFailure = null;
        boolean holdsInitialization = false;
        switch (read) {
            case ReadResult.View(ClusterView fresh, _, boolean claim) -> {
                holdsInitialization = claim;
                view = trusted(fresh, self);
                lastView = view;
                lastViewAt = askedAt;
                ports.region().etcdWasRead(askedAt, config.timing(self, view));
            }
            case ReadResult.Unreachable(String reason) -> {
                storeFailure = reason;
                config.dcsUnavailable(self);
            }
        }
        LocalPostgres postgres = ports.postgres().observe();
        updateFailsafeState(read, postgres);
        takeover.afterRead(view != null, lastView, postgres, ports.time().now());
        LeaderLease lease = runner.lease(read, self.name());
        if (isFirst
                && lease instanceof LeaderLease.HeldByOther
                && hasNewerStoppedData(before, postgres)) {
            return read(self, memory, ports.time().now(), false);
        }
        fence.observed(postgres, config.current().pause());
        records.observed(
                view,
                lastView,
                self,
                config.current(),
                config.timing(self, lastView),
                ports.time().now());
        pins.observed(self.name(), view, config.current(), postgres, config.timing(self, lastView));
        Monotonic peersAskedAt = ports.time().now();
        boolean awaitsTakeover =
                PeerPolling.awaitsTakeover(
                        config.current(), view, postgres, self.name(), records.suspicion());
        Duration dueIn = dueIn(view);
        Duration pauseEndsIn = pauseEndsIn();
        List<PeerReport> peers =
                PeerPolling.isProofNeeded(config.current(), view, postgres, self.name(), memory)
                                || (!awaitsTakeover
                                        && PeerPolling.areNeeded(
                                                view,
                                                dueIn,
                                                pauseEndsIn,
                                                postgres,
                                                self.name(),
                                                records.suspicion()))
                        ? ports.peers().query(rivals.members(), peerTimeout(postgres, lease))
                        : List.of();
        records.heard(peers);
        // An unreachable member delays all responses. A leader whose lease expires during that
        // delay may have written WAL after the others reported their positions. A leader race
        // therefore uses the time at which the queries were sent.
        Monotonic now = postgres.mayBePrimary() ? ports.time().now() : peersAskedAt;
        return new Observation(
                now,
                self,
                runMode.get(),
                view,
                storeFailure,
                holdsInitialization,
                config.current(),
                config.timing(self, lastView),
                lease,
                postgres,
                ports.fencing().observe(),
                failsafe.knowledge(
                        now,
                        records.barredUntil(),
                        records.record(),
                        failsafe.voters(config.current(), lastView, self.name()),
                        runner.confirmedSentAt(),
                        records.suspicion()),
                runner.writes(),
                // A request must not become due after the decision not to query its candidates.
                peers.isEmpty() ? dueIn : dueIn(view),
                peers.isEmpty() ? pauseEndsIn : pauseEndsIn(),
                ports.serverRequests().latest(),
                peers,
                memory,
                ports.poolers().observe(),
                takeover.facts(lastView, config.current(), self.name(), now),
                ports.region().facts());
    }

    /// Returns whether the data of a stopped server may be newer than the state that was read from
    /// the DCS. A standby that switched to a new timeline while this process was frozen would
    /// appear to have diverged. pg_rewind would then write a local checkpoint into the middle of
    /// the leader's timeline history.
    private static boolean hasNewerStoppedData(LocalPostgres before, LocalPostgres after) {
        return after.isDown() && !(before.isDown() && before.directory().equals(after.directory()));
    }

    /// Returns the state of the DCS without the keys that are stale, and with the remembered values
    /// of keys that it has lost.
    private ClusterView trusted(ClusterView fresh, MemberProfile self) {
        Monotonic now = ports.time().now();
        ClusterView believed =
                records.trusted(fresh, deadline.covers(now), config.timing(self, lastView), now);
        ClusterConfig wanted = config.read(fresh.config(), believed, self);
        ClusterView view =
                lostKeys.withSlots(
                        lostKeys.complete(
                                believed,
                                SyncRace.isWanted(wanted, believed),
                                records.suspicion().since()),
                        wanted.slots());
        rivals.seen(view, self.name(), config.timing(self, view).ttl(), now);
        failsafe.seen(view);
        return view;
    }

    private @Nullable Duration dueIn(@Nullable ClusterView view) {
        FailoverRequest request = view == null ? null : view.failover();
        return request == null ? null : until(request.scheduledEpochMillis());
    }

    private @Nullable Duration pauseEndsIn() {
        return until(config.current().pauseNote().untilEpochMillis());
    }

    private @Nullable Duration until(@Nullable Long epochMillis) {
        return epochMillis == null ? null : ports.time().untilWall(epochMillis);
    }

    /// Publishes whether this member may be the leader, which decides how it responds to failsafe
    /// requests. This happens before the rest of the observation is evaluated.
    private void updateFailsafeState(ReadResult read, LocalPostgres postgres) {
        boolean mayBePrimary = postgres.mayBePrimary();
        ports.knowledge().failsafeState().observed(refusesFailsafe(postgres));
        if (!mayBePrimary && read instanceof ReadResult.View(_, boolean holds, _) && !holds) {
            ports.knowledge().failsafeState().unclaim();
        }
    }

    /// A member that has pledged must not extend the deadline of a leader that may have been
    /// deposed.
    private boolean refusesFailsafe(LocalPostgres postgres) {
        return postgres.mayBePrimary() || ports.link().detachment().active();
    }

    private static Duration peerTimeout(LocalPostgres postgres, LeaderLease lease) {
        if (lease instanceof LeaderLease.Held && postgres.isDown()) {
            return SUCCESSOR_TIMEOUT;
        }
        return postgres.isPrimary() ? PRIMARY_PEER_TIMEOUT : PEER_TIMEOUT;
    }
}
