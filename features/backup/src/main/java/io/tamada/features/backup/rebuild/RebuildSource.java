package io.tamada.features.backup.rebuild;

import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.SkippedTimelines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The repository from which a cluster is rebuilt. It is read with the rights of the future owner
/// of the data, and never written. The configuration of pgBackRest contains the secrets, so it is
/// kept in a temporary directory, which is also removed if the process is interrupted.
public final class RebuildSource implements AutoCloseable {

    private static final int MAX_PROCESSES = 8;

    private final Path directory;
    private final @Nullable UnixUser owner;
    private final PgBackRest pgBackRest;
    private final Thread cleanUp = Thread.ofPlatform().unstarted(this::removeDirectory);

    /// @param owner null if the current user owns the data.
    public RebuildSource(PgBackRestConfig config, @Nullable UnixUser owner)
            throws BackupException, IOException {
        PgBackRestProgram program = PgBackRestProgram.find();
        this.owner = owner;
        directory = Files.createTempDirectory("tamada-restore");
        Runtime.getRuntime().addShutdownHook(cleanUp);
        pgBackRest = PgBackRest.configure(program, config, directory).asUser(owner);
        giveToOwner(pgBackRest.configFile());
        for (String name : List.of("lock", "spool")) {
            giveToOwner(Files.createDirectory(directory.resolve(name)));
        }
        if (owner != null) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        }
    }

    public PgBackRest pgBackRest() {
        return pgBackRest;
    }

    @Nullable UnixUser owner() {
        return owner;
    }

    Path data() {
        return pgBackRest.config().dataDirectory();
    }

    /// Returns pgBackRest's names of the clusters in the repository.
    public List<String> clusters() throws BackupException, InterruptedException {
        return pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "repo-ls", "backup").lines().toList();
    }

    /// Copies a backup into the data directory, and writes the settings for its recovery. Files
    /// that an interrupted restore has left are reused if their checksums match.
    public void restore(Catalog catalog, RestorePlan plan)
            throws BackupException, IOException, InterruptedException {
        long holder = PostmasterPid.holder(data());
        if (holder > 0 && ProcessHandle.of(holder).isPresent()) {
            throw new BackupException(
                    "A PostgreSQL server with the process ID %d is running in %s. Stop it first."
                            .formatted(holder, data()));
        }
        Files.deleteIfExists(data().resolve("postmaster.pid"));
        int processes = Math.min(Runtime.getRuntime().availableProcessors(), MAX_PROCESSES);
        List<String> arguments = new ArrayList<>(List.of("restore", "--process-max=" + processes));
        // The argument lets a later attempt find a process that has survived its parent.
        arguments.add("--pg1-path=" + data());
        if (!DurableFiles.isEmptyOrAbsent(data())) {
            arguments.add("--delta");
        }
        for (String option : plan.options()) {
            // PostgreSQL refuses the number of a timeline whose history file is not archived.
            boolean isUnknown =
                    option.startsWith("--target-timeline=")
                            && !catalog.histories().containsKey(plan.timeline());
            arguments.add(isUnknown ? "--target-timeline=current" : option);
        }
        var _ = pgBackRest.run(PgBackRest.LONG_TIMEOUT, arguments);
        reserveTimelines(catalog, plan.timeline());
    }

    /// PostgreSQL takes the first number for which it finds no history file. A skipped number may
    /// have none, and the new timeline must be higher than every timeline in the archive.
    private void reserveTimelines(Catalog catalog, int recovered) throws IOException {
        int highest =
                catalog.histories().keySet().stream().reduce(catalog.newestTimeline(), Math::max);
        for (int id = recovered + 1; id <= highest; id++) {
            if (!catalog.histories().containsKey(id)) {
                SkippedTimelines.skip(data(), new Timeline(id - 1), new Timeline(id + 1));
            }
        }
        try (Stream<Path> files = Files.walk(data().resolve("pg_wal"))) {
            for (Path file : files.toList()) {
                giveToOwner(file);
            }
        }
    }

    void giveToOwner(Path path) throws IOException {
        if (owner != null) {
            Files.setAttribute(path, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
        }
    }

    @Override
    public void close() {
        removeDirectory();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        } catch (IllegalStateException _) {
            // The process is exiting.
        }
    }

    private synchronized void removeDirectory() {
        try {
            if (Files.exists(directory)) {
                DurableFiles.deleteTree(directory);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger(RebuildSource.class)
                    .warn("{} cannot be removed: {}", directory, FileFailure.text(failure));
        }
    }
}
