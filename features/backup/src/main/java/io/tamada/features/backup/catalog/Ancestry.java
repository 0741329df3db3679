package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A timeline and the timelines from which it descends, as its history file lists them.
///
/// @param forks the ancestors, oldest first.
public record Ancestry(int timeline, List<TimelineFork> forks) {

    /// PostgreSQL records this reason for the promotion of a standby.
    private static final String PROMOTION = "no recovery target specified";

    /// The point at which the history has left a timeline.
    public record TimelineFork(int parent, Lsn position, String reason) {

        /// Whether a recovery stopped here on purpose, and abandoned the rest of the parent.
        public boolean isRollback() {
            return !reason.equals(PROMOTION);
        }
    }

    public Ancestry {
        forks = List.copyOf(forks);
    }

    /// Returns null if the file is malformed, or is the placeholder of a skipped timeline.
    public static @Nullable Ancestry parse(int timeline, String historyFile) {
        List<TimelineFork> forks = new ArrayList<>();
        for (String line : historyFile.lines().map(String::strip).toList()) {
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] fields = line.split("\t", 3);
            if (fields.length < 2) {
                return null;
            }
            try {
                forks.add(
                        new TimelineFork(
                                Integer.parseInt(fields[0]),
                                Lsn.parse(fields[1]),
                                fields.length > 2 ? fields[2] : PROMOTION));
            } catch (IllegalArgumentException _) {
                return null;
            }
        }
        return forks.isEmpty() ? null : new Ancestry(timeline, forks);
    }

    /// Corrects the history file of a recovery that has stopped before a fork.
    ///
    /// PostgreSQL names `recovery_target_timeline` as the parent of the new timeline, even if the
    /// target is on an ancestor of that timeline. The file then claims WAL that was rolled back, so
    /// a diverged standby would be accepted, and the wrong segments would be sought in the archive.
    public static String withoutUnreachedTimelines(String history) {
        List<TimelineFork> forks = Objects.requireNonNull(parse(0, history)).forks();
        TimelineFork last = forks.getLast();
        StringBuilder text = new StringBuilder();
        for (TimelineFork fork : forks.subList(0, forks.size() - 1)) {
            if (!fork.position().isBefore(last.position())) {
                return text
                        + "%d\t%s\t%s\n".formatted(fork.parent(), last.position(), last.reason());
            }
            text.append("%d\t%s\t%s\n".formatted(fork.parent(), fork.position(), fork.reason()));
        }
        return history;
    }

    public static String fileName(int timeline) {
        return "%08X.history".formatted(timeline);
    }

    /// Returns the file from which recovery reads the segment with this number. A segment that
    /// contains a fork is read from the later timeline, which has a copy of its beginning.
    public WalSegment segment(long number, long size) {
        for (TimelineFork fork : forks) {
            if (number < fork.position().value() / size) {
                return new WalSegment(fork.parent(), number, size);
            }
        }
        return new WalSegment(timeline, number, size);
    }

    /// Returns the timeline that has begun at one of the forks.
    public int childOf(TimelineFork fork) {
        int next = forks.indexOf(fork) + 1;
        return next < forks.size() ? forks.get(next).parent() : timeline;
    }

    /// Returns the timeline on which the WAL just before this position was written.
    public int timelineBefore(Lsn position) {
        return forks.stream()
                .filter(fork -> !position.isAfter(fork.position()))
                .map(TimelineFork::parent)
                .findFirst()
                .orElse(timeline);
    }

    /// Whether the backup has ended within this history.
    public boolean includes(BackupEntry backup) {
        return backup.timeline() == timeline
                || forks.stream()
                        .anyMatch(fork ->
                                fork.parent() == backup.timeline()
                                        && !backup.stopLsn().isAfter(fork.position()));
    }
}
