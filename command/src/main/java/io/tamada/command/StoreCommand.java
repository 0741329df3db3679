package io.tamada.command;

import picocli.CommandLine.Mixin;

/// A command that takes `-c` and `-d`, before or after its name.
public abstract class StoreCommand extends OperatorCommand {

    @Mixin private StoreOptions options = new StoreOptions();

    @Override
    public StoreOptions place() {
        return options;
    }
}
