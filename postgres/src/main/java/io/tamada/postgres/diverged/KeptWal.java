package io.tamada.postgres.diverged;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.TimelineFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The WAL that was kept of one abandoned timeline. Its directory has the segments under their
/// original names, and the history file of the timeline.
///
/// @param system the system identifier of the cluster.
/// @param fork the position after which the WAL is not part of the cluster's history.
/// @param isForkExact false if the timelines may have diverged at a later position.
/// @param keptAt when WAL was last added.
/// @param bytes the space that the segments take.
/// @param shortfall why the end of the WAL was not kept; null if it was.
public record KeptWal(
        Path directory,
        String system,
        Timeline timeline,
        Lsn fork,
        boolean isForkExact,
        Instant keptAt,
        long bytes,
        @Nullable String shortfall) {

    /// Returns the name by which the operator selects this WAL.
    public String name() {
        return String.valueOf(directory.getFileName());
    }

    /// Returns the segments in order. The first ones can precede the fork.
    public List<SegmentFile> segments() throws IOException {
        return SegmentFile.list(directory, timeline, history());
    }

    public TimelineHistory history() throws IOException {
        String text = DurableFiles.readOrNull(directory.resolve(historyFileName(timeline)));
        try {
            return text == null ? TimelineHistory.EMPTY : TimelineFiles.parse(text);
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            throw new IOException("the history file in " + directory + " is damaged", damaged);
        }
    }

    static String historyFileName(Timeline timeline) {
        return "%08X.history".formatted(timeline.id());
    }
}
