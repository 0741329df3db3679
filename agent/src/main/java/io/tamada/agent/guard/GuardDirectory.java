package io.tamada.agent.guard;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The private directory in which a guard keeps its socket and its PID file.
record GuardDirectory(Path directory) {

    /// The capacity of `sun_path` without the terminating zero byte; see unix(7).
    private static final int MAX_ADDRESS_LENGTH = 107;

    private static final Path PROC = Path.of("/proc");

    /// Connects to the guard of this version.
    ///
    /// @throws IOException if no guard is listening.
    SocketChannel connect() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(address(GuardFrames.SOCKET)));
    }

    /// If the socket's path is too long for an address, a shorter path through `/proc` is used.
    /// This works because the directory is the guard's working directory.
    private Path address(String socket) throws IOException {
        Path direct = directory.resolve(socket);
        return direct.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_ADDRESS_LENGTH
                ? direct
                : PROC.resolve(Long.toString(pid())).resolve("cwd").resolve(socket);
    }

    /// Reads the PID that the guard of this version has written.
    long pid() throws IOException {
        String text = Files.readString(directory.resolve(GuardFrames.PID)).strip();
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException torn) {
            throw new IOException("no pid in " + directory.resolve(GuardFrames.PID), torn);
        }
    }

    /// Whether the PID still belongs to a guard.
    static boolean isGuard(long pid) {
        try {
            String program =
                    Files.readSymbolicLink(PROC.resolve(Long.toString(pid)).resolve("exe"))
                            .toString();
            return pid > 1 && program.contains("/" + GuardBinary.NAME);
        } catch (IOException gone) {
            return false;
        }
    }

    /// Returns the sockets of guards of other versions, which an agent of another release has left.
    List<UnixDomainSocketAddress> strangers() {
        List<UnixDomainSocketAddress> found = new ArrayList<>();
        try (DirectoryStream<Path> sockets =
                Files.newDirectoryStream(directory, GuardFrames.SOCKET_PREFIX + "*")) {
            for (Path socket : sockets) {
                if (!socket.getFileName().toString().equals(GuardFrames.SOCKET)) {
                    found.add(UnixDomainSocketAddress.of(socket));
                }
            }
        } catch (IOException | DirectoryIteratorException nothingThere) {
            return found;
        }
        return found;
    }
}
