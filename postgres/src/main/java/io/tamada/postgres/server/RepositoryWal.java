package io.tamada.postgres.server;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Copies single WAL segments from the backup repository into `pg_wal`.
public final class RepositoryWal {

    /// Limits the disk space of the WAL that is fetched ahead of replay.
    public static final long READ_AHEAD_BYTES = 256L << 20;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final InstanceSettings settings;
    private final String logName;
    private final Path script;
    private final Path wal;

    public RepositoryWal(InstanceSettings settings, String logName) {
        this.settings = settings;
        this.logName = logName;
        this.script = settings.stateDirectory().resolve(ManagedArchiveCommand.RESTORE_SCRIPT);
        this.wal = settings.dataDirectory().resolve("pg_wal");
    }

    boolean exists() {
        return Files.exists(script);
    }

    /// Whether `pg_wal` has the whole segment. A partial or recycled one has no archive status.
    public boolean isPresent(String name) {
        return Files.exists(wal.resolve(name))
                && (Files.exists(status(name + ".done")) || Files.exists(status(name + ".ready")));
    }

    /// @return why the segment was not fetched, or null if it was.
    public @Nullable String fetch(String name, BooleanSupplier isWanted)
            throws InterruptedException {
        try {
            return copy(name, isWanted);
        } catch (IOException unwritable) {
            return FileFailure.text(unwritable);
        }
    }

    private @Nullable String copy(String name, BooleanSupplier isWanted)
            throws IOException, InterruptedException {
        // PostgreSQL removes files with this prefix after a crash.
        Path temporary = wal.resolve("xlogtemp." + name);
        Tool tool =
                Tool.start(
                        List.of(script.toString(), name, temporary.toString()),
                        CleanEnvironment.forTool(),
                        settings.dataDirectory(),
                        new StateDirectory(settings.stateDirectory()).toolLog(logName));
        try {
            boolean hasExited;
            do {
                hasExited = tool.await(POLL_INTERVAL);
                if (!isWanted.getAsBoolean()) {
                    return "the request was canceled";
                }
            } while (!hasExited);
            if (!tool.result().succeeded()) {
                return tool.result().lastLines();
            }
            try (FileChannel file = FileChannel.open(temporary)) {
                file.force(true);
            }
            Files.writeString(status(name + ".done"), "");
            Files.move(temporary, wal.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(wal);
            return null;
        } finally {
            tool.kill();
            Files.deleteIfExists(temporary);
        }
    }

    private Path status(String file) {
        return wal.resolve("archive_status").resolve(file);
    }
}
