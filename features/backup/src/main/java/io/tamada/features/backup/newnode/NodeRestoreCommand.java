package io.tamada.features.backup.newnode;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.command.ProgressList;
import io.tamada.config.AgentSettings;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.command.RecoveryOptions;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositorySecrets;
import io.tamada.features.backup.setup.InitialBackupSettings;
import io.tamada.node.InitialRestore;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;

/// Fills the data directory of a container from a backup. The restore uses a directory of its own,
/// which becomes the data directory only when the recovery has succeeded.
@NodeOnly
@GroupedAs(parent = "node", name = "restore")
@Command(
        name = "node-restore",
        description = {
            "Restore the backup that RESTORE_FROM names into an empty container.",
            "tamada node runs this command instead of initdb when it creates a cluster."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node restore"})
public final class NodeRestoreCommand extends DcsCommand {

    /// The messages of a restore name the options of `tamada setup`.
    private static final Map<String, String> CONTAINER_TERMS =
            Map.of(
                    "--restore-from",
                    "RESTORE_FROM",
                    "--cluster",
                    "RESTORE_CLUSTER",
                    "--at",
                    "RESTORE_AT",
                    "--base-backup",
                    "RESTORE_BASE_BACKUP",
                    "--set",
                    "RESTORE_SET",
                    "--data-dir",
                    "PGDATA",
                    "--bin-dir",
                    "the image",
                    RepositorySecrets.VARIABLE_PREFIX,
                    "RESTORE_");

    @Override
    public void run(DcsOptions store) throws CommandException, IOException, InterruptedException {
        try {
            restore(store.requireAgent());
        } catch (CommandException failure) {
            String message = String.valueOf(failure.getMessage());
            for (Map.Entry<String, String> term : CONTAINER_TERMS.entrySet()) {
                message = message.replace(term.getKey(), term.getValue());
            }
            throw new CommandException(failure.code, message);
        }
    }

    private void restore(AgentSettings agent)
            throws CommandException, IOException, InterruptedException {
        Path data = agent.postgresql().dataDirectory();
        if (!DurableFiles.isEmptyOrAbsent(data)) {
            throw CommandException.invalid(
                    "PGDATA", "existing files in " + data, "an empty directory");
        }
        InitialRestore request = InitialRestore.read(data);
        RepositoryAccess source = source(request);
        RecoveryChoices choices =
                RecoveryOptions.parse(
                        request.variables().get("RESTORE_BASE_BACKUP"),
                        Pattern.compile(";")
                                .splitAsStream(request.value("RESTORE_SET"))
                                .filter(it -> !it.isBlank())
                                .toList());
        var wanted =
                new NodeRestore.RestoreRequest(target(request.value("RESTORE_AT")), null, choices);
        Path staging = data.resolveSibling(data.getFileName() + ".restore");
        String cluster =
                NodeRestore.findCluster(
                        source, request.variables().get("RESTORE_CLUSTER"), staging);
        requireOwnArchive(agent, source, cluster);
        Path binaries = PathCheck.binaries(agent.postgresql().binaryDirectory());
        var progress = new ProgressList(this::print);
        try (NodeRestore restore =
                NodeRestore.of(source, wanted, cluster, staging, binaries, null)) {
            restore.checkSpace(new Obstacles(/* startsNode= */ true, progress::message));
            progress.message(restore.summary());
            Files.createDirectories(
                    InstanceSettings.stateDirectoryOf(staging), DurableFiles.PRIVATE_DIRECTORY);
            Files.createDirectories(staging, DurableFiles.PRIVATE_DIRECTORY);
            // The dynamic configuration of a container comes from its variables.
            var _ =
                    restore.run(
                            agent,
                            binaries,
                            new OriginalCluster(null),
                            /* isCopy= */ true,
                            progress);
            NodeRestore.finish(staging);
        }
        Files.move(staging, data, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(Objects.requireNonNull(data.getParent()));
    }

    /// Nobody can confirm here that the original has stopped, so its archive is never continued.
    private static void requireOwnArchive(
            AgentSettings agent, RepositoryAccess source, String cluster)
            throws CommandException, IOException {
        for (RepositoryNumber number : RepositoryNumber.values()) {
            InitialBackupSettings own = InitialBackupSettings.of(number, agent.values());
            if (own != null
                    && cluster.equals(agent.scope())
                    && source.isSameAs(new RepositoryAccess(own.repository(), own.secrets()))) {
                throw CommandException.invalid(
                        "RESTORE_FROM",
                        "the archive to which the new cluster would write",
                        "another repository for the new backups, or another APP_NAME");
            }
        }
    }

    private static RepositoryAccess source(InitialRestore request) throws CommandException {
        UnaryOperator<String> variable =
                name -> request.value("RESTORE_" + name.toUpperCase(Locale.ROOT));
        var repository = Repository.of(variable.apply("from"), variable);
        var secrets = RepositorySecrets.of(repository, variable);
        String problem =
                repository.problem() != null ? repository.problem() : secrets.problem(repository);
        if (problem != null) {
            throw CommandException.usage("RESTORE_FROM: " + problem);
        }
        return new RepositoryAccess(repository, secrets);
    }

    private static RestoreTarget target(String text) throws CommandException {
        RestoreTarget target =
                text.isEmpty()
                        ? new RestoreTarget.Latest()
                        : RestoreTargets.parse(text, Instant.now(), ZoneId.systemDefault());
        if (target == null) {
            throw CommandException.invalid(
                    "RESTORE_AT", "'%.80s'".formatted(text), RestoreTargets.EXPECTED);
        }
        return target;
    }
}
