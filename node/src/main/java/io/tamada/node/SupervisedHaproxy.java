package io.tamada.node;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.haproxy.BackendLoad;
import io.tamada.haproxy.CheckTiming;
import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.ProxyBackend;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.haproxy.ReadBalance;
import io.tamada.haproxy.Reconciliation;
import io.tamada.haproxy.RestCheck;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.platform.supervision.SupervisedProgram;
import io.tamada.platform.supervision.Supervisor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Supervises the HAProxy of this node, and updates its backends at run time when the members
/// change.
public final class SupervisedHaproxy implements SupervisedProgram, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SupervisedHaproxy.class);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final int SLOTS = 16;

    /// Two failed checks close a server's sessions, which an agent that is only slow must not
    /// cause. A machine that has failed is noticed sooner, because it accepts no connection.
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    /// The path is relative to the directory in which HAProxy runs, whose name can contain spaces.
    private static final Path SOCKET = Path.of("haproxy.sock");

    /// Debian installs HAProxy in a directory that is not in the `PATH` of ordinary users.
    private static final String SYSTEM_DIRECTORY = "/usr/sbin";

    private final ProxySettings settings;
    private final Path file;
    private final Supplier<@Nullable Snapshot> snapshots;
    private final HaproxyRuntime runtime;
    private final Map<String, String> addresses = new HashMap<>();
    private final Supervisor supervisor;
    private volatile @Nullable ReadBalance balance;
    private volatile ProxySlots slots = ProxySlots.of(List.of(), SLOTS);

    /// What a running HAProxy reports.
    ///
    /// @param primaries the number of servers to which the read-write port routes.
    /// @param standbys the number of servers to which the read-only port routes.
    /// @param sessions the number of clients on both ports.
    public record ProxyTraffic(int primaries, int standbys, int sessions) {}

    /// @param site the site of this node; null if it has none.
    /// @param volume the directory for the files of HAProxy.
    public SupervisedHaproxy(
            ProxySettings.ProxyListen listen,
            RestCheck check,
            @Nullable String site,
            Path volume,
            Supplier<@Nullable Snapshot> snapshots) {
        this(
                ProxySettings.defaults()
                        .withSlots(SLOTS)
                        .withRuntimeSocket(SOCKET)
                        .withCheck(check)
                        .withSite(site)
                        .withTiming(CheckTiming.forFailoverInASecond().withAnswer(CHECK_TIMEOUT))
                        .withListen(listen),
                volume,
                snapshots);
    }

    /// Returns a second HAProxy, which routes a port and the next one to the poolers. A running
    /// HAProxy could get further ports only by closing its sessions.
    ///
    /// @throws IllegalArgumentException if this HAProxy has one of the ports.
    public SupervisedHaproxy forPoolers(int port, Path volume) {
        return new SupervisedHaproxy(settings.withPooledPort(port), volume, snapshots);
    }

    private SupervisedHaproxy(
            ProxySettings settings, Path volume, Supplier<@Nullable Snapshot> snapshots) {
        this.file = volume.resolve("haproxy.cfg");
        this.snapshots = snapshots;
        this.runtime = new HaproxyRuntime(volume.resolve(SOCKET), RESPONSE_TIMEOUT);
        this.settings = settings;

        this.supervisor = new Supervisor(this, volume.resolve("haproxy.log"));
    }

    /// Begins the supervision, and adopts an HAProxy that a previous agent has left running.
    public void adopt() throws IOException {
        supervisor.start();
    }

    /// Starts HAProxy as soon as the cluster has members, or stops it. This method does not wait.
    public void setWanted(boolean wanted) {
        if (wanted) {
            supervisor.keepRunning();
        } else {
            supervisor.stop();
        }
    }

    /// HAProxy cannot change its algorithm at run time, so a change restarts it.
    public void setBalance(ReadBalance wanted) {
        balance = wanted;
    }

    public ProxySettings.ProxyListen listen() {
        return settings.listen();
    }

    private boolean isPooled() {
        return settings.pooledPort() != 0;
    }

    public boolean isRunning() {
        return supervisor.isRunning();
    }

    /// Returns null if no problem is known.
    public @Nullable String problem() {
        return supervisor.isWanted() ? supervisor.lastError() : null;
    }

    /// Returns null if HAProxy is not running, or does not respond.
    public @Nullable ProxyTraffic traffic() {
        try {
            if (!supervisor.isRunning()) {
                return null;
            }
            BackendLoad write =
                    runtime.load(isPooled() ? ProxyBackend.POOLERS : ProxyBackend.PRIMARY);
            BackendLoad read =
                    runtime.load(isPooled() ? ProxyBackend.READ_POOLERS : ProxyBackend.REPLICAS);
            return new ProxyTraffic(
                    write.activeServers(),
                    read.activeServers(),
                    write.sessions() + read.sessions());
        } catch (IOException _) {
            return null;
        }
    }

    /// Routes writers to a new primary now. The health checks would need a second to give up an
    /// unreachable one, and they correct this change if it is outdated.
    public void routeTo(MemberName primary) {
        if (supervisor.isRunning()) {
            runtime.markPrimary(slots, primary.value());
        }
    }

    /// Returns the executable, or null if HAProxy is not installed.
    public static @Nullable Path findExecutable() {
        String directories = System.getenv().getOrDefault("PATH", "") + ":" + SYSTEM_DIRECTORY;
        return Stream.of(directories.split(":", -1))
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(path -> path.isAbsolute() && Files.isExecutable(path))
                .findFirst()
                .orElse(null);
    }

    /// Stops HAProxy, which closes every session that is routed through it.
    public void stop() throws InterruptedException {
        boolean _ = supervisor.stopWithTimeout(STOP_TIMEOUT);
    }

    @Override
    public String name() {
        return isPooled() ? "HAProxy for the poolers" : "HAProxy";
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
        Path executable = findExecutable();
        if (executable == null) {
            throw new IOException("HAProxy is not installed. Install the package haproxy.");
        }
        write(slots.with(members), Objects.requireNonNullElse(balance, balanceInFile()));
        return List.of(executable.toString(), "-db", "-f", file.toString());
    }

    /// The first alert names the cause. The last one says only that HAProxy exits.
    @Override
    public String reason(List<String> printed) {
        return printed.stream()
                .filter(line -> line.startsWith("[ALERT]"))
                .findFirst()
                .orElse(printed.getLast())
                .replaceFirst("^\\[ALERT].*? : ", "")
                .strip();
    }

    @Override
    public @Nullable String check(@Nullable SupervisedProcess running) throws IOException {
        List<ProxyMember> members = running == null ? List.of() : members(/* isRunning= */ true);
        if (members.isEmpty()) {
            return null;
        }
        // The checks ask the agent, whose failure must not disconnect the clients of the only node.
        Snapshot snapshot = snapshots.get();
        runtime.setChecksSuspended(
                snapshot != null
                        && snapshot.holdsPinnedLock()
                        && snapshot.postgres().mayBePrimary());
        ReadBalance active = balanceInFile();
        if (balance != null && balance != active) {
            return "the load balancing algorithm has changed";
        }
        return switch (runtime.reconcile(slots, members)) {
            case Reconciliation.Done(ProxySlots now, int commands) -> {
                if (commands > 0) {
                    LOG.info(
                            "updated the servers of HAProxy: {}",
                            members.stream().map(ProxyMember::name).toList());
                }
                write(now, active);
                yield null;
            }
            case Reconciliation.ReloadNeeded(String reason, ProxySlots now) -> {
                write(now, active);
                yield reason;
            }
            case Reconciliation.Failed(String reason) -> throw new IOException(reason);
        };
    }

    /// The file always has the algorithm of the process that was started last.
    private ReadBalance balanceInFile() throws IOException {
        String text = Objects.requireNonNullElse(DurableFiles.readOrNull(file), "");
        return Stream.of(ReadBalance.values())
                .filter(it -> text.contains("    balance " + it.algorithm() + "\n"))
                .findFirst()
                .orElse(settings.reads());
    }

    private void write(ProxySlots now, ReadBalance reads) throws IOException {
        slots = now;
        boolean _ =
                DurableFiles.replace(
                        file,
                        isPooled()
                                ? HaproxyConfig.renderPooledWithoutLog(
                                        settings.withReads(reads), now)
                                : HaproxyConfig.renderWithoutLog(settings.withReads(reads), now));
    }

    private List<ProxyMember> members(boolean isRunning) throws UnknownHostException {
        Snapshot snapshot = snapshots.get();
        ClusterView view = snapshot == null ? null : snapshot.routingView();
        List<ProxyMember> members = new ArrayList<>();
        for (Member member : view == null ? List.<Member>of() : view.members()) {
            HostPort server = HostPort.ofUrl(member.connUrl(), 5432);
            HostPort api = HostPort.ofUrl(member.apiUrl(), 5432);
            HostPort pooler =
                    member.proxyUrl() == null ? null : HostPort.ofUrl(member.proxyUrl(), 5432);
            if (server != null && api != null && (pooler != null || !isPooled())) {
                members.add(
                        new ProxyMember(
                                member.name().value(),
                                lookedUp(server.host(), isRunning),
                                server.port(),
                                api.port(),
                                pooler == null ? ProxyMember.DEFAULT_POOLER_PORT : pooler.port()));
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
        try {
            // The next agent may be of a release that would never resume the checks.
            runtime.setChecksSuspended(false);
        } catch (IOException notRunning) {
            LOG.debug("The health checks of {} were not resumed", name(), notRunning);
        }
    }
}
