package io.tamada.features.imports.server;

import io.tamada.command.ReadableUnits;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The free space of the leader. An import stops before it fills a disk that the cluster needs.
///
/// @param directories those of the data, of the WAL and of the agent.
public record ImportDisk(List<Path> directories) {

    private static final long MIN_RESERVE_BYTES = 64L << 20;
    private static final long MAX_RESERVE_BYTES = 2L << 30;

    public static ImportDisk of(InstanceSettings server) {
        return new ImportDisk(
                List.of(
                        server.dataDirectory(),
                        server.dataDirectory().resolve("pg_wal"),
                        server.stateDirectory()));
    }

    /// Returns the space that an import may use in a directory. A twentieth of the disk stays free.
    public static long usableBytes(Path directory) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        return disk.getUsableSpace()
                - Math.clamp(disk.getTotalSpace() / 20, MIN_RESERVE_BYTES, MAX_RESERVE_BYTES);
    }

    public void requireSpace() throws IOException {
        for (Path directory : directories) {
            if (Files.exists(directory) && usableBytes(directory) < 0) {
                throw new ImportFailure(
                        "The disk of %s is almost full, with %s free. Add disk space, and start the import again."
                                .formatted(
                                        directory,
                                        ReadableUnits.bytes(
                                                Files.getFileStore(directory).getUsableSpace())));
            }
        }
    }
}
