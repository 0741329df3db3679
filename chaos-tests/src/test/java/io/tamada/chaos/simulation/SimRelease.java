package io.tamada.chaos.simulation;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.DeadLeaderRelease;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import java.time.Duration;
import java.util.SplittableRandom;

/// What releases the key of a dead agent: the real transaction, after the guard's proof. It may
/// take a living server for dead, and its transaction may arrive long after the next agent.
record SimRelease(SimWorld world, Node node, LeaderKey key, SplittableRandom random) {

    private static final long SECOND = 1_000_000_000;
    private static final long GUARD_ANSWERS_NANOS = 50_000_000;
    private static final ClusterKeys KEYS = new ClusterKeys(SimWorld.NAMESPACE, SimWorld.SCOPE);

    /// The agent has just died; its server may go with it.
    void start() {
        if (random.nextBoolean()) {
            node.instance().crash();
        }
        // The guard has read all that the agent has sent before it counts it as gone.
        node.machine().after(GUARD_ANSWERS_NANOS + random.nextLong(2 * SECOND), this::expire);
    }

    private void expire() {
        SimGuard guard = node.guard();
        if (world.mutation() == Mutation.RELEASED_WITHOUT_THE_GUARD) {
            release();
        } else if (guard != null && node.agent() == null) {
            guard.expire();
            node.machine().after(GUARD_ANSWERS_NANOS, () -> sendIfCleared(guard));
        }
    }

    private void sendIfCleared(SimGuard guard) {
        if (guard.isAlive() && guard.hasFired() && !node.instance().isRunning()) {
            node.machine()
                    .after(
                            random.nextLong(random.nextBoolean() ? SECOND : 20 * SECOND),
                            this::release);
        }
    }

    private void release() {
        EtcdKv.KeyValue now = world.etcd().peek(Bytes.utf8(KEYS.prefix() + "leader"));
        LeaderKey compared =
                world.mutation() == Mutation.KEY_OF_THE_NEXT_AGENT_RELEASED && now != null
                        ? new LeaderKey(
                                key.name(), key.createRevision(), now.modRevision(), now.leaseId())
                        : key;
        if (DeadLeaderRelease.release(new DirectKv(world.etcd()), KEYS, compared, Duration.ZERO)) {
            world.trace().line(node.name(), "guard", "released the key");
        }
    }
}
