package io.tamada.postgres.copy;

import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.files.WalSegments;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Removes the WAL that pg_rewind has undone. If the source no longer has the segment in which the
/// timelines diverge, recovery would read the old timeline's file of that segment instead, and
/// would replay the abandoned transactions in it.
final class AbandonedWal {

    private AbandonedWal() {}

    /// @param timeline the timeline of the source.
    static void remove(Path dataDirectory, Timeline timeline) throws IOException {
        TimelineHistory history = new TimelineFiles(dataDirectory).historyOf(timeline);
        if (!history.current().equals(timeline)) {
            return;
        }
        Path wal = dataDirectory.resolve("pg_wal");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(wal, "[0-9A-F]".repeat(24))) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                // A file that the source was removing during the rewind can be empty.
                var segments = new WalSegments(timeline, history, Math.max(1, Files.size(file)));
                String valid = segments.nameOf(segments.startOf(name));
                if (name.compareTo(valid) < 0 && Files.notExists(wal.resolve(valid))) {
                    boolean _ = DurableFiles.remove(file);
                }
            }
        }
    }
}
