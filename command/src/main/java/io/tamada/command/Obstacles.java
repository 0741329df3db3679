package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import java.util.function.Consumer;

/// Receives problems that keep a node from starting now, but that the operator can fix outside its
/// configuration. They are errors if `setup` is to start the node, and warnings with `--no-start`.
public record Obstacles(boolean startsNode, Consumer<String> warnings) {

    public void report(CommandException problem) throws CommandException {
        if (startsNode) {
            throw problem;
        }
        warn(String.valueOf(problem.getMessage()));
    }

    public void warn(String text) {
        warnings.accept(text);
    }
}
