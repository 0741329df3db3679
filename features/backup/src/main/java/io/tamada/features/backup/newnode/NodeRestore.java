package io.tamada.features.backup.newnode;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeFile;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.command.ProgressList;
import io.tamada.command.ReadableUnits;
import io.tamada.config.AgentSettings;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.rebuild.RebuildSource;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.recovery.RecoveryEngine;
import io.tamada.features.backup.recovery.RecoveryPurpose;
import io.tamada.features.backup.recovery.RecoveryResult;
import io.tamada.features.backup.recovery.RecoverySite;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.config.AccessFiles;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.offline.OfflineServer;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.PostgresBinDirectory;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fills the data directory of a first node from a backup repository.
///
/// The restore finishes before the configuration file is written, and that file does not mention
/// it. An agent therefore never starts on a partial restore, and never repeats a restore.
record NodeRestore(
        RebuildSource source,
        RestorePlan plan,
        Map<String, String> overrides,
        @Nullable UnixUser owner,
        Path data)
        implements AutoCloseable {

    /// This file in the state directory says that the data directory has an unfinished restore,
    /// which the next one may overwrite. It is locked while a restore runs.
    private static final String MARKER = "restore-in-progress";

    private static final String DYNAMIC_CONFIG = "patroni.dynamic.json";

    /// The space for the WAL that is replayed and written, in addition to the backup.
    private static final long WAL_BYTES = 256L << 20;

    /// What the operator has asked for.
    ///
    /// @param timeline null to derive it from the target.
    record RestoreRequest(
            RestoreTarget target, @Nullable Integer timeline, RecoveryChoices choices) {

        RestorePlan plan(Catalog catalog) throws CommandException {
            var choice =
                    RestorePlanner.plan(
                            RepositoryNumber.FIRST,
                            catalog,
                            target,
                            catalog.newestTimeline(),
                            timeline,
                            null);
            return RestorePlanner.startingFrom(choice, choices.baseBackup())
                    .orElseThrow(CommandException::usage);
        }
    }

    /// Returns the name of the cluster to restore: the given one, or the only one in the
    /// repository.
    static String findCluster(
            RepositoryAccess access, @Nullable String cluster, @Nullable Path directory)
            throws CommandException, IOException, InterruptedException {
        Path data = PathCheck.absolute(Objects.requireNonNullElse(directory, Path.of("/")));
        String given = cluster == null ? null : cluster.strip();
        PgBackRestConfig config = config(access, given == null ? "main" : given, data);
        String location = access.repository().location();
        List<String> clusters;
        try (var source = new RebuildSource(config, NodeFile.ownerOf(data))) {
            clusters = source.clusters();
        } catch (BackupException failure) {
            throw refusal(failure.reason());
        }
        if (clusters.isEmpty()) {
            throw CommandException.invalid(
                    "--restore-from",
                    "no backups in " + location,
                    "the repository that was given to tamada backup setup");
        } else if (given == null ? clusters.size() > 1 : !clusters.contains(config.stanza())) {
            throw CommandException.invalid(
                    "--cluster",
                    given == null ? "nothing" : "'" + given + "'",
                    "a cluster in %s: %s".formatted(location, String.join(", ", clusters)));
        }
        return given == null ? clusters.getFirst() : given;
    }

    private static PgBackRestConfig config(RepositoryAccess access, String cluster, Path data) {
        return new PgBackRestConfig(access.repository(), access.secrets(), cluster, data);
    }

    private static CommandException refusal(String reason) {
        String hint =
                reason.contains("Permission denied")
                        ? "\nThe repository is read as the owner of the data directory. Give a copy to that user, for example with chown -R postgres: DIRECTORY."
                        : "";
        return CommandException.usage("--restore-from: " + reason + hint);
    }

    /// Refuses directories that contain anything but an unfinished restore. The state directory of
    /// a former node would bring back its etcd, and its script that archives to its repository.
    static void checkDirectories(Path data) throws CommandException, IOException {
        Path state = InstanceSettings.stateDirectoryOf(data);
        if (Files.exists(state.resolve(MARKER)) && Files.notExists(state.resolve("cluster.json"))) {
            return;
        }
        for (Path directory : List.of(data, state)) {
            if (Files.isRegularFile(directory) || !DurableFiles.isEmptyOrAbsent(directory)) {
                throw CommandException.invalid(
                        "--data-dir",
                        "existing files in " + directory,
                        "an empty directory; stop the former node, and move its data directory and its state directory away");
            }
        }
    }

    /// Returns the binaries of the version that the cluster had at the target, if this machine has
    /// several versions, and otherwise the usual ones.
    static Path chooseBinaries(
            RepositoryAccess access,
            RestoreRequest request,
            String cluster,
            @Nullable Path directory,
            Path usual)
            throws CommandException, IOException, InterruptedException {
        Map<Integer, Path> installed = PostgresBinDirectory.installed(usual);
        if (installed.values().stream().allMatch(usual::equals)) {
            return usual;
        }
        Path data = PathCheck.absolute(Objects.requireNonNullElse(directory, Path.of("/")));
        try (var source =
                new RebuildSource(config(access, cluster, data), NodeFile.ownerOf(data))) {
            int major = request.plan(catalog(source)).catalog().postgresMajor();
            return major == PathCheck.major(usual) ? usual : installed.getOrDefault(major, usual);
        } catch (BackupException failure) {
            throw refusal(failure.reason());
        }
    }

    private static Catalog catalog(RebuildSource source)
            throws CommandException, InterruptedException {
        try {
            return new CatalogReader(source.pgBackRest()).read();
        } catch (BackupException failure) {
            throw refusal(
                    "%s\nIf the repository is encrypted, check the passphrase in %s."
                            .formatted(failure.reason(), RepositorySecrets.PASSPHRASE_VARIABLE));
        }
    }

    /// Reads the repository, and checks that this machine can restore the target. Changes nothing.
    static NodeRestore of(
            RepositoryAccess access,
            RestoreRequest request,
            String cluster,
            Path data,
            Path binDirectory,
            @Nullable UnixUser owner)
            throws CommandException, IOException, InterruptedException {
        try {
            var source = new RebuildSource(config(access, cluster, data), owner);
            RestorePlan plan = request.plan(catalog(source));
            int major = plan.catalog().postgresMajor();
            Path needed =
                    RecoverySite.binariesOf(
                                    major, InstanceSettings.PostgresBinaries.in(binDirectory))
                            .directory();
            if (major != PathCheck.major(binDirectory)) {
                throw CommandException.invalid(
                        "--bin-dir",
                        "PostgreSQL " + PathCheck.major(binDirectory),
                        "PostgreSQL %d, which the cluster ran at the target: %s"
                                .formatted(major, needed));
            }
            NodeBackupSteps.requireProgram("--restore-from", major);
            return new NodeRestore(source, plan, request.choices().settings(), owner, data);
        } catch (BackupException failure) {
            throw refusal(failure.reason());
        }
    }

    /// Reads what the repository says about the latest state of the original.
    OriginalCluster original(Consumer<String> warnings) throws InterruptedException {
        return OriginalCluster.read(source.pgBackRest(), plan.catalog().postgresMajor(), warnings);
    }

    /// Tablespaces may be on other file systems, so `--no-start` turns the error into a warning.
    void checkSpace(Obstacles obstacles) throws CommandException, IOException {
        long present = Files.exists(data) ? DurableFiles.size(data) : 0;
        long needed = plan.backup().databaseBytes() + WAL_BYTES - present;
        long free = Files.getFileStore(PathCheck.nearestExisting(data)).getUsableSpace();
        if (free < needed) {
            obstacles.report(
                    CommandException.invalid(
                            "--data-dir",
                            ReadableUnits.bytes(free) + " of free disk space",
                            "at least " + ReadableUnits.bytes(needed)));
        }
    }

    /// Describes what will be restored.
    String summary() {
        return "The cluster %s will be restored to %s, along timeline %d."
                .formatted(
                        source.pgBackRest().config().cluster(),
                        switch (plan.target()) {
                            case RestoreTarget.AtTime(Instant time) -> RestoreTargets.shown(time);
                            case RestoreTarget.AtLsn(Lsn position) -> "the position " + position;
                            case RestoreTarget.AtBackup(String label) -> "the end of " + label;
                            case RestoreTarget.Latest() -> "the end of the archive";
                            case RestoreTarget.EndOfDivergedWal _ -> "the end of the diverged WAL";
                        },
                        plan.timeline());
    }

    /// Restores and recovers the data directory, which must exist, and sets the passwords.
    ///
    /// @param isCopy whether the original may go on running. Its subscriptions are then disabled in
    ///     the copy, which would otherwise consume the changes that are meant for the original.
    /// @return the original's dynamic configuration, as far as this machine can provide it.
    OriginalConfig run(
            AgentSettings settings,
            Path binDirectory,
            OriginalCluster original,
            boolean isCopy,
            ProgressList progress)
            throws CommandException, IOException, InterruptedException {
        Path state = InstanceSettings.stateDirectoryOf(data);
        try (FileChannel marker =
                FileChannel.open(
                        state.resolve(MARKER),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS)) {
            if (marker.tryLock() == null) {
                throw new CommandException(1, "Another tamada setup is restoring " + data + ".");
            }
            DurableFiles.syncDirectory(state);
            long holder = PostmasterPid.holder(data);
            if (holder > 0 && ProcessHandle.of(holder).isPresent()) {
                throw new CommandException(
                        1,
                        "A PostgreSQL server with the process ID %d is running in %s. Stop it first."
                                .formatted(holder, data));
            }
            var site =
                    new RecoverySite(
                            RecoveryPurpose.REBUILD,
                            source.pgBackRest(),
                            InstanceSettings.PostgresBinaries.in(binDirectory),
                            owner,
                            ClusterAccount.SUPERUSER.user(settings),
                            null,
                            null,
                            state.resolve("restore.log"),
                            RebuildSource.processes());
            Map<String, @Nullable String> changed =
                    recover(site, original, statements(settings, isCopy), progress);
            return original.latestConfig(takeConfig(), originalConfig(), progress::message)
                    .withParameters(changed);
        } catch (BackupException failure) {
            throw new CommandException(1, failure.reason());
        }
    }

    /// Returns the parameters that differ from the original's. A null value removes its parameter.
    private Map<String, @Nullable String> recover(
            RecoverySite site,
            OriginalCluster original,
            List<String> statements,
            ProgressList progress)
            throws BackupException, IOException, InterruptedException {
        BackupEntry backup = plan.backup();
        progress.begin(
                "Restoring the backup %s (%s) and replaying WAL"
                        .formatted(backup.label(), ReadableUnits.bytes(backup.databaseBytes())));
        Files.deleteIfExists(site.log());
        try (var recovery =
                new RecoveryEngine(
                        site, plan, original.parameters(), overrides, progress::message)) {
            RecoveryResult result = recovery.run();
            progress.begin("Setting the passwords of the agent's roles");
            try (SqlSession session = recovery.server().connect()) {
                for (String statement : statements) {
                    session.execute(statement);
                }
            } catch (SqlFailure failure) {
                throw new BackupException(
                        "The roles cannot be set up in the restored cluster: "
                                + failure.getMessage());
            }
            Map<String, @Nullable String> changed = recovery.handOver();
            progress.done();
            report(result, progress);
            return changed;
        } catch (BackupException failure) {
            throw new BackupException(
                    "%s\nThe node was not set up. Correct the problem and run the command again. If the archive is damaged, choose a target before the damage with --at.%s"
                            .formatted(
                                    failure.reason(),
                                    Files.exists(site.log()) ? " Full log: " + site.log() : ""));
        }
    }

    private static List<String> statements(AgentSettings settings, boolean isCopy) {
        List<String> statements = new ArrayList<>();
        for (var account : List.of(ClusterAccount.SUPERUSER, ClusterAccount.REPLICATION)) {
            statements.addAll(
                    OfflineServer.provideRole(
                            account.user(settings),
                            account.name(),
                            Objects.requireNonNull(account.password(settings)).reveal()));
        }
        if (isCopy) {
            statements.add("UPDATE pg_catalog.pg_subscription SET subenabled = false");
        }
        return statements;
    }

    private static void report(RecoveryResult result, ProgressList progress) {
        Instant commit = result.lastCommit();
        progress.message(
                commit == null
                        ? "The data is that of the backup, which ended at %s. No later commit was replayed."
                                .formatted(RestoreTargets.shown(result.backup().stoppedAt()))
                        : "The last recovered commit is from %s."
                                .formatted(RestoreTargets.shown(commit)));
        progress.message("The cluster continues on timeline %d.".formatted(result.newTimeline()));
    }

    /// The file is moved away, because an agent prefers it to `bootstrap.dcs`.
    private OriginalConfig takeConfig() throws IOException {
        String json = DurableFiles.readOrNull(data.resolve(DYNAMIC_CONFIG));
        if (json != null) {
            Files.move(
                    data.resolve(DYNAMIC_CONFIG),
                    originalConfig(),
                    StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.syncDirectory(data);
        }
        String hba = AccessFiles.readUsersHba(data);
        return OriginalConfig.of(json, Objects.requireNonNullElse(hba, ""));
    }

    /// Returns the file that keeps the dynamic configuration of the original.
    Path originalConfig() {
        return InstanceSettings.stateDirectoryOf(data).resolve("original-config.json");
    }

    /// Protects the data directory from another restore, once the node is configured.
    static void finish(Path data) throws IOException {
        var _ = DurableFiles.remove(InstanceSettings.stateDirectoryOf(data).resolve(MARKER));
    }

    @Override
    public void close() {
        source.close();
    }
}
