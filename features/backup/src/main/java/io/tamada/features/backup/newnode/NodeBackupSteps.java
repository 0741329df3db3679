package io.tamada.features.backup.newnode;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.NodeFile;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.command.ProgressList;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.api.SetupExtension.ProvidedData;
import io.tamada.features.api.SetupExtension.SetupOutcome;
import io.tamada.features.api.SetupExtension.SetupRun;
import io.tamada.features.api.SetupExtension.SetupSteps;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestConfig;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The steps of `tamada setup` that restore a cluster and set up its backups.
final class NodeBackupSteps implements SetupSteps {

    private final SetupRun run;
    private final BackupPrompts prompts;
    private final @Nullable RepositoryAccess source;
    private final NodeRestore.RestoreRequest request;

    /// The repository to which backups are to be set up; null for none.
    private @Nullable RepositoryAccess destination;

    private List<String> clientChanges = List.of();

    NodeBackupSteps(SetupBackupOptions options, SetupRun run) throws CommandException {
        this.run = run;
        prompts = new BackupPrompts(options, run.environment(), run.dialogue());
        source = prompts.source();
        // A relative target is counted from now, however long the prompts take.
        var target = options.target;
        request =
                new NodeRestore.RestoreRequest(
                        target.target(), target.timeline(), target.recovery().choices());
    }

    @Override
    public String findCluster(@Nullable String cluster, @Nullable Path data)
            throws CommandException, IOException, InterruptedException {
        return NodeRestore.findCluster(Objects.requireNonNull(source), cluster, data);
    }

    @Override
    public Path chooseBinaries(String cluster, @Nullable Path data, Path usual)
            throws CommandException, IOException, InterruptedException {
        return NodeRestore.chooseBinaries(
                Objects.requireNonNull(source), request, cluster, data, usual);
    }

    @Override
    public void prompt(Path data, boolean isFirst, boolean takesOver) throws CommandException {
        destination = source == null ? prompts.destination(data, isFirst, takesOver) : null;
    }

    @Override
    public void checkPrograms(Path binDirectory) throws CommandException {
        if (destination != null) {
            requireProgram("--backup-to", PathCheck.major(binDirectory));
        }
    }

    @Override
    public void checkDirectories(Path data) throws CommandException, IOException {
        NodeRestore.checkDirectories(data);
    }

    @Override
    public @Nullable ProvidedData prepare(
            AgentSettings settings,
            Path binDirectory,
            @Nullable UnixUser owner,
            String ca,
            @Nullable ClusterConfig joined)
            throws CommandException, IOException, InterruptedException {
        String cluster = settings.scope();
        Path data = settings.postgresql().dataDirectory();
        ProgressList progress = run.progress();
        Obstacles obstacles = run.obstacles();
        if (source == null) {
            Repository repository = BackupSettings.of(joined).repository();
            if (repository != null) {
                checkJoining(
                        repository, cluster, data, PathCheck.major(binDirectory), owner, obstacles);
            }
            return null;
        }
        try (var restore = NodeRestore.of(source, request, cluster, data, binDirectory, owner)) {
            restore.checkSpace(obstacles);
            progress.done();
            progress.message(restore.summary());
            OriginalCluster original = restore.original(obstacles::warn);
            if (original.hadAnotherSecret(ca)) {
                obstacles.warn(
                        "the cluster secret is not that of the original, so clients will need a new CA certificate; to keep the CA, press Ctrl-C, and repeat the command with TAMADA_SECRET from the recovery sheet");
            }
            destination = BackupPrompts.outsideData(prompts.destinationAfter(source), data);
            // The state directory is elsewhere if only the data directory exists.
            NodeFile.privateDirectory(InstanceSettings.stateDirectoryOf(data), owner);
            NodeFile.privateDirectory(data, owner);
            boolean isCopy = destination == null || !destination.isSameAs(source);
            if (destination != null && !isCopy) {
                destination = destination.takenOver();
                progress.message(
                        "The new cluster will take over the repository when its backups are set up. The original can then no longer write to it.");
            }
            OriginalConfig config = restore.run(settings, binDirectory, original, isCopy, progress);
            clientChanges = original.changesForClients(settings, ca);
            return config.provided(destination != null, restore.originalConfig(), obstacles::warn);
        }
    }

    @Override
    public void configured(Path data) throws IOException {
        if (source != null) {
            NodeRestore.finish(data);
        }
    }

    @Override
    public SetupOutcome finish(boolean isRunning, boolean isFirst, ClusterConfig config)
            throws InterruptedException {
        boolean isSetUp =
                isRunning && destination != null && destination.setUp(run.file(), run.progress());
        return new SetupOutcome(
                clientChanges,
                !isFirst && BackupSettings.of(config).repository() != null
                        ? List.of()
                        : aboutBackups(destination, isSetUp, source != null, run.commandLine()),
                isRunning && destination != null && !isSetUp
                        ? "The cluster is running, but its backups are not set up. Correct the problem, and run: "
                                + destination.setupCommand(run.commandLine())
                        : null);
    }

    /// Returns the lines about the backups of a new cluster.
    ///
    /// @param destination null if the operator has chosen no repository.
    /// @param isSetUp whether `tamada backup setup` has succeeded.
    static List<String> aboutBackups(
            @Nullable RepositoryAccess destination,
            boolean isSetUp,
            boolean isRestored,
            UnaryOperator<String> commandLine) {
        if (destination == null && isRestored) {
            return List.of(
                    "The cluster has no backups. To enable them, with a repository that the original does not use:",
                    "  " + commandLine.apply("backup setup --to REPOSITORY"));
        } else if (destination == null) {
            return List.of(
                    "The cluster has no backups. To enable them, with a directory that every node has mounted:",
                    "  " + commandLine.apply("backup setup --to /mnt/backup"));
        } else if (isSetUp) {
            return List.of(
                    "The cluster is backed up to %s. To check the backups:"
                            .formatted(destination.repository().location()),
                    "  " + commandLine.apply("backup status"),
                    "Print what a rebuild needs, and keep it outside the cluster:",
                    "  " + commandLine.apply("backup recovery-sheet --show-secrets"));
        }
        return List.of(
                "Backups are not set up yet%s. While the node is running, run:"
                        .formatted(isRestored ? ", and WAL accumulates until they are" : ""),
                "  " + destination.setupCommand(commandLine));
    }

    /// Refuses a first node on which backups cannot be set up.
    static void requireProgram(String option, int postgresMajor) throws CommandException {
        try {
            PgBackRestProgram.find().requireSupportFor(postgresMajor);
        } catch (BackupException missing) {
            throw CommandException.usage(option + ": " + missing.reason());
        }
    }

    /// Warns about a joining node that could not archive WAL as the primary. The node can still be
    /// a standby. It gets the keys of the repository only after it has joined.
    static void checkJoining(
            Repository repository,
            String cluster,
            Path data,
            int postgresMajor,
            @Nullable UnixUser owner,
            Obstacles obstacles) {
        List<String> problems = new ArrayList<>();
        try {
            PgBackRestProgram program = PgBackRestProgram.find();
            program.requireSupportFor(postgresMajor);
            String reason = repository.whyUnsupported(program.minor());
            if (reason != null) {
                problems.add(reason);
            }
        } catch (BackupException missing) {
            problems.add(missing.reason());
        }
        String stanza =
                new PgBackRestConfig(repository, RepositorySecrets.NONE, cluster, data).stanza();
        if (repository.isDirectory()
                && !PathCheck.permits(
                        owner, "-w", Path.of(repository.location(), "archive", stanza))) {
            problems.add(
                    "The owner of the data directory cannot write to the cluster's archive there. Mount the shared directory at this path.");
        }
        String ca = repository.caFile();
        if (!ca.isEmpty() && !PathCheck.permits(owner, "-r", Path.of(ca))) {
            problems.add("The CA certificate %s cannot be read. Copy it here.".formatted(ca));
        }
        if (!problems.isEmpty()) {
            obstacles.warn(
                    "the cluster is backed up to %s, but this node could not archive WAL as the primary. %s"
                            .formatted(repository.location(), String.join(" ", problems)));
        }
    }
}
