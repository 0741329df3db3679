package io.tamada.demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Passes a new number of nodes from another shell to a running demo through a file.
record ResizeRequest(DemoDirectory directory) {

    private static final String PROCESS = "demo.pid";
    private static final String SIZE = "size";

    /// Writes the PID file by which other processes find this demo.
    void open() throws DemoFailure {
        try {
            directory.file(PROCESS, ProcessHandle.current().pid() + "\n");
        } catch (IOException unwritable) {
            throw new DemoFailure("cannot write the demo's files: " + unwritable, unwritable);
        }
    }

    /// Consumes and returns the requested size, or returns `usual` if there is no request.
    int given(int usual) {
        Path file = directory.root().resolve(SIZE);
        if (Files.notExists(file)) {
            return usual;
        }
        try {
            int size = Integer.parseInt(Files.readString(file).strip());
            Files.delete(file);
            return size;
        } catch (IOException | NumberFormatException torn) {
            return usual;
        }
    }

    /// Sends the request to the demo on this machine, or to the newest one if several are running.
    ///
    /// @param base the parent directory of all demo directories.
    /// @return the directory of that demo, or null if none is running.
    static @Nullable Path give(int size, Path base) throws IOException {
        Path youngest = null;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(base, "tamada-demo-*")) {
            for (Path demo : all) {
                if (isAlive(demo)
                        && (youngest == null
                                || Files.getLastModifiedTime(demo.resolve(PROCESS))
                                                .compareTo(
                                                        Files.getLastModifiedTime(
                                                                youngest.resolve(PROCESS)))
                                        > 0)) {
                    youngest = demo;
                }
            }
        }
        if (youngest != null) {
            Files.writeString(youngest.resolve(SIZE), size + "\n");
        }
        return youngest;
    }

    private static boolean isAlive(Path demo) {
        try {
            long pid = Long.parseLong(Files.readString(demo.resolve(PROCESS)).strip());
            return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
        } catch (IOException | NumberFormatException notOne) {
            return false;
        }
    }
}
