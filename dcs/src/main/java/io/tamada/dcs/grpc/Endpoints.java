package io.tamada.dcs.grpc;

import io.tamada.core.net.HostPort;
import io.tamada.dcs.grpc.EndpointLog.EndpointProblem;
import io.tamada.dcs.kv.EtcdKv.Header;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which endpoint is asked: always the same one, until it fails. Then the next one that has no
/// fault on record. Those that the configuration names stay; what was found changes with etcd.
final class Endpoints {

    private static final Logger LOG = LoggerFactory.getLogger(Endpoints.class);

    /// An endpoint that did not answer may be stopped or cut off; asking again costs a timeout.
    private static final Duration AVOID_UNREACHABLE = Duration.ofSeconds(10);

    private static final Duration CONNECTION_KEPT_FOR = Duration.ofSeconds(1);

    /// An endpoint that refuses says so at once; asking again costs little.
    private static final Duration AVOID_REFUSING = Duration.ofSeconds(1);

    /// A stale endpoint needs some time to catch up with its cluster.
    private static final Duration AVOID_STALE = Duration.ofSeconds(5);

    /// This is longer than an etcd leader keeps its role after losing its followers, which is one
    /// election timeout.
    private static final Duration RECREATED_AFTER = Duration.ofSeconds(10);

    /// Those that the configuration names, without those that have left etcd.
    private volatile List<Endpoint> named;

    private final EndpointLog endpointLog;
    private volatile Ring ring;
    private volatile Runnable refresh = () -> {};
    private volatile Duration connectionKeptFor = CONNECTION_KEPT_FOR;
    private long clusterId;
    private long highestTerm;

    /// Since when every endpoint has been in a lower term than that.
    private @Nullable Long lowerSinceNanos;

    private final Duration recreatedAfter;

    /// Creates the list of endpoints.
    ///
    /// @param endpointLog what other connections to the same etcd have already logged.
    Endpoints(List<Endpoint> named, EndpointLog endpointLog) {
        this(named, endpointLog, RECREATED_AFTER);
    }

    Endpoints(List<Endpoint> named, EndpointLog endpointLog, Duration recreatedAfter) {
        this.recreatedAfter = recreatedAfter;
        this.named = List.copyOf(named);
        this.ring = new Ring(this.named, 0);
        this.endpointLog = endpointLog;
    }

    /// @param current the place of the one that answered last.
    private record Ring(List<Endpoint> all, int current) {}

    /// Sets a task that runs before each request, for endpoints that another component maintains.
    void refreshBy(Runnable source) {
        refresh = source;
        source.run();
    }

    void refresh() {
        refresh.run();
    }

    boolean has(Endpoint endpoint) {
        return ring.all().contains(endpoint);
    }

    /// How many servers there are behind the endpoints, one of which may have two addresses.
    int servers() {
        int all = count();
        return Math.max(named.size(), all - named.size());
    }

    int count() {
        return ring.all().size();
    }

    /// Returns the problem of each endpoint in a stable order, so that the same problems give the
    /// same text.
    List<String> faults() {
        return ring.all().stream()
                .filter(endpoint -> !endpoint.fault().isEmpty())
                .map(endpoint -> endpoint + ": " + endpoint.fault())
                .sorted()
                .toList();
    }

    List<String> unreachable() {
        return ring.all().stream().filter(Endpoint::isUnreachable).map(Endpoint::toString).toList();
    }

    synchronized long term() {
        return highestTerm;
    }

    /// The one that answered last, or is asked first; null when none is known yet.
    @Nullable Endpoint current() {
        Ring now = ring;
        return now.all().isEmpty() ? null : now.all().get(now.current());
    }

    /// Lets the next call of [#found] remove these endpoints, although they were configured.
    synchronized void forget(List<HostPort> addresses) {
        named = named.stream().filter(it -> !addresses.contains(it.address())).toList();
    }

    /// Sets the discovered endpoints. They are tried after the configured ones, and replace those
    /// that were discovered before. The current endpoint stays in use if it is still listed. Calls
    /// in progress to a removed endpoint are allowed to finish.
    ///
    /// @param opened creates the endpoint for a new address.
    synchronized void found(List<HostPort> addresses, Function<HostPort, Endpoint> opened) {
        Endpoint settled = current();
        List<Endpoint> all = new ArrayList<>(named);
        for (HostPort address : addresses) {
            if (at(all, address) == null) {
                Endpoint known = at(ring.all(), address);
                all.add(known == null ? opened.apply(address) : known);
            }
        }
        List<Endpoint> before = ring.all();
        if (!all.equals(before)) {
            if (endpointLog.isNewlyKnown(all.toString())) {
                LOG.info("the etcd endpoints are {}", all);
            }
            ring = new Ring(List.copyOf(all), Math.max(0, all.indexOf(settled)));
            for (Endpoint endpoint : before) {
                if (!all.contains(endpoint)) {
                    endpoint.retire();
                }
            }
        }
    }

    private static @Nullable Endpoint at(List<Endpoint> endpoints, HostPort address) {
        for (Endpoint endpoint : endpoints) {
            if (endpoint.address().equals(address)) {
                return endpoint;
            }
        }
        return null;
    }

    /// The endpoint to ask next, or null when all have been asked.
    @Nullable Endpoint next(Set<Endpoint> asked) {
        Endpoint best = null;
        Ring now = ring;
        for (int i = 0; i < now.all().size(); i++) {
            Endpoint endpoint = now.all().get((now.current() + i) % now.all().size());
            if (asked.contains(endpoint)) {
                continue;
            }
            if (!endpoint.isAvoided()) {
                return endpoint;
            }
            if (best == null || endpoint.isBetterThan(best)) {
                best = endpoint;
            }
        }
        return best;
    }

    /// Moves on to an endpoint on another host, if the current one is on this host.
    ///
    /// @return whether it has moved.
    synchronized boolean leave(String host) {
        Endpoint now = current();
        if (now == null || !now.address().host().equals(host)) {
            return false;
        }
        for (Endpoint other : ring.all()) {
            if (!other.address().host().equals(host) && !other.isAvoided()) {
                settleAgain(other);
                return true;
            }
        }
        return false;
    }

    /// The endpoint has answered well: it is asked first from now on.
    void settleOn(Endpoint endpoint) {
        // While all of etcd is slow, timeouts and responses alternate several times a second.
        if (!endpoint.isSlow()) {
            endpointLog.isOver(this, endpoint.address());
        }
        if (endpoint != current()) {
            settleAgain(endpoint);
        }
    }

    private synchronized void settleAgain(Endpoint endpoint) {
        int index = ring.all().indexOf(endpoint);
        // It may have left etcd while it answered.
        if (index >= 0) {
            if (!endpoint.isSlow() && endpointLog.isNewlyAsked(endpoint.address())) {
                LOG.info("switched to the etcd endpoint {}", endpoint);
            }
            ring = new Ring(ring.all(), index);
        }
    }

    /// With short times a call is given up after a third of a second, which a slow disk under etcd
    /// explains. The connection stays at first: new TLS handshakes with every endpoint would take
    /// the time that is left for a renewal.
    void late(Endpoint endpoint, Duration waited, String reason) {
        endpoint.markSlowFor(AVOID_UNREACHABLE);
        if (endpoint.recordTimeout(waited).compareTo(connectionKeptFor) >= 0) {
            endpoint.discardSilent();
        }
        failed(endpoint, AVOID_UNREACHABLE, reason);
    }

    /// Sets how long calls may wait on a connection without a response before it is replaced.
    void keepConnectionsFor(Duration time) {
        connectionKeptFor = time;
    }

    void timedOut(Endpoint endpoint, String reason) {
        endpoint.discardSilent();
        failed(endpoint, AVOID_UNREACHABLE, reason);
    }

    void refusing(Endpoint endpoint, String reason) {
        failed(endpoint, AVOID_REFUSING, reason);
    }

    /// Records a failure, which is logged once until the endpoint responds again.
    private void failed(Endpoint endpoint, Duration avoid, String reason) {
        if (isNewProblem(endpoint, EndpointProblem.UNREACHABLE)) {
            LOG.warn("etcd at {} does not answer: {}", endpoint, reason);
        }
        endpoint.avoidFor(avoid);
        endpoint.failed();
    }

    enum EndpointState {
        CURRENT,
        /// The answer is of a lower term than one seen before.
        STALE,
        OTHER_CLUSTER
    }

    /// Checks the origin of a response. The first etcd cluster that responded is trusted. Another
    /// cluster is accepted only when every endpoint belongs to it, because etcd was then recreated.
    /// Endpoints that were discovered through the former cluster, and a minority of the configured
    /// ones, may instead be unreachable, because the former cluster cannot run on them alone.
    synchronized EndpointState judge(Endpoint endpoint, Header header) {
        if (header.clusterId() == 0) {
            // etcd 3.4 answers a request about alarms without a header.
            return EndpointState.CURRENT;
        }
        endpoint.answeredFrom(header.clusterId(), header.raftTerm());
        if (header.clusterId() != clusterId) {
            if (clusterId != 0 && !allReport(known -> known.clusterId() == header.clusterId())) {
                if (isNewProblem(endpoint, EndpointProblem.OTHER_CLUSTER)) {
                    LOG.warn(
                            "etcd at {} belongs to a different etcd cluster than"
                                    + " before; if etcd was recreated, correct etcd3.hosts and"
                                    + " restart this agent",
                            endpoint);
                }
                endpoint.avoidFor(AVOID_STALE);
                return EndpointState.OTHER_CLUSTER;
            }
            if (clusterId != 0 && endpointLog.isNewCluster(header.clusterId())) {
                LOG.warn("the etcd endpoints belong to a different etcd cluster than before");
            }
            clusterId = header.clusterId();
            highestTerm = 0;
        }
        if (header.raftTerm() < highestTerm && isRecreated()) {
            LOG.warn(
                    "etcd was in term {}, but all of its endpoints report term {}: it"
                            + " was wiped or restored from a snapshot",
                    highestTerm,
                    header.raftTerm());
            highestTerm = 0;
        }
        if (header.raftTerm() < highestTerm) {
            if (isNewProblem(endpoint, EndpointProblem.STALE)) {
                LOG.warn(
                        "etcd at {} is stale: it is in term {}, but the etcd cluster is"
                                + " in term {}",
                        endpoint,
                        header.raftTerm(),
                        highestTerm);
            }
            endpoint.avoidFor(AVOID_STALE);
            return EndpointState.STALE;
        }
        highestTerm = header.raftTerm();
        lowerSinceNanos = null;
        return EndpointState.CURRENT;
    }

    private boolean isNewProblem(Endpoint endpoint, EndpointProblem problem) {
        return endpointLog.isNewProblem(this, endpoint.address(), problem);
    }

    /// Returns whether etcd was wiped or restored with the same members. Such a cluster keeps its
    /// ID and starts again at a low term. In contrast, a stale member is alone with its term, and a
    /// deposed leader steps down within moments.
    private boolean isRecreated() {
        long highest = highestTerm;
        if (!allReport(known -> known.term() > 0 && known.term() < highest)) {
            lowerSinceNanos = null;
            return false;
        }
        long now = System.nanoTime();
        if (lowerSinceNanos == null) {
            lowerSinceNanos = now;
        }
        return now - lowerSinceNanos >= recreatedAfter.toNanos();
    }

    private boolean allReport(Predicate<Endpoint> isSaid) {
        int speaking = 0;
        int gone = 0;
        for (Endpoint endpoint : ring.all()) {
            boolean isNamed = named.isEmpty() || named.contains(endpoint);
            if (isSaid.test(endpoint)) {
                speaking += isNamed ? 1 : 0;
            } else if (!endpoint.hasFailed() || !endpoint.isAvoided()) {
                // The endpoint has not been queried recently.
                return false;
            } else {
                gone += isNamed ? 1 : 0;
            }
        }
        return speaking > gone;
    }

    void discardAll() {
        for (Endpoint endpoint : ring.all()) {
            endpoint.discard();
        }
    }
}
