package io.tamada.features.address;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.address.AddressClaims.AddressCandidate;
import io.tamada.features.address.AddressClaims.AddressHolder;
import io.tamada.features.api.ClientPorts;
import io.tamada.platform.os.VirtualIp;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes this node's part in holding one address. The address is renewed only while etcd, or a
/// majority of the members, names this node as its holder. Two holders would do no harm, because
/// both route only to the leader.
final class AddressKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(AddressKeeper.class);

    static final Duration LIFETIME = Duration.ofSeconds(4);

    /// The address outlasts a restart of the agent, which does not interrupt the poolers.
    private static final Duration RESTART_LIFETIME = Duration.ofSeconds(20);

    /// The address of the only node survives a stall, and a crash of the agent. The helper program
    /// accepts no longer lifetime.
    private static final Duration LONE_LIFETIME = Duration.ofSeconds(30);

    /// A holder whose poolers or HAProxy are restarting keeps the address for this long.
    private static final Duration GRACE = Duration.ofSeconds(1);

    /// The same for an agent that has just started, and is still adopting them.
    private static final Duration START_GRACE = Duration.ofSeconds(10);

    /// An election in etcd extends all leases. For this long after one, the other nodes therefore
    /// ask the network whether the holder is still there.
    private static final Duration SUSPICION = Duration.ofSeconds(5);

    /// What this node knows besides etcd.
    ///
    /// @param ports null unless it serves clients.
    /// @param raftTerm changes with every election in etcd.
    /// @param isAlone whether this node has pinned the leader lock.
    record NodeFacts(
            @Nullable ClientPorts ports,
            int directPort,
            boolean isPrimary,
            @Nullable String preferred,
            long raftTerm,
            boolean isAlone) {}

    /// The feature's section of `GET /v1/features`.
    ///
    /// @param holder as etcd has last named it.
    /// @param held whether clients reach this node at the address.
    /// @param problem why this node cannot hold the address, or does not have it although it
    ///     should.
    record AddressStatus(
            String address, @Nullable String holder, boolean held, @Nullable String problem) {}

    private final String self;
    private final VirtualIp address;
    private final ClaimStore store;
    private final AddressMover mover;
    private final BooleanSupplier majorityConfirms;
    private final TimeSource clock;

    private volatile AddressClaims claims = AddressClaims.NONE;
    private volatile boolean isHeld;
    private volatile @Nullable String problem;

    /// An earlier agent may have left the address on this machine.
    private boolean mayHaveAddress;

    private Monotonic holderSince;
    private Monotonic confirmedAt;
    private Monotonic etcdRespondedAt;
    private Monotonic graceEnd;
    private Monotonic suspicionEnd;
    private long raftTerm;

    /// The last moment at which no other candidate was known to serve more.
    private Monotonic onParAt;

    AddressKeeper(
            String self,
            VirtualIp address,
            ClaimStore store,
            AddressMover mover,
            BooleanSupplier majorityConfirms,
            TimeSource clock) {
        this.self = self;
        this.address = address;
        this.store = store;
        this.mover = mover;
        this.majorityConfirms = majorityConfirms;
        this.clock = clock;
        this.holderSince = clock.now();
        this.confirmedAt = holderSince;
        this.etcdRespondedAt = holderSince;
        this.suspicionEnd = holderSince;
        this.graceEnd = holderSince.plus(START_GRACE);
        this.onParAt = graceEnd;
    }

    VirtualIp address() {
        return address;
    }

    AddressClaims claims() {
        return claims;
    }

    AddressStatus status() {
        AddressHolder holder = claims.holder();
        return new AddressStatus(
                address.toString(), holder == null ? null : holder.name(), isHeld, problem);
    }

    void step(NodeFacts node) {
        Monotonic began = clock.now();
        String obstacle = obstacle(node);
        problem = obstacle;
        if (obstacle == null) {
            graceEnd = began.plus(GRACE);
        }
        if (node.raftTerm() != raftTerm) {
            raftTerm = node.raftTerm();
            // The election has extended the record of a node that has failed.
            noteOnPar(began.plus(ClaimStore.LEASE));
            suspicionEnd = began.plus(SUSPICION);
        }
        boolean isConfirmed;
        try {
            isConfirmed = agree(node, obstacle == null, began);
            etcdRespondedAt = began;
        } catch (IOException failure) {
            LOG.debug("etcd has not confirmed the holder of {}", address, failure);
            suspicionEnd = clock.now().plus(SUSPICION);
            noteOnPar(clock.now());
            // The only node keeps the address even if it knows no ports, because an agent that
            // starts without etcd has not adopted its poolers.
            isConfirmed =
                    node.isAlone()
                            || (began.isBefore(graceEnd)
                                    && (claims.isHeldBy(self)
                                            || (isHeld && claims.holder() == null))
                                    && majorityConfirms.getAsBoolean());
            if (!isConfirmed
                    && obstacle == null
                    && began.isAtOrAfter(etcdRespondedAt.plus(LIFETIME))) {
                problem = "etcd is unavailable: " + failure.getMessage();
            }
        }
        if (isConfirmed) {
            confirmedAt = began;
            hold(node.isAlone() ? LONE_LIFETIME : LIFETIME);
        } else if ((claims.holder() != null && !claims.isHeldBy(self))
                || clock.now().isAtOrAfter(confirmedAt.plus(LIFETIME))) {
            release("neither etcd nor a majority of the members confirms it as the holder");
        }
    }

    private void noteOnPar(Monotonic now) {
        onParAt = onParAt.isBefore(now) ? now : onParAt;
    }

    private @Nullable String obstacle(NodeFacts node) {
        try {
            mover.check();
        } catch (IOException failure) {
            return failure.getMessage();
        }
        return node.ports() == null
                ? "neither a pooler nor HAProxy accepts clients on all its addresses"
                : null;
    }

    /// Returns whether etcd names this node as the holder.
    private boolean agree(NodeFacts node, boolean isFit, Monotonic now) throws IOException {
        note(
                store.exchange(
                        isFit
                                ? new AddressCandidate(
                                        node.isPrimary(),
                                        Objects.requireNonNull(node.ports()),
                                        node.directPort())
                                : null));
        if (!isFit && claims.isHeldBy(self) && now.isBefore(graceEnd)) {
            return true;
        }
        if (!claims.outranks(self)) {
            noteOnPar(now);
        }
        var facts =
                new HolderRules.HolderFacts(
                        self,
                        claims,
                        node.preferred(),
                        isHeld,
                        claims.holder() == null ? holderSince.until(clock.now()) : Duration.ZERO,
                        isFit && isHolderGone(now),
                        onParAt.isBefore(now) ? onParAt.until(now) : Duration.ZERO);
        switch (HolderRules.decide(facts)) {
            case CLAIM -> {
                claim(node);
            }
            case YIELD -> {
                // The next holder does not take an address that is still in use.
                release(
                        Objects.requireNonNullElse(
                                problem,
                                claims.outranks(self)
                                        ? "it cannot route clients to the primary, and another node can"
                                        : "another node is preferred"));
                store.vacate(claims);
                note(new AddressClaims(null, 0, claims.candidates()));
            }
            case KEEP, WAIT -> {}
        }
        return claims.isHeldBy(self);
    }

    /// A holder can lose its lease through an outage of etcd. It then still has the address, and
    /// gets the chance to claim it again.
    private void claim(NodeFacts node) throws IOException {
        if (!isHeld && claims.holder() == null && probe() == AddressMover.AddressUse.USED) {
            problem = "another machine answers for it";
            return;
        }
        var holder = new AddressHolder(self, node.isPrimary() && !isHeld);
        if (store.claim(claims, holder)) {
            note(new AddressClaims(holder, claims.revision(), claims.candidates()));
        }
    }

    private AddressMover.AddressUse probe() {
        try {
            return mover.probe();
        } catch (IOException _) {
            return AddressMover.AddressUse.UNKNOWN;
        }
    }

    private void note(AddressClaims now) {
        if (!Objects.equals(now.holder(), claims.holder())) {
            holderSince = clock.now();
        }
        claims = now;
        mayHaveAddress |= now.isHeldBy(self);
    }

    /// A new holder gets time to add the address.
    private boolean isHolderGone(Monotonic now) {
        return claims.holder() != null
                && !claims.isHeldBy(self)
                && now.isBefore(suspicionEnd)
                && now.isAtOrAfter(holderSince.plus(LIFETIME))
                && probe() == AddressMover.AddressUse.FREE;
    }

    private void hold(Duration lifetime) {
        try {
            mayHaveAddress = true;
            mover.hold(lifetime);
            if (!isHeld) {
                LOG.info("this node now has the virtual IP address {}", address);
            }
            isHeld = true;
        } catch (IOException failure) {
            isHeld = false;
            problem = failure.getMessage();
        }
    }

    private void release(String because) {
        if (mayHaveAddress) {
            if (isHeld) {
                LOG.info("this node gives up the virtual IP address {}: {}", address, because);
            }
            mayHaveAddress = false;
            isHeld = false;
            try {
                mover.release();
            } catch (IOException failure) {
                LOG.warn(
                        "the virtual IP address {} cannot be released: {}",
                        address,
                        failure.getMessage());
            }
        }
    }

    /// Lets another node take the address at once.
    void leave() {
        release("the agent stops, or the setting has changed");
        try {
            AddressClaims last = store.exchange(null);
            if (last.isHeldBy(self)) {
                store.vacate(last);
            }
        } catch (IOException failure) {
            LOG.debug("the claim to {} is left to expire", address, failure);
        }
    }

    /// Keeps the address for the next agent of this node.
    void bridgeRestart() {
        try {
            AddressClaims last = store.exchange(null);
            if (isHeld && last.isHeldBy(self) && store.extend(last, RESTART_LIFETIME)) {
                mover.hold(RESTART_LIFETIME);
            }
        } catch (IOException failure) {
            LOG.warn(
                    "the virtual IP address {} may move during the restart: {}",
                    address,
                    failure.getMessage());
        }
    }
}
