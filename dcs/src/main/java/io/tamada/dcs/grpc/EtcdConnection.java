package io.tamada.dcs.grpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdMaintenance;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The connection to etcd: one event loop thread, a channel for each endpoint as it is needed,
/// and the watches. Opening it connects nowhere, but may look for names. Closing it ends all of
/// that and leaves the leases alone.
public final class EtcdConnection implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(2);

    /// How often [#avoid] changes the endpoint. The others may be unreachable, and each attempt
    /// then costs a timeout.
    private static final Duration MOVE_INTERVAL = Duration.ofSeconds(30);

    private static final Duration COMMAND_CONNECTION_KEPT_FOR = Duration.ofSeconds(10);

    private final EventLoopGroup loops;
    private final EndpointLog endpointLog;

    private final Endpoints endpoints;
    private final EtcdAuthToken credentials;
    private final EndpointSearch search;
    private final ChannelFactory channels;
    private final EtcdKv kv;
    private final LeaseQuery leases;
    private final GrpcEtcdCluster cluster;
    private final AtomicReference<List<String>> followed = new AtomicReference<>(List.of());
    private final List<EtcdWatch> watches = new ArrayList<>();
    private Deadline nextMove = Deadline.PASSED;

    private EtcdConnection(
            EtcdClientSettings settings,
            EventLoopGroup loops,
            ChannelFactory channels,
            EndpointLog endpointLog,
            ServiceRecords records) {
        this.loops = loops;
        this.endpointLog = endpointLog;
        List<Endpoint> ring = new ArrayList<>();
        for (HostPort address : settings.endpoints()) {
            ring.add(new Endpoint(address, channels));
        }
        endpoints = new Endpoints(ring, endpointLog);
        credentials = new EtcdAuthToken(settings);
        search = new EndpointSearch(settings, records, endpoints, credentials, channels);
        this.channels = channels;
        EtcdCalls calls = new EtcdCalls(endpoints, credentials);
        kv = new GrpcEtcdKv(calls, new DenialAdvice(calls, credentials));
        leases = new LeaseQuery(calls);
        cluster = new GrpcEtcdCluster(calls, credentials, channels);
    }

    /// @throws IllegalArgumentException naming the certificate file that cannot be used.
    public static EtcdConnection open(EtcdClientSettings settings) {
        return open(settings, new EndpointLog(), new ServiceRecords(null));
    }

    /// Opens a connection that lets a slow handshake or request finish. On a busy machine, the
    /// first TLS handshake of a new process takes seconds. An agent instead replaces a silent
    /// connection early, because it must renew its lease in time.
    ///
    /// @throws IllegalArgumentException naming the certificate file that cannot be used.
    public static EtcdConnection openForCommand(EtcdClientSettings settings) {
        return openForCommand(settings, ChannelFactory.MAX_MESSAGE_BYTES);
    }

    /// @param maxResponseBytes a request with a larger response fails.
    public static EtcdConnection openForCommand(EtcdClientSettings settings, int maxResponseBytes) {
        EtcdConnection connection =
                open(settings, new EndpointLog(), new ServiceRecords(null), maxResponseBytes);
        connection.endpoints.keepConnectionsFor(COMMAND_CONNECTION_KEPT_FOR);
        return connection;
    }

    /// A second connection to the same etcd. Trouble that both meet is told once.
    ///
    /// @throws IllegalArgumentException naming the certificate file that cannot be used.
    public EtcdConnection openAdditional(EtcdClientSettings settings) {
        return open(settings, endpointLog, new ServiceRecords(null));
    }

    static EtcdConnection open(
            EtcdClientSettings settings, EndpointLog endpointLog, ServiceRecords records) {
        return open(settings, endpointLog, records, ChannelFactory.MAX_MESSAGE_BYTES);
    }

    private static EtcdConnection open(
            EtcdClientSettings settings,
            EndpointLog endpointLog,
            ServiceRecords records,
            int maxResponseBytes) {
        EventLoopGroup loops =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("tamada-etcd", /* daemon= */ true),
                        NioIoHandler.newFactory());
        try {
            EtcdConnection connection =
                    new EtcdConnection(
                            settings,
                            loops,
                            new ChannelFactory(settings, loops, maxResponseBytes),
                            endpointLog,
                            records);
            connection.search.start();
            return connection;
        } catch (IllegalArgumentException unusable) {
            end(loops);
            throw unusable;
        }
    }

    /// Named and found.
    int endpointCount() {
        return endpoints.count();
    }

    /// The endpoints that take no connection. Whoever asks keeps a connection to each.
    ///
    /// A named endpoint stays in use after its member was removed from etcd. It is not reported if
    /// the current members are known through [#follow].
    public List<String> unreachable() {
        List<String> members = endpointsAt(followed.get());
        return endpoints.unreachable().stream()
                .filter(endpoint -> members.isEmpty() || members.contains(endpoint))
                .toList();
    }

    /// Asks etcd for its members, and omits the endpoints that belong to none. The list that is
    /// given to [#follow] shows a removal only some seconds later. Without such a list, an endpoint
    /// may be a proxy, so none is omitted.
    public List<String> withoutRemoved(List<String> names) {
        if (!(cluster.members(MEMBERS_TIMEOUT) instanceof EtcdResult.Done<Members>(Members list))
                || followed.get().isEmpty()) {
            return names;
        }
        List<String> members =
                endpointsAt(
                        list.members().stream().flatMap(it -> it.clientUrls().stream()).toList());
        return names.stream().filter(members::contains).toList();
    }

    private List<String> endpointsAt(List<String> clientUrls) {
        return ClientUrl.addresses(clientUrls, channels.protocol()).stream()
                .map(HostPort::toString)
                .toList();
    }

    /// It rises with each election within etcd; zero before the first answer.
    public long raftTerm() {
        return endpoints.term();
    }

    /// Returns null if etcd does not answer or the lease does not exist.
    public @Nullable LeaseState leaseState(long leaseId, Duration timeout) {
        return leases.read(leaseId, timeout);
    }

    public EtcdKv kv() {
        return kv;
    }

    public EtcdCluster cluster() {
        return cluster;
    }

    public EtcdMaintenance maintenance() {
        return cluster;
    }

    /// From now on user and password are those of these settings, whenever they are asked for.
    public void identify(Supplier<EtcdClientSettings> live) {
        credentials.use(live);
    }

    /// From now on the endpoints are those that somebody else knows, beside the named ones.
    /// A named endpoint that disappears from that list has left etcd, and is no longer used.
    ///
    /// @param clientUrls asked before every call, so it must not block; the first ones are asked
    ///     first, and none is used that is not spoken to as the connection was opened.
    public void follow(Supplier<List<String>> clientUrls) {
        // Two who tell would take turns in replacing what the other has found.
        search.close();
        endpoints.refreshBy(() -> {
            List<String> urls = clientUrls.get();
            List<String> before = followed.getAndSet(urls);
            if (!urls.equals(before)) {
                if (!urls.isEmpty()) {
                    List<String> left = before.stream().filter(it -> !urls.contains(it)).toList();
                    endpoints.forget(ClientUrl.addresses(left, channels.protocol()));
                }
                endpoints.found(
                        ClientUrl.addresses(urls, channels.protocol()),
                        address -> new Endpoint(address, channels));
            }
        });
    }

    /// Prefers the endpoints on other hosts, so that the failure of this host delays no request.
    /// The caller repeats the call regularly.
    ///
    /// @param host null for no preference.
    public synchronized void avoid(@Nullable String host) {
        watches.forEach(watch -> watch.avoid(host));
        if (host != null && nextMove.hasPassed() && endpoints.leave(host)) {
            nextMove = Deadline.after(MOVE_INTERVAL);
        }
    }

    /// Begins to watch. `begun` runs once for every stream, which has missed what came before it;
    /// it runs on the connection's thread and must not block.
    public synchronized EtcdWatch watch(Bytes prefix, ChangeListener listener, Runnable begun) {
        EtcdWatch watch = new EtcdWatch(endpoints, credentials, prefix, listener, begun);
        watches.add(watch);
        watch.start();
        return watch;
    }

    @Override
    public synchronized void close() {
        search.close();
        for (EtcdWatch watch : watches) {
            watch.close();
        }
        watches.clear();
        endpoints.discardAll();
        cluster.close();
        end(loops);
    }

    private static void end(EventLoopGroup loops) {
        loops.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    }
}
