package io.tamada.features.backup.diverged;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.changes.CommitCounter;
import io.tamada.features.backup.changes.LiveNames;
import io.tamada.features.backup.wal.WalReader;
import io.tamada.features.backup.wal.WalRecord;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.postgres.diverged.SegmentFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads kept WAL as far as a recovery would.
public final class KeptWalReader {

    private static final int BUFFER_BYTES = 64 << 10;

    private final CommitCounter counter;
    private WalReader reader = new WalReader(this::accept);
    private @Nullable Lsn previous;
    private boolean hasEnded;

    private KeptWalReader(CommitCounter counter) {
        this.counter = counter;
    }

    public static WalContents read(KeptWal kept, LiveNames names) throws IOException {
        var counter = new CommitCounter(kept.fork(), names);
        List<SegmentFile> segments = kept.segments();
        List<String> omissions = new ArrayList<>();
        if (!segments.isEmpty() && segments.getFirst().start().isAfter(kept.fork())) {
            omissions.add(
                    "The server had already removed the WAL before %s."
                            .formatted(segments.getFirst().start()));
        }
        SegmentFile last = new KeptWalReader(counter).readAll(segments, kept.fork());
        if (last != null && !last.equals(segments.getLast())) {
            omissions.add(
                    "The WAL is damaged or has a gap in or after the segment %s."
                            .formatted(last.name()));
        }
        if (kept.shortfall() != null) {
            omissions.add(
                    "%s was not kept, because %s."
                            .formatted(
                                    segments.isEmpty() ? "The WAL" : "The end of the WAL",
                                    kept.shortfall()));
        }
        if (counter.hasForgottenChanges()) {
            omissions.add(
                    "Transactions with very many subtransactions or tables were examined only in part.");
        }
        return new WalContents(kept.keptAt(), counter.summary(), omissions);
    }

    /// Returns the segment in which the valid WAL ends, or null if there is no segment.
    private @Nullable SegmentFile readAll(List<SegmentFile> segments, Lsn fork) throws IOException {
        SegmentFile last = null;
        for (SegmentFile file : segments) {
            if (last != null && (hasEnded || !file.follows(last))) {
                if (file.start().isAfter(fork)) {
                    break;
                }
                // A flaw before the fork must not hide what follows the fork.
                reader = new WalReader(this::accept);
                previous = null;
                hasEnded = false;
            }
            last = file;
            try (InputStream in =
                    new BufferedInputStream(Files.newInputStream(file.path()), BUFFER_BYTES)) {
                boolean isComplete = reader.read(segmentOf(file), in);
                hasEnded |= !isComplete;
            }
        }
        return last;
    }

    /// A standby writes into recycled files, so its last page can end with intact older records.
    private void accept(WalRecord record) {
        hasEnded |= previous != null && !record.previous().equals(previous);
        if (!hasEnded) {
            previous = record.position();
            counter.accept(record);
        }
    }

    static WalSegment segmentOf(SegmentFile file) {
        return Objects.requireNonNull(WalSegment.parse(file.name(), file.size()));
    }
}
