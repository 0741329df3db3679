package io.tamada.features.backup.rebuild;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalSegment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the log of a [RebuildServer] says about a recovery.
///
/// @param lastCommit the time of the last transaction that was replayed; null if there was none.
/// @param newTimeline the timeline that the server has begun; 0 if it was not promoted.
/// @param lastRestored the last segment that was read from the archive; empty if there was none.
/// @param firstAbsent the position at which the recovery has asked for a segment that the archive
///     does not have. PostgreSQL asks only after it has read all valid WAL before that position.
/// @param missedTarget whether the WAL has ended before the recovery target.
/// @param problems the latest errors.
public record RebuildLog(
        @Nullable Instant lastCommit,
        int newTimeline,
        String lastRestored,
        Lsn firstAbsent,
        boolean missedTarget,
        List<String> problems) {

    /// The `restore_command` prints this text before the name of a file that is not archived.
    static final String ABSENT = "not in the archive: ";

    private static final int MAX_PROBLEMS = 4;
    private static final Pattern COMMIT =
            Pattern.compile("LOG: +last completed transaction was at log time (\\S+) (\\S+)\\+00");
    private static final Pattern TIMELINE =
            Pattern.compile("LOG: +selected new timeline ID: (\\d+)");
    private static final Pattern RESTORED =
            Pattern.compile("LOG: +restored log file \"([0-9A-F]{24})\" from archive");
    private static final Pattern PROBLEM =
            Pattern.compile(
                    "(ERROR|FATAL|PANIC|postgres): |LOG: +(invalid|incorrect|record with|unexpected|there is no contrecord)");

    public RebuildLog {
        problems = List.copyOf(problems);
    }

    /// @param lines the log, in English, in UTC and without a line prefix.
    static RebuildLog parse(Stream<String> lines, long segmentSize) {
        Instant lastCommit = null;
        int timeline = 0;
        String restored = "";
        long absent = 0;
        boolean missedTarget = false;
        List<String> problems = new ArrayList<>();
        for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
            String line = each.next();
            Matcher commit = COMMIT.matcher(line);
            Matcher selected = TIMELINE.matcher(line);
            Matcher segment = RESTORED.matcher(line);
            if (commit.matches()) {
                lastCommit = Instant.parse(commit.group(1) + "T" + commit.group(2) + "Z");
            } else if (selected.matches()) {
                timeline = Integer.parseInt(selected.group(1));
            } else if (segment.matches()) {
                restored = segment.group(1);
            } else if (line.startsWith(ABSENT)) {
                // Earlier positions are requests for a timeline that had not begun there yet.
                WalSegment missing = WalSegment.parse(line.substring(ABSENT.length()), segmentSize);
                absent = missing == null ? absent : Math.max(absent, missing.start().value());
            } else if (PROBLEM.matcher(line).lookingAt()) {
                missedTarget |= line.contains("recovery ended before configured recovery target");
                problems.add(line.replaceAll("\\s+", " "));
                if (problems.size() > MAX_PROBLEMS) {
                    problems.removeFirst();
                }
            }
        }
        return new RebuildLog(
                lastCommit, timeline, restored, new Lsn(absent), missedTarget, problems);
    }

    /// Whether all WAL before this position was replayed. A recovery without a target also ends,
    /// and in success, at a segment that is missing or damaged.
    boolean hasReached(Lsn end) {
        return !firstAbsent.isBefore(end);
    }

    /// Returns the result of this recovery, which has continued an earlier one.
    RebuildLog after(RebuildLog earlier) {
        return new RebuildLog(
                lastCommit == null ? earlier.lastCommit : lastCommit,
                newTimeline,
                lastRestored,
                firstAbsent,
                earlier.missedTarget,
                problems);
    }
}
