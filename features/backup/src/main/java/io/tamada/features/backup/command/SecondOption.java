package io.tamada.features.backup.command;

import io.tamada.features.backup.catalog.RepositoryNumber;
import picocli.CommandLine.Option;

/// The option that selects the second repository.
final class SecondOption {

    @Option(
            names = "--second",
            description = "Use the second backup repository. Default: the first.")
    private boolean isGiven;

    RepositoryNumber repositoryNumber() {
        return isGiven ? RepositoryNumber.SECOND : RepositoryNumber.FIRST;
    }
}
