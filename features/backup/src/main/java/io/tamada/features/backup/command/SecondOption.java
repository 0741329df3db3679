package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.backup.settings.RepositoryNumber;
import picocli.CommandLine.Option;

/// The option that selects the second repository.
final class SecondOption {

    @Option(
            names = "--second",
            description = "Use the second backup repository. Default: the first.")
    private boolean isGiven;

    /// The work of a command.
    interface RepositoryWork {
        void run(RepositoryNumber repositoryNumber) throws CommandException;
    }

    /// Runs the work, and makes the commands that its error suggests act on the same repository.
    void run(RepositoryWork work) throws CommandException {
        RepositoryNumber repositoryNumber =
                isGiven ? RepositoryNumber.SECOND : RepositoryNumber.FIRST;
        try {
            work.run(repositoryNumber);
        } catch (CommandException failure) {
            String message = String.valueOf(failure.getMessage());
            throw repositoryNumber.advice(message).equals(message)
                    ? failure
                    : new CommandException(failure.code, repositoryNumber.advice(message));
        }
    }
}
