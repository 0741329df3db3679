package io.tamada.platform.process;

import io.tamada.platform.os.Privileges;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The connection to `tamada-address`, which changes the addresses of this machine for the
/// unprivileged agent. An agent that is started as root has it as a child process. Under systemd,
/// it is behind a socket.
public final class AddressProgram {

    public static final String NAME = "tamada-address";

    private static final Path SOCKET = Path.of("/run/tamada-address.sock");

    /// This field is static because only the start of the process can create the helper.
    private static final AtomicReference<@Nullable Process> CHILD = new AtomicReference<>();

    private record HelperStreams(BufferedReader in, OutputStream out) {}

    private @Nullable HelperStreams streams;

    /// Must be called before the process drops its privileges. The child exits with the process.
    public static void startIfRoot(Path program) {
        try {
            if (Privileges.isRoot()) {
                var builder = new ProcessBuilder(program.toString()).directory(new File("/"));
                builder.environment().clear();
                CHILD.set(builder.redirectError(ProcessBuilder.Redirect.DISCARD).start());
            }
        } catch (IOException _) {
            // Only a cluster with a virtual IP address needs it, and reports its absence.
        }
    }

    /// Returns what follows `ok` in the response.
    ///
    /// @throws IOException with the reason, if the helper is missing or has refused the request.
    public synchronized String send(String request) throws IOException {
        HelperStreams open = streams == null ? connect() : streams;
        streams = null;
        open.out().write((request + "\n").getBytes(StandardCharsets.US_ASCII));
        open.out().flush();
        String response = open.in().readLine();
        if (response == null) {
            open.in().close();
            throw new IOException(NAME + " has exited");
        }
        streams = open;
        if (!response.startsWith("ok")) {
            throw new IOException(response.replaceFirst("^error ", ""));
        }
        return response.substring("ok".length()).strip();
    }

    private static HelperStreams connect() throws IOException {
        Process child = CHILD.get();
        if (child != null && child.isAlive()) {
            return new HelperStreams(
                    child.inputReader(StandardCharsets.US_ASCII), child.getOutputStream());
        }
        try {
            SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(SOCKET));
            return new HelperStreams(
                    new BufferedReader(Channels.newReader(channel, StandardCharsets.US_ASCII)),
                    Channels.newOutputStream(channel));
        } catch (IOException failure) {
            throw new IOException(
                    "the agent may not change addresses: run systemctl start tamada-address.socket, or start the agent as root; the container image does not support a virtual IP address",
                    failure);
        }
    }
}
