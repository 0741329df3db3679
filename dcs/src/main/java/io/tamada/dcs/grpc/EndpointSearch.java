package io.tamada.dcs.grpc;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.naming.NamingException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the endpoints that the configuration does not name, from SRV records and from etcd's
/// member list. Otherwise an agent with one configured endpoint would lose etcd when that endpoint
/// fails, and no agent would follow changes of etcd's membership.
///
/// The search has its own thread, so that a name lookup never delays a call about the leader lock.
final class EndpointSearch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EndpointSearch.class);

    /// The first lookup is awaited this long, so that the first call finds an endpoint.
    private static final Duration FIRST_LOOKUP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);
    private static final Duration DELAY_AFTER_SUCCESS = Duration.ofSeconds(20);
    private static final Duration MEMBERS_MAX_AGE = Duration.ofSeconds(150);
    private static final Duration DELAY_AFTER_FAILURE = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private final EtcdClientSettings settings;
    private final ServiceRecords records;
    private final Endpoints endpoints;
    private final EtcdAuthToken credentials;
    private final ChannelFactory channels;
    private final Thread thread;
    private List<HostPort> ofDomain = List.of();
    private List<HostPort> ofMembers = List.of();
    private EtcdProtocol protocol;
    private long listedInTerm = -1;
    private long listedNanos;
    private boolean reported;
    private boolean warned;
    private volatile boolean closed;

    EndpointSearch(
            EtcdClientSettings settings,
            ServiceRecords records,
            Endpoints endpoints,
            EtcdAuthToken credentials,
            ChannelFactory channels) {
        this.settings = settings;
        this.records = records;
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.channels = channels;
        protocol = settings.protocol();
        thread = Thread.ofPlatform().daemon().name("tamada-etcd-search").unstarted(this::run);
    }

    /// Starts the search. If no endpoint is configured, it waits a limited time for the first DNS
    /// response.
    void start() {
        EtcdClientSettings.EndpointDiscovery search = settings.search();
        if (search.domain() == null && !search.members()) {
            return;
        }
        thread.start();
        if (settings.endpoints().isEmpty()) {
            Deadline deadline = Deadline.after(FIRST_LOOKUP_TIMEOUT);
            synchronized (this) {
                try {
                    while (!reported && !deadline.hasPassed()) {
                        wait(Math.max(1, deadline.remaining().toMillis()));
                    }
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private void run() {
        boolean known = lookUp();
        Duration pause = INITIAL_DELAY;
        while (!closed) {
            try {
                Thread.sleep(pause);
                known = lookUp();
                known &= !areMembersDue() || queryMembers();
            } catch (InterruptedException _) {
                // The loop condition detects whether the search was closed.
                known = false;
            } catch (RuntimeException bug) {
                LOG.error("discovery of the etcd endpoints failed and will be retried", bug);
                known = false;
            }
            pause = known ? DELAY_AFTER_SUCCESS : DELAY_AFTER_FAILURE;
        }
    }

    /// @return whether nothing is left to be asked.
    private boolean lookUp() {
        EtcdClientSettings.EndpointDiscovery search = settings.search();
        if (search.domain() == null) {
            return true;
        }
        try {
            ServiceRecords.ResolvedEndpoints found =
                    records.lookUp(
                            search.domain(),
                            search.suffix(),
                            settings.protocol() == EtcdProtocol.HTTPS);
            protocol = found.protocol();
            ofDomain = found.endpoints();
            warned = false;
            report();
            return true;
        } catch (NamingException | IllegalArgumentException failure) {
            if (!warned) {
                LOG.warn(
                        "etcd3.srv: found no etcd endpoints for {}; retrying every {} s: {}",
                        search.domain(),
                        DELAY_AFTER_FAILURE.toSeconds(),
                        failure.getMessage());
            }
            warned = true;
            return false;
        }
    }

    /// An election or a failing endpoint may indicate a change of membership.
    private boolean areMembersDue() {
        return endpoints.term() != listedInTerm
                || !endpoints.unreachable().isEmpty()
                || !endpoints.faults().isEmpty()
                || System.nanoTime() - listedNanos > MEMBERS_MAX_AGE.toNanos();
    }

    private boolean queryMembers() {
        if (!settings.search().members()) {
            return true;
        }
        Endpoint endpoint = endpoints.current();
        if (endpoint == null || endpoint.clusterId() == 0) {
            return false;
        }
        if (credentials.ensure(endpoint, RESPONSE_TIMEOUT) != null) {
            return false;
        }
        return switch (SentRequest.sendAndAwait(
                endpoint.channel(),
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                credentials.headers(),
                RESPONSE_TIMEOUT)) {
            case CallAttempt.Answered<MemberListResponse>(MemberListResponse answer) -> {
                if (endpoints.judge(endpoint, EtcdMessages.header(answer.getHeader()))
                        != Endpoints.EndpointState.CURRENT) {
                    yield false;
                }
                ofMembers = clientAddresses(answer.getMembersList(), protocol);
                listedNanos = System.nanoTime();
                // A member that has not started, or is still a learner, will have an address soon.
                listedInTerm = ofMembers.size() < answer.getMembersCount() ? -1 : endpoints.term();
                if (settings.endpoints().stream().noneMatch(HostPort::isLoopback)) {
                    // A loopback address of another machine may belong to a different server on
                    // this machine.
                    ofMembers = ofMembers.stream().filter(a -> !a.isLoopback()).toList();
                }
                report();
                yield true;
            }
            // The failure is reported by the calls that need etcd.
            case CallAttempt.Failed<MemberListResponse> _ -> false;
        };
    }

    private void report() {
        List<HostPort> all = new ArrayList<>(ofDomain);
        for (HostPort address : ofMembers) {
            if (!all.contains(address)) {
                all.add(address);
            }
        }
        ChannelFactory speaking = channels.withProtocol(protocol);
        endpoints.found(all, address -> new Endpoint(address, speaking));
        synchronized (this) {
            reported = true;
            notifyAll();
        }
    }

    /// Returns the client addresses that the members advertise. A member without one has not
    /// started yet, and a learner serves no clients.
    static List<HostPort> clientAddresses(List<Member> members, EtcdProtocol protocol) {
        List<String> urls = new ArrayList<>();
        for (Member member : members) {
            if (!member.getIsLearner()) {
                urls.addAll(member.getClientURLsList());
            }
        }
        return ClientUrl.addresses(urls, protocol);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
