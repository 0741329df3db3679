package io.tamada.features.backup.catalog;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The contents of a repository for one major version of a cluster.
///
/// @param systemId the system identifier of the cluster, in decimal.
/// @param backups oldest first.
/// @param histories the valid history files, by timeline. Placeholders are omitted.
/// @param segmentSize the size of a WAL segment in bytes.
/// @param archiveDirectory the path of this version's WAL in the repository.
/// @param former the versions before the latest upgrade that still have a backup, oldest first.
@RecordBuilder
public record Catalog(
        String systemId,
        int postgresMajor,
        List<BackupEntry> backups,
        ArchiveIndex archive,
        Map<Integer, Ancestry> histories,
        long segmentSize,
        WalTimes times,
        String archiveDirectory,
        List<Catalog> former)
        implements CatalogBuilder.With {

    public Catalog {
        backups = List.copyOf(backups);
        histories = Map.copyOf(histories);
        former = List.copyOf(former);
    }

    /// Returns the former versions and this one, oldest first.
    public List<Catalog> all() {
        return Stream.concat(former.stream(), Stream.of(this)).toList();
    }

    /// Returns the timeline that the cluster was on when a rollback began the given one, or null if
    /// the archive no longer has WAL from before the rollback.
    public @Nullable Integer abandonedFor(int timeline) {
        return archive.timelines().lower(timeline);
    }

    public @Nullable BackupEntry backup(String label) {
        return backups.stream().filter(it -> it.label().equals(label)).findFirst().orElse(null);
    }

    public List<BackupEntry> fullBackups() {
        return backups.stream().filter(BackupEntry::isFull).toList();
    }

    /// Returns the catalog as it would be after the deletion of these backups.
    public Catalog without(Predicate<BackupEntry> isDeleted) {
        return withBackups(backups.stream().filter(isDeleted.negate()).toList());
    }

    /// Returns the history of a timeline. Without a history file, as for the timeline on which
    /// archiving began, a recovery cannot enter the timeline from an earlier one.
    public Ancestry ancestry(int timeline) {
        return histories.getOrDefault(timeline, new Ancestry(timeline, List.of()));
    }

    /// Returns the highest timeline of which the archive has WAL or only a history file.
    public int highestKnownTimeline() {
        return histories.keySet().stream().reduce(newestTimeline(), Math::max);
    }

    /// Returns the highest timeline of which the archive has WAL, or 1 if the archive is empty.
    public int newestTimeline() {
        return archive.timelines().isEmpty() ? 1 : archive.timelines().last();
    }
}
