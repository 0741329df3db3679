package io.tamada.features.backup.archive;

import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Gatherers;

/// Stores WAL files in the second repository. One thread uses it.
///
/// @param directory the name of a directory for the copies, which no other thread uses.
/// @param options further options of `archive-push`.
record SegmentUploader(
        RepositoryConfig config,
        LocalRepository localRepository,
        RepositoryOwnership ownership,
        String directory,
        List<String> options) {

    private static final Duration PUSH_TIMEOUT = Duration.ofMinutes(2);

    /// Provides the contents of segments.
    interface SegmentSource {
        /// Returns false if the source does not have the segment.
        boolean copy(WalSegment segment, Path target) throws IOException, InterruptedException;
    }

    SegmentUploader withOptions(List<String> others) {
        return new SegmentUploader(config, localRepository, ownership, directory, others);
    }

    /// Fails if the repository cannot be read, or belongs to another cluster.
    void requireOwnership() throws BackupException, InterruptedException {
        ownership.require(localRepository.pgBackRest());
    }

    /// Returns the number of segments that are uploaded at the same time.
    int batchSize() {
        return ClusterConfigCodec.values(config.clusterConfig()).get(ArchiveQueue.PROCESSES);
    }

    List<List<WalSegment>> batches(List<WalSegment> segments) {
        return segments.stream().gather(Gatherers.windowFixed(batchSize())).toList();
    }

    void uploadHistory(int timeline, String text)
            throws BackupException, IOException, InterruptedException {
        Path copies = createDirectory();
        try {
            var _ =
                    push(
                            localRepository.pgBackRest(),
                            Files.writeString(copies.resolve(Ancestry.fileName(timeline)), text));
        } finally {
            DurableFiles.deleteTree(copies);
        }
    }

    /// Uploads the segments concurrently. Returns false if the source lacks one of them.
    boolean upload(List<WalSegment> segments, SegmentSource source)
            throws BackupException, IOException, InterruptedException {
        if (segments.isEmpty()) {
            return true;
        }
        PgBackRest guarded = localRepository.pgBackRest();
        ownership.require(guarded);
        Path copies = createDirectory();
        List<Callable<String>> pushes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (WalSegment segment : segments) {
                Path copy = copies.resolve(segment.toString());
                if (source.copy(segment, copy)) {
                    pushes.add(() -> push(guarded.guardedBy(null), copy));
                }
            }
            for (Future<String> push : threads.invokeAll(pushes)) {
                var _ = push.get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof BackupException cause
                    ? cause
                    : new BackupException(String.valueOf(failed.getCause()));
        } finally {
            DurableFiles.deleteTree(copies);
        }
        return pushes.size() == segments.size();
    }

    private Path createDirectory() throws BackupException, IOException {
        return Files.createDirectories(
                localRepository.pgBackRest().workDirectory().resolve(directory));
    }

    private String push(PgBackRest pgBackRest, Path file)
            throws BackupException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("archive-push", file.toString()));
        arguments.addAll(1, options);
        return pgBackRest.run(PUSH_TIMEOUT, arguments);
    }
}
