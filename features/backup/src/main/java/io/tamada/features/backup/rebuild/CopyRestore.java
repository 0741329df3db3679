package io.tamada.features.backup.rebuild;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.recovery.RecoveryEngine;
import io.tamada.features.backup.recovery.RecoveryPurpose;
import io.tamada.features.backup.recovery.RecoverySite;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ArchivedMarker;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.features.backup.scratch.RepairedCatalog;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Restores the backups of a local node's cluster into the data directory of another cluster.
///
/// @param log the file that receives the output of the recovery.
public record CopyRestore(InstanceSettings member, Path data, Path log) {

    private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(1);

    /// @param primary null if the cluster has none. Only archived WAL can then be restored.
    public void run(RestoreTarget target, @Nullable SqlSession primary)
            throws BackupException, IOException, InterruptedException {
        String file = DurableFiles.readOrNull(MemberConfigFile.of(member));
        if (file == null) {
            throw new BackupException(
                    "The cluster %s has no backup repository.".formatted(member.scope()));
        }
        try (var source =
                new RebuildSource(MemberConfigFile.parse(file, member.scope(), data), null)) {
            WalMarker marker =
                    primary == null || target instanceof RestoreTarget.AtBackup
                            ? null
                            : mark(primary);
            Catalog catalog = RepairedCatalog.read(source.pgBackRest(), primary, marker);
            if (marker != null && !catalog.archive().contains(marker.segment())) {
                marker = null;
            }
            int timeline = marker == null ? catalog.newestTimeline() : marker.segment().timeline();
            var choice =
                    RestorePlanner.plan(
                            RepositoryNumber.FIRST, catalog, target, timeline, null, marker);
            RestorePlan plan =
                    RestorePlanner.inPresentVersion(RepositoryNumber.FIRST, choice, catalog)
                            .orElseThrow(BackupException::new);
            var site =
                    RecoverySite.nextTo(
                            member,
                            RecoveryPurpose.FORK,
                            source.pgBackRest(),
                            catalog.postgresMajor(),
                            log.resolveSibling("tablespaces"),
                            log,
                            RebuildSource.processes());
            try (var recovery =
                    new RecoveryEngine(
                            site,
                            plan,
                            Map.of(),
                            Map.of(),
                            LoggerFactory.getLogger(CopyRestore.class)::info)) {
                var _ = recovery.run();
                var _ = recovery.handOver();
            }
        }
    }

    /// Returns null if the primary does not archive the marker. An earlier target can still be
    /// reached, and the planner refuses any other.
    private static @Nullable WalMarker mark(SqlSession primary) throws InterruptedException {
        try {
            return ArchivedMarker.write(primary, "tamada cluster fork", ARCHIVE_TIMEOUT);
        } catch (SqlFailure | BackupException _) {
            return null;
        }
    }
}
