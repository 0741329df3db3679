package io.tamada.command;

import picocli.CommandLine.Mixin;

/// A command that takes `-c` and `-d`, before or after its name.
public abstract class DcsCommand extends OperatorCommand {

    @Mixin private DcsOptions options = new DcsOptions();

    @Override
    public DcsOptions place() {
        return options;
    }
}
