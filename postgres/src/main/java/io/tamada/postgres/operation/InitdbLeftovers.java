package io.tamada.postgres.operation;

import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles what is in the data directory after an interrupted initdb or `bootstrap.method` command.
/// The files are removed so that the bootstrap can start again, unless an operator has restored a
/// backup there in the meantime.
public final class InitdbLeftovers {

    private static final Logger LOG = LoggerFactory.getLogger(InitdbLeftovers.class);

    private static final int IDENTIFIER_BYTES = 8;

    private InitdbLeftovers() {}

    /// Removes the leftovers, if there are any.
    ///
    /// @return why they are kept, with the commands to run; null on success.
    public static @Nullable String remove(InstanceSettings settings, StateDirectory state)
            throws IOException {
        if (state.marked() != Mark.INITDB) {
            return null;
        }
        RunningLeftovers.end(settings);
        Path data = settings.dataDirectory();
        if (Files.exists(data.resolve("global/pg_control"))
                && !isOfInitdbSince(state.markedAt(Mark.INITDB), data)) {
            return ("%s contains a database cluster that the interrupted bootstrap may not"
                            + " have created; nothing was changed. To use this data, run: rm %s. To"
                            + " bootstrap again, run: mv %s %s.old")
                    .formatted(data, state.markFile(Mark.INITDB), data, data);
        }
        LOG.warn("Removing the files that an interrupted initdb left in {}", data);
        InitdbRun.removeLeftovers(settings, state);
        return null;
    }

    /// Whether initdb has made this instance since then, and no server has run on it. A system
    /// identifier begins with the second in which initdb made it (PostgreSQL, BootStrapXLOG), and
    /// stays the same in every backup; a postmaster leaves its options; a base backup that no
    /// server has run on yet has its label.
    private static boolean isOfInitdbSince(Instant marked, Path data) throws IOException {
        byte[] start;
        try (var file = Files.newInputStream(data.resolve("global/pg_control"))) {
            start = file.readNBytes(IDENTIFIER_BYTES);
        }
        if (start.length < IDENTIFIER_BYTES
                || Files.exists(data.resolve("postmaster.opts"))
                || Files.exists(data.resolve("backup_label"))) {
            return false;
        }
        long identifier = ByteBuffer.wrap(start).order(ByteOrder.nativeOrder()).getLong();
        return (identifier >>> 32) >= marked.getEpochSecond();
    }
}
