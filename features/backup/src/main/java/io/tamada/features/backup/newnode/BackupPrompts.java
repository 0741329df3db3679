package io.tamada.features.backup.newnode;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Prompter;
import io.tamada.features.backup.command.RepositoryOptions;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.backup.repository.RepositorySecrets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Determines the repositories of a new cluster from options and from answers to prompts.
///
/// @param dialogue null if the command must not prompt.
record BackupPrompts(
        SetupBackupOptions options, Map<String, String> environment, @Nullable Prompter dialogue) {

    private static final String NONE = "none";
    private static final String SAME = "same";

    private static final String QUESTION =
            "Repository for backups: a directory that every node has mounted, s3://BUCKET/PATH, azure://ACCOUNT/CONTAINER/PATH, or none";

    /// Returns the repository to restore from, or null if the cluster is not restored.
    @Nullable RepositoryAccess source() throws CommandException {
        if (options.restoreFrom != null) {
            return access("--restore-from", options.restoreFrom, null);
        }
        String option = options.target.given();
        if (option != null) {
            throw CommandException.invalid(
                    option, "no repository to restore from", "--restore-from REPOSITORY");
        }
        return null;
    }

    /// Returns the repository of a cluster that is not restored, or null if it gets none.
    @Nullable RepositoryAccess destination(Path data, boolean isFirst, boolean takesOver)
            throws CommandException {
        boolean isPossible = isFirst && !takesOver;
        String location = options.backupTo;
        if (location == null && isPossible && dialogue != null) {
            location = optionalAnswer(dialogue);
        }
        if (location == null || location.strip().equalsIgnoreCase(NONE)) {
            return none(null);
        }
        if (!isPossible) {
            throw CommandException.invalid(
                    "--backup-to",
                    isFirst
                            ? "a running server that is taken over, which archiving may have to restart"
                            : "a node that joins a cluster",
                    "a new, empty cluster; omit the option, and run tamada backup setup later");
        }
        RepositoryAccess destination = access("--backup-to", location, null);
        options.repository.requireUsedBy(List.of(destination.repository()));
        return outsideData(destination, data);
    }

    /// Refuses a destination inside the directories of the new node.
    static @Nullable RepositoryAccess outsideData(@Nullable RepositoryAccess destination, Path data)
            throws CommandException {
        String problem =
                destination == null
                        ? null
                        : RepositoryPlacement.problem(destination.repository(), data);
        if (problem != null) {
            throw CommandException.usage(problem);
        }
        return destination;
    }

    /// This question is the last one, so a script that does not know it has no input left.
    private static String optionalAnswer(Prompter dialogue) {
        try {
            return dialogue.prompt(QUESTION, NONE);
        } catch (CommandException endOfInput) {
            return NONE;
        }
    }

    /// Returns the repository of a restored cluster, or null if it gets none. There is no default,
    /// because only the operator knows whether the original is gone.
    @Nullable RepositoryAccess destinationAfter(RepositoryAccess source) throws CommandException {
        String choices =
                """
                The original cluster may still be running, and two clusters must never write to one repository.
                  same  takes over %s, and locks the original out. Choose it only if the original is permanently stopped.
                  none  takes no backups, and never writes to that repository. Choose it for a rehearsal.
                  Another repository receives the backups of the new cluster only.\
                """
                        .formatted(source.repository().location());
        String location = options.backupTo;
        if (location == null && dialogue == null) {
            throw CommandException.invalid(
                    "--backup-to", "nothing", "same, none or another repository.\n" + choices);
        } else if (location == null) {
            location =
                    Objects.requireNonNull(dialogue)
                            .prompt(choices + "\nRepository of the new cluster", null);
        }
        if (location.strip().equalsIgnoreCase(NONE)) {
            return none(source);
        }
        RepositoryAccess other =
                location.strip().equalsIgnoreCase(SAME)
                        ? source
                        : access("--backup-to", location, source);
        options.repository.requireUsedBy(List.of(source.repository(), other.repository()));
        return other;
    }

    private @Nullable RepositoryAccess none(@Nullable RepositoryAccess source)
            throws CommandException {
        options.repository.requireUsedBy(source == null ? List.of() : List.of(source.repository()));
        if (options.encrypt && source == null) {
            throw CommandException.invalid("--encrypt", "no repository", "--backup-to REPOSITORY");
        }
        return null;
    }

    /// @param source the repository of a restore, whose secrets a second repository shares.
    private RepositoryAccess access(
            String option, String location, @Nullable RepositoryAccess source)
            throws CommandException {
        if (!Repository.isLocation(location)) {
            throw CommandException.invalid(
                    option, Repository.quoted(location), Repository.EXPECTED_LOCATION);
        }
        Repository repository = options.repository.repository(location);
        if (source != null && source.repository().type() == repository.type()) {
            return new RepositoryAccess(repository, source.secrets());
        }
        boolean isEncrypted =
                options.encrypt
                        || !environment
                                .getOrDefault(RepositorySecrets.PASSPHRASE_VARIABLE, "")
                                .isEmpty();
        return new RepositoryAccess(
                repository,
                RepositoryOptions.secrets(repository, isEncrypted, environment, dialogue));
    }
}
