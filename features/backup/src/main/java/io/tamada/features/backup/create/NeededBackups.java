package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The backups that an unconfirmed operation depends on, which are neither deleted nor expired.
///
/// @param conflicts the reason for each backup, by its label.
record NeededBackups(Map<String, String> conflicts) {

    /// @throws BackupException if the view is empty, so that the declarations are unknown.
    static NeededBackups of(Catalog catalog, ClusterView view) throws BackupException {
        if (view.config() == null) {
            throw new BackupException("etcd is not responding.");
        }
        return of(catalog, Dependencies.of(view));
    }

    static NeededBackups of(Catalog catalog, Dependencies dependencies) {
        // A system that has returned in a rollback occurs twice, and its later archive applies.
        Map<String, Catalog> versions = new HashMap<>();
        catalog.all().stream()
                .filter(version -> !version.backups().isEmpty())
                .forEach(version -> versions.put(version.systemId(), version));
        Map<String, String> conflicts = new HashMap<>();
        versions.forEach((system, version) -> {
            ClusterResource resource = ClusterResource.lastBackup(system);
            if (dependencies.includes(resource)) {
                BackupEntry last = baseOfLastState(version);
                Stream.concat(Stream.of(last.label()), last.references().stream())
                        .forEach(label ->
                                conflicts.put(
                                        label,
                                        Objects.requireNonNull(
                                                dependencies.conflict(
                                                        resource,
                                                        "The backup %s cannot be removed"
                                                                .formatted(label)))));
            }
        });
        return new NeededBackups(conflicts);
    }

    /// The newest backup may be on a timeline that a restore has abandoned.
    private static BackupEntry baseOfLastState(Catalog version) {
        List<RecoveryWindow.RecoveryRange> ranges =
                RecoveryWindow.of(version, version.newestTimeline()).ranges();
        return (ranges.isEmpty() ? version.backups() : ranges.getLast().backups()).getLast();
    }

    /// Returns why a backup that this retention removes is needed, or null if none is.
    @Nullable String conflict(Retention retention) {
        return retention.expired().stream()
                .map(conflicts::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Returns the retention with the needed backups and all their WAL kept.
    Retention exemptFrom(Retention retention) {
        Map<String, WalSegment> walEnds = new HashMap<>(retention.walEnds());
        walEnds.keySet().removeAll(conflicts.keySet());
        return new Retention(
                retention.expired().stream().filter(it -> !conflicts.containsKey(it)).toList(),
                walEnds);
    }
}
