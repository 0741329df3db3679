package io.tamada.features.backup.archive;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Continues the second repository with a new major version of PostgreSQL. One thread uses it.
final class SecondRepositoryUpgrade {

    /// After an upgrade, the new version's WAL waits this long for an unreadable first repository.
    private static final Duration FORMER_VERSION_TIMEOUT = Duration.ofMinutes(2);

    private final TimeSource clock;
    private final LocalRepository localRepository;
    private final RepositoryOwnership ownership;
    private final FirstRepositoryReader first;
    private final SegmentUploader uploader;
    private final BackupEvents events;
    private @Nullable Monotonic adoptAt;

    SecondRepositoryUpgrade(
            TimeSource clock,
            LocalRepository localRepository,
            RepositoryOwnership ownership,
            FirstRepositoryReader first,
            SegmentUploader uploader,
            BackupEvents events) {
        this.clock = clock;
        this.localRepository = localRepository;
        this.ownership = ownership;
        this.first = first;
        this.uploader = uploader;
        this.events = events;
    }

    /// Whether the repository is still set up for another version than the primary runs.
    boolean isDue(Catalog catalog) throws BackupException {
        return !catalog.systemId().equals(ownership.systemId());
    }

    /// @param isCurrent whether this run of the primary continues.
    /// @param onProgress is called before each batch of segments.
    void run(Catalog catalog, BooleanSupplier isCurrent, Runnable onProgress)
            throws BackupException, IOException, InterruptedException {
        completeFormerVersion(catalog, isCurrent, onProgress);
        ownership.adoptVersion(localRepository.pgBackRest());
    }

    /// Copies the last WAL before a change of the major version, which only the first repository
    /// has. pgBackRest accepts it only until the stanza is upgraded.
    private void completeFormerVersion(
            Catalog catalog, BooleanSupplier isCurrent, Runnable onProgress)
            throws BackupException, IOException, InterruptedException {
        // With the data directory, pgBackRest would expect the version that runs now.
        SegmentUploader former = uploader.withOptions(List.of("--reset-pg1-path"));
        BooleanSupplier continues =
                () -> {
                    onProgress.run();
                    return isCurrent.getAsBoolean();
                };
        String problem = new FirstRepositoryCopy(first, former, continues).run(catalog, _ -> true);
        if (!isCurrent.getAsBoolean()) {
            throw new BackupException("This member no longer runs the primary.");
        } else if (problem == null) {
            return;
        }
        String message =
                "The last WAL of PostgreSQL %d cannot be copied from the first repository. %s"
                        .formatted(catalog.postgresMajor(), problem);
        if (adoptAt == null) {
            adoptAt = clock.now().plus(FORMER_VERSION_TIMEOUT);
        }
        if (clock.now().isBefore(adoptAt)) {
            throw new BackupException(message);
        }
        events.record(EventKind.ARCHIVE_GAP, message, "");
    }
}
