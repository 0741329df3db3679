package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.decision.Memory;
import io.tamada.core.decision.Observation;
import io.tamada.core.decision.PeerQuestions;
import io.tamada.core.decision.RunMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.port.ClusterStore.ReadOutcome;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the facts of a turn: what the store says, what the server says, and what the other members
/// say where the decision needs them.
final class FactReader {

    /// What a peer gets to answer in a race, as in Patroni.
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /// A primary that has lost its lease takes it back or goes down; it cannot wait that long for
    /// a peer that is gone.
    private static final Duration PRIMARY_PEER_TIMEOUT = Duration.ofMillis(250);

    /// A leader whose server has died starts it again, unless a successor answers sooner.
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(500);

    private final HaLoop.Ports ports;
    private final Supplier<RunMode> runMode;
    private final WriteDeadline deadline;
    private final PlanRunner runner;
    private final Fence fence;
    private final Failsafe failsafe;
    private final RecordKeeper records;
    private final ConfigInForce config;
    private final LastLeaderKeys lostKeys;
    private final Rivals rivals;
    private @Nullable ClusterView lastView;
    private @Nullable Monotonic lastViewAt;

    FactReader(
            HaLoop.Ports ports,
            Supplier<RunMode> runMode,
            WriteDeadline deadline,
            PlanRunner runner,
            Fence fence,
            Failsafe failsafe,
            RecordKeeper records,
            ConfigInForce config) {
        this.ports = ports;
        this.runMode = runMode;
        this.deadline = deadline;
        this.runner = runner;
        this.fence = fence;
        this.failsafe = failsafe;
        this.records = records;
        this.config = config;
        this.lostKeys = new LastLeaderKeys(records.record());
        this.rivals = new Rivals(records);
    }

    /// What the store has said last; null when it never has.
    @Nullable ClusterView lastView() {
        return lastView;
    }

    /// When that was asked for.
    @Nullable Monotonic lastViewAt() {
        return lastViewAt;
    }

    long leaderChanges() {
        return rivals.leaderChanges();
    }

    /// @param memory as it was after the last turn.
    Observation read(MemberProfile self, Memory memory, Monotonic askedAt) {
        return read(self, memory, askedAt, true);
    }

    private Observation read(
            MemberProfile self, Memory memory, Monotonic askedAt, boolean isFirst) {
        LocalPostgres before = ports.postgres().observe();
        ports.knowledge().board().observed(before.mayBePrimary());
        ReadOutcome read = ports.store().read(runner.timeout(config.timing(self, lastView)));
        ClusterView view = null;
        String storeFailure = null;
        boolean holdsInitialization = false;
        switch (read) {
            case ReadOutcome.View(ClusterView fresh, _, boolean claim) -> {
                holdsInitialization = claim;
                view = trusted(fresh, self);
                lastView = view;
                lastViewAt = askedAt;
            }
            case ReadOutcome.Unreachable(String reason) -> {
                storeFailure = reason;
                config.storeIsAway(self);
            }
        }
        LocalPostgres postgres = ports.postgres().observe();
        tellConsent(read, postgres);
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
        Monotonic peersAskedAt = ports.time().now();
        List<PeerReport> peers =
                PeerQuestions.areNeeded(
                                view,
                                dueIn(view),
                                pauseEndsIn(),
                                postgres,
                                self.name(),
                                records.doubt())
                        ? ports.peers().ask(rivals.members(), peerTimeout(postgres, lease))
                        : List.of();
        records.heard(peers);
        // A peer that is silent holds the answers up, and a leader whose time ends meanwhile may
        // have written after the others told how far they were: a race goes by when they were
        // asked.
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
                        runner.provenSentAt(),
                        records.doubt()),
                runner.writes(),
                dueIn(view),
                pauseEndsIn(),
                ports.orders().latest(),
                peers,
                memory,
                ports.poolers().observe());
    }

    /// Whether the data of a stopped server may be newer than the reading of the store. A standby
    /// that has followed onto a new timeline while this process stood still would look diverged,
    /// and pg_rewind would leave a checkpoint of its own in the middle of the leader's line.
    private static boolean hasNewerStoppedData(LocalPostgres before, LocalPostgres after) {
        return after.isDown() && !(before.isDown() && before.directory().equals(after.directory()));
    }

    /// What the store has said, less what is not to be believed, and with what it has lost.
    private ClusterView trusted(ClusterView fresh, MemberProfile self) {
        Monotonic now = ports.time().now();
        ClusterView believed =
                records.trusted(fresh, deadline.covers(now), config.timing(self, lastView), now);
        ClusterConfig wanted = config.read(fresh.config(), believed, self);
        ClusterView view =
                lostKeys.withSlots(
                        lostKeys.complete(
                                believed, wanted.synchronous().isOn(), records.doubt().since()),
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

    /// Whether this member may lead is told to those who ask for its consent before anything else
    /// is looked at.
    private void tellConsent(ReadOutcome read, LocalPostgres postgres) {
        boolean mayBePrimary = postgres.mayBePrimary();
        ports.knowledge().board().observed(mayBePrimary);
        if (!mayBePrimary && read instanceof ReadOutcome.View(_, boolean holds, _) && !holds) {
            ports.knowledge().board().unclaim();
        }
    }

    private static Duration peerTimeout(LocalPostgres postgres, LeaderLease lease) {
        if (lease instanceof LeaderLease.Held && postgres.isDown()) {
            return SUCCESSOR_TIMEOUT;
        }
        return postgres.isPrimary() ? PRIMARY_PEER_TIMEOUT : PEER_TIMEOUT;
    }
}
