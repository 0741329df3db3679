package io.tamada.features.backup.create;

import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.standby.StandbyBackup;
import io.tamada.features.backup.standby.StandbySettings;
import io.tamada.features.operations.model.DurableOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `pgbackrest backup` on the leader, with the files of a standby if that is possible.
public record BackupTaker(
        RepositoryConfig config,
        MemberServer localServer,
        LocalRepository localRepository,
        CatalogCache catalogs,
        BlockBackups blocks,
        StandbyBackup standby) {

    private static final Logger LOG = LoggerFactory.getLogger(BackupTaker.class);

    void take(DurableOperation operation, BackupRequest wanted, List<BackupEntry> fullBackups)
            throws BackupException, InterruptedException {

        List<String> arguments = new ArrayList<>();
        arguments.add("backup");
        boolean isFull = wanted.full() || wanted.keep();
        boolean prefersStandby = StandbySettings.isEnabled(config.clusterConfig());
        arguments.add("--type=" + (isFull ? "full" : "diff"));
        // pgBackRest records the primary's modification time for a file that it has read from a
        // standby, where the file can lack the latest changes. A backup that may reuse such a file,
        // from the full backup or from an interrupted one, must compare checksums instead.
        if (isFull
                || prefersStandby
                || fullBackups.isEmpty()
                || fullBackups.getLast().annotations().containsKey(BackupEntry.STANDBY)) {
            arguments.add("--delta");
        }
        arguments.add("--process-max=" + config.settings().processes());
        arguments.add(annotation(BackupEntry.OPERATION, operation.id()));
        arguments.add(annotation(BackupEntry.SEGMENT_SIZE, localServer.segmentSize()));
        if (wanted.keep()) {
            arguments.add(annotation(BackupEntry.KEEP, "true"));
        }
        if (wanted.note() != null && !wanted.note().isBlank()) {
            arguments.add(annotation(BackupEntry.NOTE, wanted.note().strip()));
        }
        if (blocks.areUsed()) {
            arguments.addAll(List.of("--repo1-block", annotation(BackupEntry.BLOCKS, "true")));
        }
        if (prefersStandby) {
            try {
                standby.run(options -> run(arguments, options));
                return;
            } catch (BackupException failure) {
                LOG.warn(
                        "The backup reads the files of the primary, because no standby can be used. {}",
                        failure.reason());
                arguments.add(annotation(BackupEntry.FALLBACK, failure.reason()));
            }
            // The failure may have come after pgBackRest had completed the backup.
            if (TakeBackupStep.backupOf(operation, catalogs.require(Duration.ZERO)) != null) {
                return;
            }
        }
        run(arguments, List.of());
    }

    private void run(List<String> arguments, List<String> options)
            throws BackupException, InterruptedException {
        var _ =
                localServer.runConnected(
                        localRepository.pgBackRest().withLowPriority(),
                        PgBackRest.LONG_TIMEOUT,
                        Stream.concat(arguments.stream(), options.stream()).toList());
    }

    private static String annotation(String key, String value) {
        return "--annotation=" + key + "=" + value;
    }
}
