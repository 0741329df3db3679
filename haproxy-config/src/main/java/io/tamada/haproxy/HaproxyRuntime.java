package io.tamada.haproxy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A client for the runtime socket of a running HAProxy (`stats socket … level admin`).
///
/// Each command uses its own connection and the same timeout. HAProxy closes the connection after
/// its response.
public final class HaproxyRuntime {

    /// This is far above the state of a thousand servers; a peer that sends more is not HAProxy.
    private static final int MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

    /// Makes HAProxy put `[n]: ` before what it says, n as in syslog: 3 is an error.
    private static final String WITH_SEVERITY = "set severity-output number; ";

    private static final String ERROR_MARK = "[3]: ";
    private static final String UNKNOWN_COMMAND = "[6]: Unknown command";

    private final Path socket;
    private final Duration timeout;

    public HaproxyRuntime(Path socket, Duration timeout) {
        this.socket = socket;
        this.timeout = timeout;
    }

    /// Updates the proxy to the wanted members, and verifies the result.
    ///
    /// @param known the slots of the last [Reconciliation.Done], or empty ones
    public Reconciliation reconcile(ProxySlots known, List<ProxyMember> wanted) {
        ProxyPlan plan;
        try {
            plan = ProxyPlan.between(servers(), known, wanted);
        } catch (IOException | IllegalArgumentException unreadable) {
            return new Reconciliation.Failed(reason(unreadable));
        }
        return switch (plan) {
            case ProxyPlan.ReloadNeeded(var reason, var after) ->
                    new Reconciliation.ReloadNeeded(reason, after);
            case ProxyPlan.Commands(var commands, var after) -> run(commands, after, wanted);
        };
    }

    /// Marks one member as the primary until the next health checks. The other servers of the
    /// read-write backend are marked down, which closes their sessions.
    public void markPrimary(ProxySlots slots, String primary) {
        slots.taken()
                .forEach((slot, member) -> {
                    var _ =
                            send(
                                    "set server %s/%s health %s"
                                            .formatted(
                                                    ProxyBackend.PRIMARY.label(),
                                                    ProxySlots.serverName(slot),
                                                    member.name().equals(primary) ? "up" : "down"));
                });
    }

    /// Suspends the health checks of the servers that take writers, or resumes all checks.
    ///
    /// @throws IOException if HAProxy is unreachable.
    public void setChecksSuspended(boolean suspended) throws IOException {
        for (ServerState server : servers()) {
            String command = server.checkCommand(suspended);
            if (command != null && send(command) instanceof RuntimeResponse.Failed(var reason)) {
                throw new IOException(reason);
            }
        }
    }

    /// Sends one command and returns HAProxy's response.
    public RuntimeResponse send(String command) {
        try {
            String text = exchange(WITH_SEVERITY + command).strip();
            return text.startsWith(ERROR_MARK) || text.startsWith(UNKNOWN_COMMAND)
                    ? new RuntimeResponse.Failed(
                            command + ": " + text.lines().findFirst().orElse(""))
                    : new RuntimeResponse.Text(text);
        } catch (IOException failed) {
            return new RuntimeResponse.Failed(command + ": " + reason(failed));
        }
    }

    /// The servers of both backends.
    ///
    /// @throws IOException if HAProxy is unreachable
    /// @throws IllegalArgumentException when its answer cannot be read
    public List<ServerState> servers() throws IOException {
        return ServerState.parse(exchange("show servers state"));
    }

    /// The sessions of a read-only backend include those that went to the proxy's own site.
    ///
    /// @throws IOException if HAProxy is unreachable, or does not have this backend.
    public BackendLoad load(ProxyBackend backend) throws IOException {
        String statistics = exchange("show stat");
        BackendLoad load = BackendLoad.parse(statistics, backend);
        if (load == null) {
            throw new IOException("HAProxy has no backend " + backend.label());
        }
        BackendLoad local =
                switch (backend) {
                    case REPLICAS -> BackendLoad.parse(statistics, ProxyBackend.LOCAL_REPLICAS);
                    case READ_POOLERS ->
                            BackendLoad.parse(statistics, ProxyBackend.LOCAL_READ_POOLERS);
                    default -> null;
                };
        return local == null
                ? load
                : new BackendLoad(load.activeServers(), load.sessions() + local.sessions());
    }

    private Reconciliation run(List<String> commands, ProxySlots after, List<ProxyMember> wanted) {
        for (String command : commands) {
            if (send(command) instanceof RuntimeResponse.Failed(var reason)) {
                return new Reconciliation.Failed(reason);
            }
        }
        if (!commands.isEmpty()) {
            // HAProxy reports a refused address like an accepted one, so the state is read again.
            try {
                var rest = ProxyPlan.between(servers(), after, wanted);
                if (!(rest instanceof ProxyPlan.Commands(var left, _)) || !left.isEmpty()) {
                    return new Reconciliation.Failed("HAProxy did not apply every change: " + rest);
                }
            } catch (IOException | IllegalArgumentException unreadable) {
                return new Reconciliation.Failed(reason(unreadable));
            }
        }
        return new Reconciliation.Done(after, commands.size());
    }

    private String exchange(String command) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        try (var selector = Selector.open();
                var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            // A Unix socket connects at once or fails; there is no half-open state to wait for.
            channel.connect(UnixDomainSocketAddress.of(socket));
            SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
            var request = ByteBuffer.wrap((command + "\n").getBytes(StandardCharsets.UTF_8));
            while (request.hasRemaining()) {
                await(selector, deadlineNanos);
                channel.write(request);
            }
            key.interestOps(SelectionKey.OP_READ);
            return read(channel, selector, deadlineNanos);
        }
    }

    private String read(SocketChannel channel, Selector selector, long deadlineNanos)
            throws IOException {
        var answer = new ByteArrayOutputStream();
        var buffer = ByteBuffer.allocate(16 * 1024);
        while (true) {
            await(selector, deadlineNanos);
            int count = channel.read(buffer);
            if (count < 0) {
                return answer.toString(StandardCharsets.UTF_8);
            }
            answer.write(buffer.array(), 0, buffer.position());
            buffer.clear();
            if (answer.size() > MAX_RESPONSE_BYTES) {
                throw new IOException("the response exceeds " + MAX_RESPONSE_BYTES + " bytes");
            }
        }
    }

    private void await(Selector selector, long deadlineNanos) throws IOException {
        long millis = Math.ceilDiv(deadlineNanos - System.nanoTime(), 1_000_000L);
        if (millis <= 0 || (selector.select(millis) == 0 && System.nanoTime() >= deadlineNanos)) {
            throw new IOException("no response within " + timeout.toMillis() + " ms");
        }
        selector.selectedKeys().clear();
    }

    private String reason(Exception failure) {
        return "HAProxy at " + socket + ": " + failure.getMessage();
    }
}
