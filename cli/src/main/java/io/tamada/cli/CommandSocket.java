package io.tamada.cli;

import io.tamada.agent.Wiring;
import io.tamada.config.AgentSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.platform.runtime.RequestThread;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts the connections of `tamada-client`, and serves one at a time. Between them, the only
/// cost is one thread that is blocked in `accept(2)`.
final class CommandSocket implements AutoCloseable {

    /// `locate.c` has the same name.
    static final String NAME = "commands.sock";

    /// A caller must send its request within this time. The next callers wait as long for a command
    /// to end. How long the command's own caller waits is decided in `client.c`.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /// Further callers are refused at once, because their turn would come too late.
    private static final int MAX_WAITING_CALLERS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(CommandSocket.class);

    private final Path dataDirectory;
    private final Path configFile;
    private final String build;
    private boolean isStarted;
    private boolean isClosed;
    private @Nullable ServerSocketChannel listener;

    /// @param build identifies the program. A caller of another build is not served.
    CommandSocket(Path dataDirectory, Path configFile, String build) {
        this.dataDirectory = dataDirectory;
        this.configFile = configFile.toAbsolutePath().normalize();
        this.build = build;
    }

    /// Works like [Wiring#run], and serves commands meanwhile. The training of the AOT cache does
    /// not use the launcher, which names the build, so the cache has no classes of commands.
    static int runAgent(
            AgentSettings settings,
            @Nullable Path configFile,
            @Nullable NodeServices node,
            @Nullable NodeSecret secret,
            Consumer<Snapshot> observer) {
        String build = System.getProperty("tamada.build");
        if (build == null || configFile == null) {
            return Wiring.run(settings, configFile, node, secret, observer);
        }
        try (var socket =
                new CommandSocket(settings.postgresql().dataDirectory(), configFile, build)) {
            // Once the HA loop runs, no other agent uses the state directory.
            return Wiring.run(
                    settings, configFile, node, secret, observer.andThen(_ -> socket.start()));
        }
    }

    /// Returns at once. Only the first call has an effect.
    void start() {
        if (isStarted) {
            return;
        }
        isStarted = true;
        try {
            var _ = RequestThread.start("command-socket", this::listen);
        } catch (IOException failure) {
            reportUnavailable(failure);
        }
    }

    private void listen() {
        try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            Path socket = InstanceSettings.stateDirectoryOf(dataDirectory).resolve(NAME);
            Files.deleteIfExists(socket);
            channel.bind(UnixDomainSocketAddress.of(socket), MAX_WAITING_CALLERS);
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
            if (register(channel)) {
                serve(channel, Files.getOwner(socket).getName());
            }
        } catch (IOException | InterruptedException | RuntimeException | LinkageError failure) {
            reportUnavailable(failure);
        }
    }

    private void serve(ServerSocketChannel channel, String owner)
            throws IOException, InterruptedException {
        CommandThreads threads = null;
        Thread running = null;
        while (true) {
            SocketChannel caller = channel.accept();
            // A command whose caller has given up still ends by its own timeouts.
            if (running != null && running.isAlive()) {
                caller.close();
                continue;
            }
            var hasRequest = new AtomicBoolean();
            threads = threads == null ? CommandThreads.create() : threads;
            running =
                    threads.start(new CommandSession(caller, build, configFile, owner, hasRequest));
            if (running == null || running.join(REQUEST_TIMEOUT) || !hasRequest.get()) {
                caller.close();
            }
        }
    }

    private synchronized boolean register(ServerSocketChannel channel) {
        listener = channel;
        return !isClosed;
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void reportUnavailable(Throwable failure) {
        if (!isClosed()) {
            LOG.info(
                    "commands such as tamada list will be slower, because the agent cannot listen on {} in its state directory: {}",
                    NAME,
                    failure.getMessage());
        }
    }

    /// The file remains, and refuses connections until the next agent replaces it.
    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            if (listener != null) {
                listener.close();
            }
        } catch (IOException _) {
            // The process is about to exit.
        }
    }
}
