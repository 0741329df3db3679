package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.diverged.DivergedRestore;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.MemberConfigFile;
import io.tamada.features.backup.scratch.ScratchDirectory;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `tamada restore --to-dir`. This class prepares or removes the directory, and
/// gives up the privileges of root.
final class DirectoryRestore {

    private static final int WRITABLE_BY_OTHERS = 0002;

    @Option(
            names = "--to-dir",
            paramLabel = "DIR",
            description =
                    "Restore into this new or empty directory, and start a temporary server there. If DIR has a temporary server, it is moved to the target of --at. The cluster and the repository are not changed. Run it on a node, as root or as the owner of the data directory.")
    private @Nullable Path directory;

    @Option(
            names = "--remove",
            description = "With --to-dir: stop the temporary server in DIR, and delete its files.")
    private boolean remove;

    @Option(
            names = "--read-only",
            description =
                    "With --to-dir: keep the temporary server in recovery, so that it can move forward to a later target without another restore. Default: it accepts writes.")
    private boolean readOnly;

    @Option(
            names = DivergedRestore.OPTION,
            paramLabel = "NAME",
            description =
                    "With --to-dir: restore the transactions that this member lost when it was rewound or re-cloned, from the WAL that it has kept. tamada why prints the command with the NAME.")
    private @Nullable String divergedWal;

    /// Whether any option of this form was given.
    boolean isRequested() {
        return directory != null || remove || readOnly || divergedWal != null;
    }

    void run(
            OperatorCommand command,
            DcsOptions store,
            RepositoryNumber repositoryNumber,
            RestoreTargetOptions target)
            throws CommandException {
        if (directory == null) {
            throw refusal("nothing", "the directory of the temporary server");
        } else if (!directory.toString().matches("\\P{Cntrl}+")) {
            throw refusal("an empty name or a control character", "the name of a directory");
        }
        try {
            var scratch = new ScratchDirectory(realPath(directory.toAbsolutePath()));
            if (!remove) {
                restore(command, store, repositoryNumber, target, scratch);
            } else if (target.given() != null || readOnly || divergedWal != null) {
                throw CommandException.invalid(
                        "--remove",
                        Objects.requireNonNullElse(
                                target.given(), readOnly ? "--read-only" : DivergedRestore.OPTION),
                        "only --to-dir DIR");
            } else {
                remove(command, scratch);
            }
        } catch (IOException failure) {
            throw refusal(FileFailure.text(failure), "a directory that can be used");
        } catch (BackupException failure) {
            throw new CommandException(1, failure.reason());
        }
    }

    private void restore(
            OperatorCommand command,
            DcsOptions store,
            RepositoryNumber repositoryNumber,
            RestoreTargetOptions target,
            ScratchDirectory scratch)
            throws CommandException, IOException, BackupException {
        var restore =
                new TemporaryRestore(command, LocalNode.program(store), target, scratch, readOnly);
        if (divergedWal != null && (target.hasTarget() || target.timeline() != null)) {
            throw CommandException.invalid(
                    DivergedRestore.OPTION,
                    target.hasTarget() ? "--at" : "--timeline",
                    "no other target, because the restore ends with the last transaction of that WAL");
        }
        boolean moves = target.hasTarget() && scratch.isClaimed();
        LocalNode node = LocalNode.open(command, store, repositoryNumber);
        InstanceSettings member = node.member();
        Path root = scratch.root();
        Path configFile = MemberConfigFile.of(member, repositoryNumber);
        if (root.startsWith(realPath(member.dataDirectory()))
                || root.startsWith(realPath(member.configFiles()))) {
            throw refusal(root, "a directory outside the member's data and configuration");
        } else if (!moves && !DurableFiles.isEmptyOrAbsent(root)) {
            throw refusal(
                    root
                            + (scratch.isClaimed()
                                    ? ", which holds a temporary server"
                                    : ", which is not empty"),
                    "a new or empty directory"
                            + (scratch.isClaimed()
                                    ? ". Use --remove first, or move that server to another target with --at."
                                    : ""));
        }
        DivergedRestore diverged =
                divergedWal == null ? null : DivergedRestore.find(member, divergedWal);
        boolean exists = Files.exists(root);
        int owner = CleanEnvironment.owner(configFile);
        if (exists && isShared(root, owner)) {
            throw refusal(root + ", which other users can write to", "a new directory");
        }
        if (CleanEnvironment.effectiveUser() == 0) {
            Files.createDirectories(root);
            for (String id : List.of("unix:uid", "unix:gid")) {
                Files.setAttribute(
                        root, id, Files.getAttribute(configFile, id), LinkOption.NOFOLLOW_LINKS);
            }
            LocalNode.dropPrivileges(Objects.requireNonNull(configFile.getParent()));
        }
        if (!moves) {
            scratch.claim(exists);
        }
        restore.run(node, moves, diverged);
    }

    private static boolean isShared(Path root, int owner) throws IOException {
        int present = CleanEnvironment.owner(root);
        return (present != 0 && present != owner)
                || ((Integer) Files.getAttribute(root, "unix:mode") & WRITABLE_BY_OTHERS) != 0;
    }

    private static void remove(OperatorCommand command, ScratchDirectory scratch)
            throws CommandException, BackupException {
        if (!scratch.isClaimed()) {
            throw refusal(
                    scratch.root(),
                    "a directory that tamada restore --to-dir has created, and that this user can read");
        }
        LocalNode.dropPrivileges(scratch.root());
        scratch.remove();
        command.print(
                "The temporary server is stopped, and its files are deleted.%s\n"
                        .formatted(
                                Files.exists(scratch.root())
                                        ? " The directory " + scratch.root() + " itself remains."
                                        : ""));
    }

    /// Resolves the links in the part of the path that exists.
    private static Path realPath(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : realPath(parent).resolve(path.getFileName()).normalize();
    }

    private static CommandException refusal(Object found, String expected) {
        return CommandException.invalid("--to-dir", found, expected);
    }
}
