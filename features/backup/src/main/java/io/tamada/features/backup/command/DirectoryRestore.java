package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

final class DirectoryRestore {
    @Option(names = "--to-dir", paramLabel = "DIR", description = "TO BE WRITTEN.")
    private @Nullable Path directory;

    /// Whether any option of this form was given.
    boolean isRequested() {
        return directory != null;
    }

    void run(OperatorCommand command, DcsOptions store, RestoreTargetOptions target)
            throws CommandException {
        throw new UnsupportedOperationException("TO BE WRITTEN");
    }
}
