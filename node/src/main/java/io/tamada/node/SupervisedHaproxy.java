package io.tamada.node;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.haproxy.Reconciliation;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.platform.supervision.SupervisedProgram;
import io.tamada.platform.supervision.Supervisor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supervises the HAProxy of this node, and updates its backends at run time when the members
/// change.
final class SupervisedHaproxy implements SupervisedProgram, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SupervisedHaproxy.class);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final int SLOTS = 16;

    private final ProxySettings settings;
    private final Path file;
    private final Supplier<@Nullable Snapshot> snapshots;
    private final HaproxyRuntime runtime;
    private final Map<String, String> addresses = new HashMap<>();
    private final Supervisor supervisor;
    private ProxySlots slots = ProxySlots.of(List.of(), SLOTS);

    SupervisedHaproxy(
            NodeSettings.Proxy proxy,
            String listen,
            Path volume,
            Supplier<@Nullable Snapshot> snapshots) {
        Path socket = volume.resolve("haproxy.sock");
        this.file = volume.resolve("haproxy.cfg");
        this.snapshots = snapshots;
        this.runtime = new HaproxyRuntime(socket, RESPONSE_TIMEOUT);
        this.settings =
                ProxySettings.defaults()
                        .withSlots(SLOTS)
                        .withRuntimeSocket(socket)
                        .withListen(
                                new ProxySettings.ProxyListen(
                                        listen,
                                        proxy.writePort(),
                                        proxy.readPort(),
                                        proxy.statisticsPort()));
        // HAProxy runs in quiet mode, because a line for every connection would fill this log,
        // which shares a volume with the data.
        this.supervisor = new Supervisor(this, volume.resolve("haproxy.log"));
    }

    /// Adopts a running HAProxy, or starts one as soon as the cluster has members.
    SupervisedHaproxy start() throws IOException {
        supervisor.start();
        supervisor.keepRunning();
        return this;
    }

    /// Stops HAProxy, which closes every session that is routed through it.
    void stop() throws InterruptedException {
        boolean _ = supervisor.stopWithTimeout(STOP_TIMEOUT);
    }

    @Override
    public String name() {
        return "HAProxy";
    }

    @Override
    public String executable() {
        return "haproxy";
    }

    @Override
    public String ownArgument() {
        return file.toString();
    }

    @Override
    public @Nullable List<String> prepare() throws IOException {
        List<ProxyMember> members = members(/* isRunning= */ false);
        if (members.isEmpty()) {
            return null;
        }
        write(slots.with(members));
        return List.of("haproxy", "-db", "-q", "-f", file.toString());
    }

    @Override
    public @Nullable String check(@Nullable SupervisedProcess running) throws IOException {
        List<ProxyMember> members = running == null ? List.of() : members(/* isRunning= */ true);
        if (members.isEmpty()) {
            return null;
        }
        return switch (runtime.reconcile(slots, members)) {
            case Reconciliation.Done(ProxySlots now, int commands) -> {
                if (commands > 0) {
                    LOG.info(
                            "updated the servers of HAProxy: {}",
                            members.stream().map(ProxyMember::name).toList());
                }
                write(now);
                yield null;
            }
            case Reconciliation.ReloadNeeded(String reason, ProxySlots now) -> {
                write(now);
                yield reason;
            }
            case Reconciliation.Failed(String reason) -> throw new IOException(reason);
        };
    }

    private void write(ProxySlots now) throws IOException {
        slots = now;
        boolean _ = DurableFiles.replace(file, HaproxyConfig.render(settings, now));
    }

    private List<ProxyMember> members(boolean isRunning) throws UnknownHostException {
        Snapshot snapshot = snapshots.get();
        ClusterView view = snapshot == null ? null : snapshot.view();
        List<ProxyMember> members = new ArrayList<>();
        for (Member member : view == null ? List.<Member>of() : view.members()) {
            HostPort server = HostPort.ofUrl(member.connUrl(), 5432);
            HostPort api = HostPort.ofUrl(member.apiUrl(), 5432);
            if (server != null && api != null) {
                members.add(
                        new ProxyMember(
                                member.name().value(),
                                lookedUp(server.host(), isRunning),
                                server.port(),
                                api.port()));
            }
        }
        return members;
    }

    /// Resolves a member's host name. HAProxy resolves a name only at startup, but a container can
    /// keep its name and get a new address. While the lookup fails, the last known address is used.
    private String lookedUp(String host, boolean isRunning) throws UnknownHostException {
        String last = addresses.get(host);
        try {
            List<String> now =
                    Stream.of(InetAddress.getAllByName(host))
                            .map(InetAddress::getHostAddress)
                            .toList();
            // Sessions use the current address, so it is kept as long as DNS returns it in any
            // position.
            if (last == null || !now.contains(last)) {
                last = now.getFirst();
                addresses.put(host, last);
            }
            return last;
        } catch (UnknownHostException unknown) {
            if (last == null && isRunning) {
                // An adopted HAProxy already has the address, which must not be overwritten.
                throw unknown;
            }
            return last == null ? host : last;
        }
    }

    /// Stops the supervision and leaves HAProxy running.
    @Override
    public void close() {
        supervisor.close();
    }
}
