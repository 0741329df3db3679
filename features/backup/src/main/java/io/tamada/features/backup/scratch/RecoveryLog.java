package io.tamada.features.backup.scratch;

import io.tamada.features.backup.catalog.WalSegment;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives from the log of a temporary server how its recovery has ended.
final class RecoveryLog {

    /// The `restore_command` writes these prefixes, followed by the name of a file.
    static final String ABSENT = "not in the archive: ";

    static final String UNREADABLE = "cannot be read from the archive: ";

    private static final Pattern FATAL = Pattern.compile("] (?:FATAL|PANIC): +(.*)");
    private static final Pattern RESTORED = Pattern.compile("restored log file \"(\\w{24})\"");
    private static final String ENDED_EARLY = "ends? before|ended before";

    private final WalSegment lastArchived;

    private @Nullable WalSegment lastRestored;

    /// The segment that the recovery has requested in vain after its last segment.
    private @Nullable WalSegment absent;

    private @Nullable String unreadable;
    private String toolError = "";
    private String fatal = "";

    /// @param lastArchived the last segment that the archive has along the recovered timeline.
    RecoveryLog(WalSegment lastArchived) {
        this.lastArchived = lastArchived;
    }

    void add(String line) {
        Matcher restored = RESTORED.matcher(line);
        Matcher failure = FATAL.matcher(line);
        if (line.startsWith(ABSENT)) {
            absent = later(absent, line.substring(ABSENT.length()));
        } else if (line.startsWith(UNREADABLE) && unreadable == null) {
            unreadable = line.substring(UNREADABLE.length());
        } else if (unreadable == null && (line.startsWith("ERROR: [") || isContinuation(line))) {
            toolError += line + "\n";
        } else if (restored.find()) {
            lastRestored = later(lastRestored, restored.group(1));
        } else if (fatal.isEmpty() && failure.find()) {
            fatal = failure.group(1);
        }
    }

    private boolean isContinuation(String line) {
        return !toolError.isEmpty() && line.startsWith(" ");
    }

    private @Nullable WalSegment later(@Nullable WalSegment known, String name) {
        WalSegment segment = WalSegment.parse(name, lastArchived.size());
        return segment != null && (known == null || segment.number() > known.number())
                ? segment
                : known;
    }

    /// Whether the recovery has replayed the whole archive. It has then requested the next
    /// segment, which it does not do after an invalid record.
    boolean hasReachedEnd() {
        return absent != null && absent.number() > lastArchived.number();
    }

    /// Explains why the server has exited, or why it has not reached the end of the archive.
    ///
    /// @param summary shortens an error of pgBackRest, and redacts it.
    String cause(UnaryOperator<String> summary) {
        if (unreadable != null) {
            return "The WAL file %s is damaged or cannot be read from the repository: %s"
                    .formatted(unreadable, summary.apply(toolError));
        } else if (fatal.contains("symbolic link \"pg_tblspc/")) {
            return "A tablespace was created after the backup. A temporary server cannot replay this, because it would overwrite the tablespace of this member. Use a backup that was taken after CREATE TABLESPACE.";
        } else if (!fatal.isEmpty() && !Pattern.compile(ENDED_EARLY).matcher(fatal).find()) {
            return "PostgreSQL has stopped the recovery: " + fatal;
        } else if (hasReachedEnd()) {
            return "The archive ends before the target, or has no commit after it. To restore all archived WAL of this timeline, use --at latest --timeline %d."
                    .formatted(lastArchived.timeline());
        } else if (absent != null
                && (lastRestored == null || absent.number() > lastRestored.number())) {
            return "The recovery has ended early, because the WAL segment %s is missing from the archive."
                    .formatted(absent);
        }
        return lastRestored == null
                ? "The temporary server has exited before it replayed any WAL."
                : "The recovery has ended early, in the WAL segment %s. The segment is damaged, or a process of the server was killed."
                        .formatted(lastRestored);
    }
}
