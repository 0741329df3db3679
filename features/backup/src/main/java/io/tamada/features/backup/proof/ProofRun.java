package io.tamada.features.backup.proof;

import io.tamada.command.ReadableUnits;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.recovery.RecoveryEngine;
import io.tamada.features.backup.recovery.RecoveryPurpose;
import io.tamada.features.backup.recovery.RecoveryResult;
import io.tamada.features.backup.recovery.RecoverySite;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the newest backup on this member, checks it, and removes it.
public final class ProofRun {

    private static final Logger LOG = LoggerFactory.getLogger(ProofRun.class);

    /// The greatest length of each part of the file that explains a failure.
    private static final int MAX_DETAIL_BYTES = 1 << 20;

    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final LocalRepository localRepository;
    private final CatalogCache catalogs;
    private final ProofDirectory location;
    private final Map<String, String> notes;
    final ScratchDirectory directory;
    private final RecoveryChoices choices;

    /// @param notes receives the label of the backup, the time and the size.
    public ProofRun(
            RepositoryConfig config,
            MemberServer localServer,
            LocalRepository localRepository,
            CatalogCache catalogs,
            ProofDirectory location,
            RecoveryChoices choices,
            Map<String, String> notes) {
        this.config = config;
        this.localServer = localServer;
        this.localRepository = localRepository;
        this.catalogs = catalogs;
        this.location = location;
        this.notes = notes;
        this.directory = location.current();
        this.choices = choices;
    }

    /// Returns what was checked.
    String run(ProofSite site, Lsn marker, int timeline)
            throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        RestorePlan any =
                RestorePlanner.startingFrom(
                                choose(config.number(), catalog, marker, timeline),
                                choices.baseBackup())
                        .orElseThrow(BackupException::new);
        // An earlier backup must not hide that this one is damaged.
        RestorePlan plan = any.only(any.backup());
        notes.put(ProofWorkStep.BACKUP, plan.backup().label());
        Path details = localRepository.directory().resolve("proof.log");
        location.lock().lockInterruptibly();
        try {
            boolean _ = details.toFile().delete();
            directory.remove();
            directory.claim(false);
            return site.restoreAndCheck(this, plan);
        } catch (BackupException failure) {
            throw saveDetails(details)
                    ? new BackupException(
                            "%s The details are in %s on %s."
                                    .formatted(failure.reason(), details, location.member()))
                    : failure;
        } finally {
            try {
                boolean _ = ProofDirectory.remove(directory);
            } finally {
                location.lock().unlock();
            }
        }
    }

    /// Chooses the newest backup from which the marker can be reached.
    static RestorePlanner.RestoreChoice.Reachable choose(
            RepositoryNumber number, Catalog catalog, Lsn marker, int timeline)
            throws BackupException {
        if (RestorePlanner.inPresentVersion(
                        number,
                        RestorePlanner.plan(
                                number,
                                catalog,
                                new RestoreTarget.AtLsn(marker),
                                timeline,
                                null,
                                null),
                        catalog)
                instanceof RestorePlanner.RestoreChoice.Reachable reachable) {
            return reachable;
        }
        Ancestry ancestry = catalog.ancestry(timeline);
        List<BackupEntry> backups = catalog.backups().stream().filter(ancestry::includes).toList();
        if (backups.isEmpty()) {
            throw new BackupException(
                    "The repository has no backup from which the timeline %d can be reached."
                            .formatted(timeline));
        }
        WalSegment segment = backups.getLast().firstSegment();
        while (catalog.archive().contains(segment)) {
            segment = ancestry.segment(segment.number() + 1, catalog.segmentSize());
        }
        throw new BackupException(
                "The backup %s cannot be recovered to the marker at %s, because the WAL segment %s is missing from the archive."
                        .formatted(backups.getLast().label(), marker, segment));
    }

    String restoreAndCheck(RestorePlan plan) throws BackupException, InterruptedException {
        var site =
                RecoverySite.nextTo(
                        localServer.settings(),
                        RecoveryPurpose.TEST,
                        directory.pgBackRest(localRepository.pgBackRest().config()),
                        plan.catalog().postgresMajor(),
                        directory.tablespaces(),
                        directory.log(),
                        config.settings().processes());
        long begun = System.nanoTime();
        try (var recovery =
                new RecoveryEngine(site, plan, Map.of(), choices.settings(), LOG::info)) {
            RecoveryResult result = recovery.run();
            String restored = describe(plan, Duration.ofNanos(System.nanoTime() - begun));
            var checks =
                    new ProofChecks(
                            new ProofClient(recovery.server(), output()),
                            ProofSettings.of(config.clusterConfig()));
            return String.join(" ", restored, checks.run(), String.join(" ", result.notices()))
                    .strip();
        }
    }

    private Path output() {
        return directory.workDirectory().resolve("output");
    }

    private String describe(RestorePlan plan, Duration time) throws BackupException {
        long bytes;
        try {
            bytes =
                    DurableFiles.size(directory.root())
                            - DurableFiles.size(directory.data().resolve("pg_wal"));
        } catch (IOException failure) {
            throw new BackupException("The restored files cannot be read: " + failure);
        }
        notes.put(ProofWorkStep.SECONDS, Long.toString(time.toSeconds()));
        notes.put(ProofWorkStep.BYTES, Long.toString(bytes));
        return "The backup %s was restored and recovered to the marker on timeline %d in %s (%s)."
                .formatted(
                        plan.backup().label(),
                        plan.timeline(),
                        ReadableUnits.duration(time),
                        ReadableUnits.bytes(bytes));
    }

    /// The logs can quote data, so they are kept in a file that only the owner can read.
    private boolean saveDetails(Path details) {
        if (!directory.isClaimed() || !Files.exists(directory.log())) {
            return false;
        }
        try (OutputStream out = Files.newOutputStream(details)) {
            for (Path part : List.of(directory.log(), output())) {
                if (Files.exists(part)) {
                    try (InputStream in = Files.newInputStream(part)) {
                        in.skipNBytes(Math.max(0, Files.size(part) - MAX_DETAIL_BYTES));
                        var _ = in.transferTo(out);
                    }
                }
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
