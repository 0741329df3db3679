package io.tamada.features.backup.recovery;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.WalSegment;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Derives from the log of one run of a server how far its recovery has come, and whether that is
/// the planned point. The log is in English, and its lines have no prefix.
final class RecoveryLog {

    /// The `restore_command` writes these prefixes, followed by the name of a file.
    static final String ABSENT = "not in the archive: ";

    static final String UNREADABLE = "cannot be read from the archive: ";

    private static final int MAX_STARTUP_MESSAGES = 50;
    private static final String TIME = "(\\d{4}-\\d\\d-\\d\\d) ([0-9:.]+[+-][0-9:]+)";
    private static final String LSN = "(\\p{XDigit}+/\\p{XDigit}+)";
    private static final Pattern MESSAGE = Pattern.compile("(LOG|WARNING|FATAL|PANIC): +(.*)");
    private static final Pattern RESTORED = Pattern.compile("restored log file \"(\\w{24})\".*");
    private static final Pattern LAST_COMMIT =
            Pattern.compile("last completed transaction was at log time " + TIME);
    private static final Pattern LAST_RECORD = Pattern.compile("redo done at " + LSN + ".*");
    private static final Pattern TIMELINE = Pattern.compile("selected new timeline ID: (\\d+)");
    private static final Pattern STOP_TIME =
            Pattern.compile("recovery stopping before \\w+ of transaction \\d+, time " + TIME);
    private static final Pattern STOP_LSN =
            Pattern.compile("recovery stopping \\w+ WAL location \\(LSN\\) \"" + LSN + "\"");
    private static final Pattern NEW_TABLESPACE =
            Pattern.compile("CONTEXT: +WAL redo at " + LSN + " for Tablespace/CREATE.*");
    private static final Pattern ENDED_EARLY = Pattern.compile("ends? before|ended before");

    private final RestorePlan plan;
    private final List<String> startup = new ArrayList<>();
    private boolean hasBegun;
    private @Nullable WalSegment lastRestored;

    /// The first segment that was read from another timeline than the plan says.
    private @Nullable WalSegment strayed;

    /// The latest segment that the recovery has requested in vain.
    private @Nullable WalSegment absent;

    private @Nullable String unreadable;
    private String toolError = "";
    private String fatal = "";
    private @Nullable Instant lastCommit;
    private @Nullable Lsn lastRecord;
    private @Nullable Instant stopTime;
    private @Nullable Lsn stopPosition;
    private @Nullable Lsn failedTablespace;
    private boolean stoppedAtConsistency;
    private int newTimeline;
    private boolean hasEnded;
    private boolean lacksLimit;

    RecoveryLog(RestorePlan plan) {
        this.plan = plan;
    }

    void add(String line) {
        Matcher message = MESSAGE.matcher(line);
        Matcher tablespace = NEW_TABLESPACE.matcher(line);
        if (line.startsWith(ABSENT)) {
            absent = later(absent, segment(line.substring(ABSENT.length())));
        } else if (line.startsWith(UNREADABLE) && unreadable == null) {
            unreadable = line.substring(UNREADABLE.length());
        } else if (unreadable == null
                && (line.startsWith("ERROR: [")
                        || (!toolError.isEmpty() && line.startsWith(" ")))) {
            toolError += line + "\n";
        } else if (!fatal.isEmpty() && tablespace.matches()) {
            failedTablespace = Lsn.parse(tablespace.group(1));
        } else if (message.matches()) {
            if (fatal.isEmpty() && List.of("FATAL", "PANIC").contains(message.group(1))) {
                fatal = message.group(2);
            }
            addMessage(message.group(2));
        }
    }

    private void addMessage(String text) {
        hasBegun |= text.startsWith("database system was");
        if (!hasBegun && startup.size() < MAX_STARTUP_MESSAGES) {
            startup.add(text);
        }
        when(RESTORED, text, it -> addRestored(segment(it.group(1))));
        when(LAST_COMMIT, text, it -> lastCommit = time(it));
        when(STOP_TIME, text, it -> stopTime = time(it));
        when(LAST_RECORD, text, it -> lastRecord = Lsn.parse(it.group(1)));
        when(STOP_LSN, text, it -> stopPosition = Lsn.parse(it.group(1)));
        when(TIMELINE, text, it -> newTimeline = Integer.parseInt(it.group(1)));
        stoppedAtConsistency |= text.equals("recovery stopping after reaching consistency");
        lacksLimit |= text.startsWith("hot standby is not possible because");
        hasEnded |=
                text.equals("database system is ready to accept connections")
                        || text.equals("pausing at the end of recovery");
    }

    private static void when(Pattern pattern, String text, Consumer<Matcher> action) {
        Matcher match = pattern.matcher(text);
        if (match.matches()) {
            action.accept(match);
        }
    }

    private void addRestored(@Nullable WalSegment segment) {
        lastRestored = later(lastRestored, segment);
        if (strayed == null
                && segment != null
                && !segment.equals(plan.ancestry().segment(segment.number(), segment.size()))) {
            strayed = segment;
        }
    }

    private static Instant time(Matcher match) {
        return OffsetDateTime.parse(match.group(1) + "T" + match.group(2)).toInstant();
    }

    private @Nullable WalSegment segment(String name) {
        return WalSegment.parse(name, plan.catalog().segmentSize());
    }

    private static @Nullable WalSegment later(
            @Nullable WalSegment known, @Nullable WalSegment other) {
        return other != null && (known == null || other.number() > known.number()) ? other : known;
    }

    /// Whether the server has been promoted, or has paused at its target.
    boolean hasEnded() {
        return hasEnded;
    }

    /// Whether a hot standby waits for a higher value of a limit such as `max_connections`.
    boolean lacksLimit() {
        return lacksLimit;
    }

    /// Returns the messages of a server that has exited before it began to recover, latest first.
    List<String> startupFailure() {
        return hasBegun ? List.of() : startup.reversed();
    }

    /// Returns the record of a `CREATE TABLESPACE` whose replay has failed, or null.
    @Nullable Lsn failedTablespace() {
        return failedTablespace;
    }

    /// Returns 0 unless the server has been promoted.
    int newTimeline() {
        return newTimeline;
    }

    @Nullable Instant lastCommit() {
        return lastCommit;
    }

    @Nullable WalSegment lastRestored() {
        return lastRestored;
    }

    /// Returns the last record of the archive if all of it was replayed without finding the target,
    /// and null otherwise. PostgreSQL recognizes a target only by a later commit or record.
    @Nullable Lsn recordBeforeMissedTarget() {
        return fatal.startsWith("recovery ended before configured recovery target")
                        && hasReachedEnd()
                ? lastRecord
                : null;
    }

    /// Whether the recovery has replayed the whole archive. It has then requested the next
    /// segment, which it does not do after an invalid record.
    private boolean hasReachedEnd() {
        return absent != null && !absent.start().isBefore(plan.end());
    }

    /// Whether PostgreSQL has ended the recovery because of this stop. Without a target, it also
    /// ends, and in success, at a segment that is missing or damaged.
    boolean hasStoppedAt(RecoveryStop stop) {
        return hasEnded
                && switch (stop) {
                    case RecoveryStop.AfterTime(Instant time) ->
                            stopTime != null && stopTime.isAfter(time);
                    case RecoveryStop.BeforeRecord(Lsn position) ->
                            stopPosition != null && !stopPosition.isBefore(position);
                    case RecoveryStop.AfterRecord(Lsn position) -> position.equals(stopPosition);
                    case RecoveryStop.EndOfBackup _ -> stoppedAtConsistency;
                    case RecoveryStop.EndOfArchive _ -> hasReachedEnd();
                };
    }

    /// Returns why the WAL up to this position is not that of the planned timeline, or null if it
    /// is. PostgreSQL silently reads a segment of an ancestor if the right one is missing.
    @Nullable String whyOtherTimeline(Lsn reached) {
        return strayed != null && strayed.start().isBefore(reached)
                ? "The recovery has read the WAL segment %s, which does not belong to timeline %d."
                        .formatted(strayed, plan.timeline())
                : null;
    }

    /// Explains why the recovery has not reached its stop.
    ///
    /// @param summary shortens an error of pgBackRest, and redacts it.
    String cause(UnaryOperator<String> summary) {
        String progress =
                lastCommit == null
                        ? ""
                        : " The last commit that was replayed is from %s."
                                .formatted(RestoreTargets.shown(lastCommit));
        if (unreadable != null) {
            return "The WAL file %s is damaged or cannot be read from the repository: %s"
                    .formatted(unreadable, summary.apply(toolError));
        } else if (fatal.contains("symbolic link \"pg_tblspc/")) {
            return "A tablespace was created after the backup. This server cannot replay that, because it would overwrite the tablespace of the member. Use a backup that was taken after CREATE TABLESPACE. The leader takes one unless both schedules are off.";
        } else if (!hasBegun && !startup.isEmpty()) {
            return "PostgreSQL does not start: %s. If a setting is the cause, override it with --set NAME=VALUE."
                    .formatted(summary.apply(String.join("; ", startup)));
        } else if (!fatal.isEmpty() && !ENDED_EARLY.matcher(fatal).find()) {
            return "PostgreSQL has stopped the recovery: " + fatal;
        } else if (absent != null
                && !hasReachedEnd()
                && (lastRestored == null || absent.number() > lastRestored.number())) {
            return "The WAL segment %s is missing from the archive.%s".formatted(absent, progress);
        }
        return lastRestored == null
                ? "The server has exited before it replayed any WAL."
                : "It has ended in the WAL segment %s. The segment is damaged, or a process of the server was killed.%s"
                        .formatted(lastRestored, progress);
    }
}
