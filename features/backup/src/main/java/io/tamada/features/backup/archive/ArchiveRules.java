package io.tamada.features.backup.archive;

import io.tamada.command.ReadableUnits;
import io.tamada.core.slot.ArchiveSlot;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which WAL is kept, archived later, or given up.
final class ArchiveRules {

    /// Unarchived WAL may take four fifths of the space that is available to it. The rest has to
    /// last until a checkpoint has removed the files.
    private static final int UNARCHIVED_PER_FREE_BYTE = 4;

    /// This is twice the free space at which the HA loop drops the [ArchiveSlot].
    private static final long MIN_FREE_BYTES = 2 * ArchiveSlot.HARMLESS_BYTES;

    private static final Pattern CONFLICT =
            Pattern.compile(
                    "'([0-9A-F]{24})' already exists in the [^']*with a different checksum");

    private ArchiveRules() {}

    /// Returns why a server with these parameters does not archive to the repository, or null if it
    /// does. A command of the user is not quoted, because it may contain a password.
    static @Nullable String misconfiguration(
            String mode, String command, String library, Path stateDirectory) {
        if (mode.equals("off")) {
            return "archive_mode is off. Set it to on, and restart PostgreSQL.";
        }
        if (!library.isEmpty()) {
            return "archive_library is set, and overrides the archive_command of Tamada. Remove it.";
        }
        return command.equals(
                        ManagedArchiveCommand.resolve(
                                ManagedArchiveCommand.ARCHIVE, stateDirectory))
                ? null
                : "archive_command is not the command that Tamada manages. Remove it from postgresql.auto.conf and from the node's configuration file, or run tamada backup setup again.";
    }

    /// Returns why unarchived WAL must be given up, or null if it can be kept.
    ///
    /// @param limit 0 if there is none.
    /// @param isFailing whether archiving has a problem. A disk that is full of recycled segments
    ///     has little free space even while archiving works.
    static @Nullable String whyGiveUp(long unarchived, long limit, long free, boolean isFailing) {
        if (unarchived <= ArchiveSlot.HARMLESS_BYTES) {
            return null;
        }
        if (limit > 0 && unarchived > limit) {
            return "it exceeds %s (%s)"
                    .formatted(
                            ArchiveSettings.MAX_UNARCHIVED_WAL.key(), ReadableUnits.bytes(limit));
        }
        return free < unarchived / UNARCHIVED_PER_FREE_BYTE || (isFailing && free < MIN_FREE_BYTES)
                ? "only %s of the disk are free".formatted(ReadableUnits.bytes(free))
                : null;
    }

    /// Like [#whyGiveUp], for the second repository. Its WAL is given up when it takes half of the
    /// available space, so that the WAL of the first repository is never lost on its account.
    static @Nullable String whyGiveUpSecond(long unarchived, long limit, long free) {
        return unarchived > ArchiveSlot.HARMLESS_BYTES
                        && free < Math.max(unarchived, 2 * MIN_FREE_BYTES)
                ? "only %s of the disk are free".formatted(ReadableUnits.bytes(free))
                : whyGiveUp(unarchived, limit, free, false);
    }

    /// Returns the timelines of this history whose history files the archive lacks.
    static List<Integer> missingHistories(Ancestry ancestry, Catalog catalog) {
        return Stream.concat(
                        Stream.of(ancestry.timeline()),
                        ancestry.forks().stream().map(Ancestry.TimelineFork::parent))
                .filter(timeline -> !catalog.histories().containsKey(timeline))
                .toList();
    }

    /// Returns the part of a backlog that is discarded.
    ///
    /// The oldest segment stays, because a push that hangs may have opened it, and would store
    /// other contents if the file were recycled. That cannot happen to a segment that conflicts,
    /// which would block the archiver forever. The newest segment stays, so that the gap is visible
    /// in the repository as soon as archiving works again.
    ///
    /// @param problem the present problem of the archiver, or null.
    static List<WalSegment> discardable(List<WalSegment> backlog, @Nullable String problem) {
        if (backlog.size() < 3) {
            return List.of();
        }
        boolean conflicts =
                problem != null
                        && backlog.getFirst().toString().equals(conflictingSegment(problem));
        return backlog.subList(conflicts ? 0 : 1, backlog.size() - 1);
    }

    /// Returns the problem that a failure of `archive_command` is, with a remedy if one is known.
    static String commandFailure(String error) {
        return "archive_command has failed: "
                + error
                + (conflictingSegment(error) == null
                        ? ""
                        : ". Make sure that no other server writes to the repository, and then move that segment's file out of the repository.");
    }

    /// Returns the segment that pgBackRest refuses because the repository has other contents under
    /// its name, or null if the error has another cause.
    private static @Nullable String conflictingSegment(String error) {
        Matcher conflict = CONFLICT.matcher(error);
        return conflict.find() ? conflict.group(1) : null;
    }

    /// Returns the position before which all WAL is archived or given up.
    ///
    /// @param current the segment that was being written before the backlog was listed.
    /// @param givenUpBefore the number of the first segment that has not been given up.
    static Lsn archivedLsn(List<WalSegment> backlog, WalSegment current, long givenUpBefore) {
        return backlog.stream()
                .filter(it -> it.number() >= givenUpBefore && it.number() < current.number())
                .findFirst()
                .orElse(current)
                .start();
    }

    /// Returns the complete segments of this history that a backup needs and the archive lacks.
    ///
    /// @param local the segments in `pg_wal`. They include abandoned WAL, and recycled files whose
    ///     names lie beyond the end of their timeline.
    static List<WalSegment> missing(
            List<WalSegment> local, Ancestry ancestry, WalSegment current, Catalog catalog) {
        List<BackupEntry> usable = catalog.backups().stream().filter(ancestry::includes).toList();
        if (usable.isEmpty()) {
            return List.of();
        }
        BackupEntry oldest = needingLaterWal(usable, catalog).getFirst();
        return local.stream()
                .filter(it -> it.number() >= oldest.firstSegment().number())
                .filter(it -> it.number() < current.number())
                .filter(it -> it.equals(ancestry.segment(it.number(), it.size())))
                .filter(it -> !catalog.archive().contains(it))
                .toList();
    }

    /// Returns the segments that a backup in the target needs and that only the source has. They
    /// include those of abandoned timelines, to which a restore can return.
    static Stream<WalSegment> onlyIn(Catalog source, Catalog target) {
        if (target.backups().isEmpty() || !source.systemId().equals(target.systemId())) {
            return Stream.of();
        }
        long size = target.segmentSize();
        List<BackupEntry> backups = needingLaterWal(target.backups(), target);
        return source.archive().timelines().stream()
                .flatMap(timeline ->
                        source.archive().along(new Ancestry(timeline, List.of()), size).stream()
                                .flatMap(run ->
                                        LongStream.rangeClosed(run.first(), run.last()).boxed())
                                .map(number -> new WalSegment(timeline, number, size)))
                .filter(it -> !target.archive().contains(it))
                .filter(it ->
                        backups.stream()
                                .anyMatch(backup ->
                                        backup.timeline() <= it.timeline()
                                                && backup.firstSegment().number() <= it.number()));
    }

    /// Retention removes the WAL after an old kept backup on purpose.
    ///
    /// @param backups at least one of the catalog, oldest first.
    private static List<BackupEntry> needingLaterWal(List<BackupEntry> backups, Catalog catalog) {
        Set<String> ended = Retention.endsOfKeptWal(catalog).keySet();
        List<BackupEntry> needing =
                backups.stream().filter(it -> !it.isKept() && !ended.contains(it.label())).toList();
        return needing.isEmpty() ? List.of(backups.getLast()) : needing;
    }

    /// Returns the gaps after the oldest backup, including one just before the given segment.
    static List<ReportedGaps.GapSpan> gapsBefore(long end, Ancestry ancestry, Catalog catalog) {
        long size = catalog.segmentSize();
        Map<Long, Long> gaps = new TreeMap<>();
        RecoveryWindow window = RecoveryWindow.of(catalog, ancestry.timeline());
        window.gaps().forEach(it -> gaps.put(it.first().number(), it.last().number() + 1));
        if (catalog.backups().stream().anyMatch(ancestry::includes)) {
            catalog.archive().along(ancestry, size).stream()
                    .reduce((_, later) -> later)
                    .ifPresent(run -> gaps.put(run.last() + 1, end));
        }
        return gaps.entrySet().stream()
                .filter(it -> it.getKey() < end)
                .map(it ->
                        new ReportedGaps.GapSpan(
                                ancestry.segment(it.getKey(), size).toString(),
                                ancestry.segment(it.getValue(), size).toString()))
                .toList();
    }
}
