package io.tamada.cli.demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// How many nodes a running demo is to have, told from another shell by a file.
final class SizeOrder {

    private static final String PROCESS = "demo.pid";
    private static final String SIZE = "size";

    private final DemoDirectory directory;

    SizeOrder(DemoDirectory directory) {
        this.directory = directory;
    }

    /// From now on this demo can be found.
    void open() throws DemoFailure {
        try {
            directory.file(PROCESS, ProcessHandle.current().pid() + "\n");
        } catch (IOException unwritable) {
            throw new DemoFailure("cannot write the demo's files: " + unwritable, unwritable);
        }
    }

    /// The size that was ordered; `usual` when nobody has.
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

    /// Tells the demo that runs on this machine, the youngest if there are several.
    ///
    /// @param base where demos have their directories.
    /// @return the directory of that demo; null when none runs.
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
