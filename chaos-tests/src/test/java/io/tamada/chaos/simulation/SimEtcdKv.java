package io.tamada.chaos.simulation;

import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.KvResult.Answered;
import io.tamada.dcs.kv.KvResult.NotApplied;
import io.tamada.dcs.kv.KvResult.NotAppliedCause;
import io.tamada.dcs.kv.KvResult.Unknown;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One node's connection to etcd, through one of its members at a time. The request and the
/// answer travel on their own; either may be late or lost, and the caller only ever sees what it
/// has in its hands when its timeout ends.
final class SimEtcdKv implements EtcdKv {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long FAIL_OVER = 200 * MILLI;
    private static final int MEMBERS = 3;
    private static final int PER_THOUSAND = 1000;
    private static final long LATE = 4 * SECOND;
    private static final long LATE_TTLS = 3;
    private static final long NO_LEADER_RETRY = 50 * MILLI;
    private static final long NO_LEADER_TIMEOUT = 4 * SECOND;
    private static final String KEEPALIVE = "keepalive";

    private static final class Box<T> {
        @Nullable KvResult<T> reply;
    }

    private final SimWorld world;
    private final Node node;
    private final SimAgent agent;
    private final SplittableRandom random;
    private long member;

    SimEtcdKv(SimWorld world, Node node, SimAgent agent, SplittableRandom random) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.random = random;
        this.member = random.nextLong(MEMBERS);
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        SimEtcd etcd = world.etcd();
        KvResult<RangeResult> response =
                call(
                        "range",
                        timeout,
                        () -> {
                            SimEtcd.Deposed deposed = etcd.deposed();
                            return new Answered<>(
                                    deposed != null
                                                    && deposed.member() == member
                                                    && world.mutation()
                                                            == Mutation.STALE_READ_ACCEPTED
                                            ? etcd.staleRange(range, deposed)
                                            : etcd.range(range));
                        });
        if (response instanceof Answered<RangeResult>(RangeResult answer)) {
            for (EtcdKv.KeyValue key : answer.kvs()) {
                if (key.key().equals(SimLedger.SYNC)) {
                    node.readSync(key.value());
                } else if (key.key().equals(Failovers.STATUS)) {
                    node.readPosition(Failovers.position(key.value()));
                }
            }
        }
        return response;
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        return call("txn", timeout, () -> world.etcd().txn(txn));
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return call("grant", timeout, () -> new Answered<>(world.etcd().grant(ttlSeconds)));
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        SimEtcd etcd = world.etcd();
        return call(
                KEEPALIVE,
                timeout,
                () -> {
                    SimEtcd.Deposed deposed = etcd.deposed();
                    return new Answered<>(
                            deposed != null && deposed.member() == member
                                    ? etcd.staleKeepAlive(leaseId, deposed)
                                    : etcd.keepAlive(leaseId));
                });
    }

    private <T> KvResult<T> call(String what, Duration timeout, Supplier<KvResult<T>> apply) {
        agent.stallMaybe();
        SimProcess process = agent.process();
        Box<T> box = new Box<>();
        long token = process.beginWait();
        int etcd = world.network().etcd();
        long there = world.network().delayNanos(node.index(), etcd);
        boolean isDropped = what.equals(KEEPALIVE) && world.network().losesKeepAlives(node.index());
        if (there != SimNetwork.LOST && !isDropped) {
            long late = happens(world.weather().requestLate()) ? lateness() : 0;
            world.scheduler()
                    .after(
                            agent.moment() + there + late,
                            () -> arrive(what, apply, box, process, token, 0));
        }
        process.await(token, Math.max(MILLI, node.clock().trueNanosOf(timeout)));
        KvResult<T> response = box.reply;
        if (response == null) {
            member = random.nextLong(MEMBERS);
            world.trace().line(node.name(), "etcd " + what, "no answer");
            return new Unknown<>("no answer within " + timeout.toMillis() + " ms");
        }
        if (response instanceof NotApplied<T>(NotAppliedCause cause, String reason)) {
            member = random.nextLong(MEMBERS);
            world.trace().line(node.name(), "etcd " + what, cause + " " + reason);
        }
        return response;
    }

    /// The request reaches a member of etcd.
    private <T> void arrive(
            String what,
            Supplier<KvResult<T>> apply,
            Box<T> box,
            SimProcess process,
            long token,
            long waitedNanos) {
        SimEtcd etcd = world.etcd();
        SimEtcd.Deposed deposed = etcd.deposed();
        boolean local =
                what.equals("keepalive")
                        || (what.equals("range")
                                && world.mutation() == Mutation.STALE_READ_ACCEPTED);
        boolean atDeposed = deposed != null && deposed.member() == member;
        if (local && atDeposed) {
            answer(apply.get(), box, process, token);
        } else if (atDeposed && etcd.hasLeader() && what.equals("range")) {
            // Safe to repeat, so it is asked of another member; keepalives may stay where they
            // were.
            world.scheduler()
                    .after(
                            random.nextLong(FAIL_OVER),
                            () -> answer(apply.get(), box, process, token));
        } else if (!etcd.hasLeader() || atDeposed) {
            if (random.nextBoolean()) {
                answer(
                        new NotApplied<>(NotAppliedCause.UNREACHABLE, "etcdserver: no leader"),
                        box,
                        process,
                        token);
            } else if (waitedNanos < NO_LEADER_TIMEOUT) {
                world.scheduler()
                        .after(
                                NO_LEADER_RETRY,
                                () ->
                                        arrive(
                                                what,
                                                apply,
                                                box,
                                                process,
                                                token,
                                                waitedNanos + NO_LEADER_RETRY));
            }
        } else {
            KvResult<T> response = apply.get();
            if (happens(world.weather().answerLost())) {
                world.trace().line(node.name(), "etcd " + what, "applied, the answer is lost");
            } else {
                answer(response, box, process, token);
            }
        }
    }

    private <T> void answer(KvResult<T> response, Box<T> box, SimProcess process, long token) {
        long back = world.network().delayNanos(world.network().etcd(), node.index());
        if (back != SimNetwork.LOST) {
            world.scheduler()
                    .after(
                            back,
                            () -> {
                                box.reply = response;
                                process.finish(token);
                            });
        }
    }

    /// Beyond the patience of any caller; half of them outlive a lease, or two, as a request does
    /// that TCP delivers once a link is back.
    private long lateness() {
        return random.nextLong(
                random.nextBoolean() ? LATE : LATE_TTLS * world.options().ttlNanos());
    }

    private boolean happens(int perThousand) {
        return perThousand > 0 && random.nextInt(PER_THOUSAND) < perThousand;
    }
}
