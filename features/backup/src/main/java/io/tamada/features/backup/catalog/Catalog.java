package io.tamada.features.backup.catalog;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The contents of a repository for one cluster.
///
/// @param systemId the system identifier of the cluster, in decimal.
/// @param backups oldest first.
/// @param histories the valid history files, by timeline. Placeholders are omitted.
/// @param segmentSize the size of a WAL segment in bytes.
/// @param superseded the labels of the full backups from before the latest change of the major
///     version, except those that are exempt from the retention period.
public record Catalog(
        String systemId,
        int postgresMajor,
        List<BackupEntry> backups,
        ArchiveIndex archive,
        Map<Integer, ArchivedHistory> histories,
        long segmentSize,
        List<String> superseded) {

    /// A history file in the archive.
    public record ArchivedHistory(Ancestry ancestry, Instant archivedAt) {}

    public Catalog {
        backups = List.copyOf(backups);
        histories = Map.copyOf(histories);
        superseded = List.copyOf(superseded);
    }

    public @Nullable BackupEntry backup(String label) {
        return backups.stream().filter(it -> it.label().equals(label)).findFirst().orElse(null);
    }

    /// Returns the catalog as it would be after the deletion of these backups.
    public Catalog without(Predicate<BackupEntry> isDeleted) {
        List<BackupEntry> remaining = backups.stream().filter(isDeleted.negate()).toList();
        return new Catalog(
                systemId, postgresMajor, remaining, archive, histories, segmentSize, superseded);
    }

    /// Returns the history of a timeline. Without a history file, as for the timeline on which
    /// archiving began, a recovery cannot enter the timeline from an earlier one.
    public Ancestry ancestry(int timeline) {
        ArchivedHistory history = histories.get(timeline);
        return history == null ? new Ancestry(timeline, List.of()) : history.ancestry();
    }

    /// Returns the highest timeline of which the archive has WAL, or 1 if the archive is empty.
    public int newestTimeline() {
        return archive.timelines().isEmpty() ? 1 : archive.timelines().last();
    }
}
