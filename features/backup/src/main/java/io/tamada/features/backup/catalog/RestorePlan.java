package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/// The backup and the timeline with which a target is reached.
///
/// Both are always given to pgBackRest. By itself, it takes the newest backup even if that is on an
/// abandoned timeline, and PostgreSQL stops at the first timeline whose history file is missing.
public record RestorePlan(String backupLabel, int timeline, RestoreTarget target) {

    private static final DateTimeFormatter TARGET_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSS'+00'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// Returns the options of `pgbackrest restore` that recover to the target and then promote.
    public List<String> options() {
        String set = "--set=" + backupLabel;
        String along = "--target-timeline=" + timeline;
        String promote = "--target-action=promote";
        return switch (target) {
            case RestoreTarget.AtTime(Instant time) ->
                    List.of(
                            set,
                            along,
                            promote,
                            "--type=time",
                            "--target=" + TARGET_TIME.format(time));
            case RestoreTarget.AtLsn(Lsn position) ->
                    List.of(
                            set,
                            along,
                            promote,
                            "--type=lsn",
                            "--target=" + position,
                            "--target-exclusive");
            case RestoreTarget.AtBackup _ -> List.of(set, promote, "--type=immediate");
            case RestoreTarget.Latest _ -> List.of(set, along);
        };
    }
}
