package io.tamada.chaos.simulation;

import io.tamada.core.port.PrimaryLink;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.Txn;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The heartbeats and the pledge of one run of an agent. In stormy weather, the heartbeats of all
/// standbys are also lost for no reason from time to time, because a suspicion must always be safe.
final class SimPrimaryLink implements PrimaryLink {

    private static final long MILLI = 1_000_000;

    /// The model polls half as often as heartbeats are sent, which detects a failure at the same
    /// time after the last response, and halves the events.
    private static final long POLL_INTERVAL = 177 * MILLI;

    private static final long OUTAGE_INTERVAL = 17_000 * MILLI;
    private static final long OUTAGE_LENGTH = 1_500 * MILLI;

    private final SimWorld world;
    private final Node node;
    private final SimAgent agent;
    private final SimInstance instance;
    private final SplittableRandom random;

    private @Nullable Upstream primary;
    private @Nullable Upstream formerUpstream;
    private @Nullable HeartbeatState heartbeat;
    private @Nullable HeartbeatState reported;
    private long watches;
    private Detachment detachment;
    private long generation;

    SimPrimaryLink(SimWorld world, Node node, SimAgent agent) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.instance = node.instance();
        // A generator of its own leaves the runs without fast failover as they are.
        this.random = new SplittableRandom(world.nowNanos() + node.index());
        if (world.mutation() == Mutation.PLEDGE_FORGOTTEN) {
            instance.receiver().setDetached(false);
        }
        this.detachment =
                instance.receiver().isDetached() ? Detachment.UNCONFIRMED : Detachment.NONE;
    }

    @Override
    public @Nullable HeartbeatState watch(@Nullable Upstream wanted) {
        if (detachment.position() != null
                && wanted != null
                && world.weather().isStormy()
                && random.nextInt(3) == 0) {
            // The agent stalls between reading the pledges and acting on them.
            HeartbeatState before = heartbeat;
            node.machine().after(random.nextLong(300 * MILLI), this::disturb);
            agent.process().pass(random.nextLong(3_000 * MILLI));
            return before;
        }
        if (!Objects.equals(wanted, primary)) {
            primary = wanted;
            heartbeat = null;
            watches++;
            SimInstance server = wanted == null ? null : world.instanceAt(wanted);
            if (server != null) {
                beat(watches, server);
            }
        }
        return heartbeat;
    }

    private void beat(long watch, SimInstance server) {
        if (watch != watches || agent.process().isDead()) {
            return;
        }
        Monotonic now = node.clock().now();
        long untilOutage = OUTAGE_INTERVAL - world.nowNanos() % OUTAGE_INTERVAL;
        if (world.weather().isStormy()
                && untilOutage < 4 * POLL_INTERVAL
                && instance.receiver().isConnected()
                && random.nextInt(10) == 0) {
            // The standbys would otherwise almost always pledge the same position.
            instance.receiver().disconnect("the connection was reset");
        }
        if (!agent.process().isStopped() && answers(server)) {
            heartbeat = HeartbeatState.answered(heartbeat, now, now);
            server.synchronous().noteHeartbeat();
        } else if (heartbeat != null
                && !heartbeat.equals(reported)
                && now.isAtOrAfter(heartbeat.overdueAt())) {
            reported = heartbeat;
            agent.wake();
        }
        node.machine().after(POLL_INTERVAL, () -> beat(watch, server));
    }

    private boolean answers(SimInstance server) {
        return !(world.weather().isStormy() && world.nowNanos() % OUTAGE_INTERVAL < OUTAGE_LENGTH)
                && world.network().isOpenBothWays(node.index(), server.node)
                && server.machine().isUp()
                && !server.machine().isFrozen()
                && !server.isStopped()
                && server.isAnswering();
    }

    @Override
    public void detach() {
        agent.step();
        if (!detachment.active()) {
            detachment = Detachment.UNCONFIRMED;
        }
        if (world.mutation() == Mutation.PLEDGED_BEFORE_THE_RECEIVER_IS_GONE) {
            confirm();
        }
        long begun = generation;
        node.machine()
                .after(
                        random.nextLong(60 * MILLI),
                        () -> {
                            if (begun == generation
                                    && !agent.process().isDead()
                                    && !agent.process().isStopped()
                                    && instance.server() == SimInstance.Server.STANDBY
                                    && !instance.isStopped()
                                    && instance.disk() == SimDisk.FINE) {
                                formerUpstream = primary;
                                instance.receiver().setDetached(true);
                                instance.follow(null);
                                confirm();
                            }
                        });
    }

    private void confirm() {
        if (detachment.position() == null) {
            detachment = new Detachment(true, new Lsn(instance.flushedLsn()));
            world.trace().line(node.name(), "detached", detachment.toString());
            agent.wake();
            if (world.weather().isStormy()) {
                node.machine().after(random.nextLong(500 * MILLI), this::disturb);
            }
        }
    }

    /// A pledge lasts so briefly that faults at random times would almost never meet one.
    private void disturb() {
        if (!detachment.active() || agent.process().isDead() || !world.weather().isStormy()) {
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                world.report().fault(FaultKind.AGENT_CRASH);
                node.killAgent();
                node.machine().after(random.nextLong(300 * MILLI), node::startAgent);
            }
            case 2 -> rewrite("config");
            case 3 -> rewrite("sync");
            default -> {}
        }
    }

    private void rewrite(String name) {
        var key =
                world.etcd()
                        .peek(Bytes.utf8(SimWorld.NAMESPACE + "/" + SimWorld.SCOPE + "/" + name));
        if (key != null) {
            world.trace().line("fault", "rewritten", name);
            world.etcd()
                    .txn(
                            new Txn(
                                    List.of(),
                                    List.of(new Txn.Op.Put(key.key(), key.value(), 0)),
                                    List.of()));
        }
    }

    @Override
    public void reattach() {
        agent.step();
        generation++;
        detachment = Detachment.NONE;
        instance.receiver().setDetached(false);
        if (world.mutation() == Mutation.DEPOSED_PRIMARY_FOLLOWED) {
            instance.follow(formerUpstream);
        }
        world.trace().line(node.name(), "reattached", "");
    }

    @Override
    public Detachment detachment() {
        return detachment;
    }
}
