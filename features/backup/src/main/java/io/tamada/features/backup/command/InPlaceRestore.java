package io.tamada.features.backup.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.OperatorCommand;
import picocli.CommandLine.Option;

final class InPlaceRestore {
    @Option(names = "--in-place", description = "TO BE WRITTEN.")
    private boolean inPlace;

    /// Whether any option of this form was given.
    boolean isRequested() {
        return inPlace;
    }

    void run(OperatorCommand command, DcsOptions store, RestoreTargetOptions target)
            throws CommandException {
        throw new UnsupportedOperationException("TO BE WRITTEN");
    }
}
