package io.tamada.postgres.copy;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.copy.CloneRepository.ArchiveEnd;
import io.tamada.postgres.copy.CloneRepository.ChosenBackup;
import io.tamada.postgres.copy.CloneRepository.CloneChoice;
import io.tamada.postgres.files.DataEntries;
import io.tamada.postgres.files.DataFiles;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.files.StateDirectory.RestoreAttempt;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.operation.RunningTask;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.server.UpstreamWal;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fills the data directory from the backup repository. The result is equivalent to that of
/// pg_basebackup: the directory has the source's present configuration files, and all WAL up to a
/// segment that the upstream retains. The standby therefore starts without the repository.
///
/// An instance serves one attempt.
final class RepositoryClone {

    /// The name of the log of the latest restore.
    static final String LOG = "restore-clone";

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /// A large local copy takes days. A stop cancels it.
    private static final Duration LIMIT = Duration.ofDays(7);

    /// The slot is reserved again at this interval during the restore, so that the upstream does
    /// not keep hours of WAL that the archive provides.
    private static final Duration SLOT_RENEWAL_INTERVAL = Duration.ofMinutes(5);

    /// What was decided before the data directory is changed.
    ///
    /// @param isPrefix whether the old data has nothing that the upstream lacks.
    record PlannedRestore(
            ChosenBackup backup, CloneFacts facts, CloneLinks links, boolean isPrefix) {}

    private interface RemoteWork<T> {
        T run(Connection connection) throws SQLException, IOException;
    }

    private final InstanceParts instance;
    private final CloneRepository repository;
    private final RunningTask operation;
    private final Upstream source;
    private final Upstream upstream;
    private final Path data;

    /// @param source provides the configuration files.
    /// @param upstream the server from which the standby will stream.
    RepositoryClone(
            InstanceParts instance,
            CloneRepository repository,
            RunningTask operation,
            Upstream source,
            Upstream upstream) {
        this.instance = instance;
        this.repository = repository;
        this.operation = operation;
        this.source = source;
        this.upstream = upstream;
        this.data = instance.settings().dataDirectory();
    }

    /// Chooses the method and announces it, without changing anything.
    ///
    /// @param ownRemains whether the directory contains an interrupted clone.
    /// @return null if pg_basebackup is to be used.
    @Nullable PlannedRestore plan(
            DataDirectory directory, boolean ownRemains, Supplier<Long> databaseBytes)
            throws InterruptedException {
        try {
            if (!operation.await(repository::exists)) {
                return null;
            }
            operation.progress("choosing between the backup repository and pg_basebackup");
            RestoreAttempt earlier = instance.state().restoreAttempt();
            if (earlier != null && earlier.isLast()) {
                throw new IOException(
                        "the last clone from the backup repository has not resulted in a streaming"
                                + " standby");
            }
            boolean hasOldFiles =
                    (!ownRemains || earlier != null)
                            && (Files.exists(data.resolve("PG_VERSION"))
                                    || Files.exists(data.resolve("backup.manifest")));
            CloneFacts facts =
                    facts(databaseBytes.get(), hasOldFiles, data.resolve(DataEntries.WAL));
            CloneChoice choice = operation.await(() -> repository.choose(facts));
            ChosenBackup backup = choice.backup();
            if (backup == null) {
                announceBaseBackup(choice.reason());
                return null;
            }
            PlannedRestore plan = verify(backup, facts, directory);
            repository.announce(
                    "%s is cloned from the backup %s in the repository%s, because %s."
                            .formatted(
                                    instance.settings().memberName(),
                                    backup.label(),
                                    hasOldFiles ? " with a delta restore" : "",
                                    choice.reason()));
            return plan;
        } catch (IOException obstacle) {
            announceBaseBackup(String.valueOf(obstacle.getMessage()));
            return null;
        }
    }

    void announceBaseBackup(String reason) {
        repository.announce(
                "%s is cloned with pg_basebackup, because %s."
                        .formatted(
                                instance.settings().memberName(), reason.replaceFirst("\\.$", "")));
    }

    private CloneFacts facts(long databaseBytes, boolean hasOldFiles, Path wal)
            throws IOException, InterruptedException {
        Path disk = Files.exists(wal) ? wal : instance.state().walDisk();
        disk = disk == null ? data : disk;
        while (Files.notExists(disk)) {
            disk = Objects.requireNonNull(disk.getParent());
        }
        return new CloneFacts(
                onUpstream(UpstreamWal::read),
                instance.directory().serverMajor(),
                databaseBytes,
                hasOldFiles,
                Files.getFileStore(disk).getUsableSpace());
    }

    private PlannedRestore verify(ChosenBackup backup, CloneFacts facts, DataDirectory directory)
            throws IOException {
        UpstreamWal wal = facts.upstream();
        requireContinuation(wal, backup.archiveEnd());
        var _ = onSource(connection -> new SourceConfigFiles(connection).list());
        Map<String, Path> tablespaces = onSource(new CopiedTablespaces(instance)::locations);
        // The replay of CREATE TABLESPACE would ignore tablespace-mapping.
        if (!tablespaces.keySet().equals(backup.tablespaces())) {
            throw new IOException(
                    "a tablespace was created or dropped after the backup " + backup.label());
        }
        // pg_checksums writes no WAL.
        if (onSource(RepositoryClone::hasChecksums) != backup.hasChecksums()) {
            throw new IOException(
                    "data checksums were %s after the last full backup"
                            .formatted(backup.hasChecksums() ? "disabled" : "enabled"));
        }
        boolean isPrefix =
                instance.state().isFollower()
                        && directory instanceof DataDirectory.Ready ready
                        && RewindCheck.ofStopped(ready, wal.timeline(), wal.history())
                                == RewindCheck.ON_LINE;
        return new PlannedRestore(backup, facts, CloneLinks.of(instance, tablespaces), isPrefix);
    }

    private static boolean hasChecksums(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW data_checksums")) {
            return row.next() && row.getBoolean(1);
        }
    }

    private void requireContinuation(UpstreamWal wal, ArchiveEnd end) throws IOException {
        if (!onUpstream(it -> wal.hasWalFrom(it, end.timeline(), end.position()))) {
            throw new IOException(
                    "the WAL at %s is neither in the archive nor on %s"
                            .formatted(end.position(), upstream));
        }
    }

    /// Makes the old data directory the basis of a delta restore. Data that may be unique is moved
    /// aside if pg_basebackup would have kept it, and its tables are copied back. Of other data,
    /// only the WAL is kept, because the repository has everything else.
    void reuseOldFiles(PlannedRestore plan) throws IOException, InterruptedException {
        Path aside =
                plan.isPrefix() ? null : instance.old().moveAside(plan.facts().databaseBytes());
        instance.state().mark(Mark.CLONE);
        invalidate();
        if (plan.isPrefix()) {
            instance.old().moveWalAside();
        } else if (aside != null) {
            operation.progress("copying the old data directory");
            Files.createDirectory(data, DurableFiles.PRIVATE_DIRECTORY);
            Files.copy(aside.resolve("PG_VERSION"), data.resolve("PG_VERSION"));
            // The restore verifies every file, and fetches what this copy has missed.
            var _ = run("cp", "-a", "--reflink=auto", aside.resolve("base"), data);
        }
    }

    /// Ensures that the directory cannot be started, and is recognized as an unfinished clone.
    private void invalidate() throws IOException {
        for (String name : List.of("global/pg_control", "postmaster.opts", "postmaster.pid")) {
            DurableFiles.remove(data.resolve(name));
        }
    }

    /// The directory must have the mark of a clone.
    ///
    /// @param reserveSlot reserves the slot again, and returns why that was refused, or null.
    /// @return why the directory was not filled, or null.
    @Nullable String fill(PlannedRestore plan, Supplier<@Nullable String> reserveSlot)
            throws IOException, InterruptedException {
        RestoreAttempt earlier = instance.state().restoreAttempt();
        invalidate();
        instance.state()
                .restoreAttempt(
                        new RestoreAttempt(
                                earlier == null ? 1 : earlier.number() + 1,
                                plan.backup().firstSegment()));
        try {
            restoreFiles(plan, reserveSlot);
            String refused = reserveSlot.get();
            if (refused != null) {
                return refused;
            }
            addWal(plan);
            var _ =
                    onSource(connection -> {
                        new SourceConfigFiles(connection).copyTo(data);
                        return true;
                    });
            operation.progress("writing the restored files to disk");
            Tool.ToolResult synced =
                    run(instance.settings().binary("initdb"), "--sync-only", "--pgdata=" + data);
            return synced.succeeded() ? null : synced.lastLines();
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        } finally {
            // The worker processes of a failed restore can survive their parent.
            RunningLeftovers.end(instance.settings());
        }
    }

    private void restoreFiles(PlannedRestore plan, Supplier<@Nullable String> reserveSlot)
            throws IOException, InterruptedException {
        ChosenBackup backup = plan.backup();
        operation.progress("restoring the backup " + backup.label());
        Files.createDirectories(Objects.requireNonNull(data.getParent()));
        DataFiles.prepare(data);
        plan.links().removeOthers(data, plan.facts().major());
        Map<String, String> variables = new HashMap<>();
        RunningLeftovers.mark(variables, instance.settings());
        Tool tool =
                backup.restore(
                        plan.links(),
                        plan.facts().hasOldFiles(),
                        variables,
                        instance.state().toolLog(LOG));
        while (!operation.await(tool, SLOT_RENEWAL_INTERVAL, backup.stallTimeout())) {
            var _ = reserveSlot.get();
        }
        if (!tool.result().succeeded()) {
            throw new IOException(backup.describe(tool.result()));
        }
    }

    private void addWal(PlannedRestore plan) throws IOException, InterruptedException {
        operation.progress("fetching WAL from the backup repository");
        Path wal = data.resolve(DataEntries.WAL);
        Files.createDirectories(wal.resolve("archive_status"), DurableFiles.PRIVATE_DIRECTORY);
        CloneFacts facts = facts(plan.facts().databaseBytes(), /* hasOldFiles= */ true, wal);
        ArchiveEnd end = operation.await(() -> plan.backup().fetchWal(facts, wal));
        requireContinuation(facts.upstream(), end);
        var _ =
                onUpstream(connection -> {
                    facts.upstream().copyHistoryFiles(connection, wal);
                    return true;
                });
    }

    private Tool.ToolResult run(Object... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        for (Object word : words) {
            command.add(word.toString());
        }
        Map<String, String> environment = CleanEnvironment.forTool();
        RunningLeftovers.mark(environment, instance.settings());
        return operation.finish(
                Tool.start(command, environment, data, instance.state().toolLog(LOG)), LIMIT);
    }

    private <T> T onUpstream(RemoteWork<T> work) throws IOException {
        DatabaseRole role = instance.settings().roles().replication();
        try (Connection connection =
                instance.sessions()
                        .remote(upstream, role, SessionKind.REPLICATION, RESPONSE_TIMEOUT)) {
            return work.run(connection);
        } catch (SQLException failure) {
            throw new IOException(
                    Sessions.explain(failure, role, "replication", upstream), failure);
        }
    }

    private <T> T onSource(RemoteWork<T> work) throws IOException {
        DatabaseRole role = instance.settings().roles().forRewind();
        try (Connection connection =
                instance.sessions().remote(source, role, SessionKind.ORDINARY, RESPONSE_TIMEOUT)) {
            return work.run(connection);
        } catch (SQLException failure) {
            throw new IOException(
                    "the present configuration files cannot be read: "
                            + Sessions.explain(failure, role, "rewind", source),
                    failure);
        }
    }
}
