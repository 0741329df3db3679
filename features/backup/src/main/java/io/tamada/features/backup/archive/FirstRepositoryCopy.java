package io.tamada.features.backup.archive;

import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.repository.ArchivedWal;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to copy the WAL that the second repository lacks from the first one.
final class FirstRepositoryCopy {

    private static final Logger LOG = LoggerFactory.getLogger(FirstRepositoryCopy.class);

    /// Limits the memory of one attempt. This is 1.5 TB of WAL with the default segment size.
    private static final int MAX_SEGMENTS = 100_000;

    private final FirstRepositoryReader first;
    private final SegmentUploader uploader;
    private final BooleanSupplier continues;

    private @Nullable String problem;

    /// @param continues is called before each batch, and ends the attempt by returning false.
    FirstRepositoryCopy(
            FirstRepositoryReader first, SegmentUploader uploader, BooleanSupplier continues) {
        this.first = first;
        this.uploader = uploader;
        this.continues = continues;
    }

    /// Returns why the first repository could not be read, or null. A failure of the second
    /// repository is thrown.
    ///
    /// @param target the catalog of the second repository.
    /// @param isWanted excludes the segments that another thread uploads.
    @Nullable String run(Catalog target, Predicate<WalSegment> isWanted)
            throws BackupException, IOException, InterruptedException {
        if (target.backups().isEmpty()) {
            return null;
        }
        PgBackRest source;
        Catalog catalog;
        try {
            source = first.open();
            catalog = first.catalog();
        } catch (BackupException failure) {
            return failure.reason();
        }
        // After the rollback of an upgrade, two archives have the same system identifier.
        for (Catalog version : catalog.all()) {
            if (version.systemId().equals(target.systemId())) {
                copyHistories(source, version, target);
                copySegments(
                        new ArchivedWal(source, version.archiveDirectory()),
                        ArchiveRules.onlyIn(version, target)
                                .filter(isWanted)
                                .limit(MAX_SEGMENTS)
                                .toList());
            }
        }
        return problem;
    }

    private void copyHistories(PgBackRest source, Catalog version, Catalog target)
            throws BackupException, IOException, InterruptedException {
        for (int timeline : version.histories().keySet()) {
            if (problem == null && !target.histories().containsKey(timeline)) {
                String text;
                try {
                    text =
                            source.run(
                                    PgBackRest.SHORT_TIMEOUT,
                                    "repo-get",
                                    version.archiveDirectory() + "/" + Ancestry.fileName(timeline));
                } catch (BackupException failure) {
                    problem = failure.reason();
                    return;
                }
                uploader.uploadHistory(timeline, text);
            }
        }
    }

    private void copySegments(ArchivedWal source, List<WalSegment> segments)
            throws BackupException, IOException, InterruptedException {
        for (List<WalSegment> batch : uploader.batches(segments)) {
            if (problem != null || !continues.getAsBoolean()) {
                return;
            }
            if (uploader.upload(batch, (segment, target) -> fetch(source, segment, target))) {
                LOG.info(
                        "Copied the WAL from {} to {} from the first repository to the second",
                        batch.getFirst(),
                        batch.getLast());
            }
        }
    }

    private boolean fetch(ArchivedWal source, WalSegment segment, Path target)
            throws InterruptedException {
        try {
            return problem == null && source.copy(segment, target);
        } catch (BackupException failure) {
            problem = failure.reason();
            return false;
        }
    }
}
