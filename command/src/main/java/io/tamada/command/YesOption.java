package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import picocli.CommandLine.Option;

/// The option `--yes` of a command that prompts for confirmation. It never skips a safety check,
/// and never replaces a name that the operator has to type.
public class YesOption {

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt for confirmation.")
    private boolean yes;

    /// Also accepts `--force`, for a command that was released with that spelling.
    public static final class YesOrForceOption extends YesOption {

        @Option(names = "--force", hidden = true)
        private boolean force;

        @Override
        public boolean isGiven() {
            return force || super.isGiven();
        }
    }

    public boolean isGiven() {
        return yes;
    }

    /// Prompts unless the option is given, and returns whether the command may continue.
    public boolean confirms(OperatorCommand command, String question) throws CommandException {
        return isGiven() || command.dialogue().confirm(question);
    }

    /// Prompts unless the option is given, and aborts the command if the operator declines.
    public void require(OperatorCommand command, String question) throws CommandException {
        if (!confirms(command, question)) {
            throw new CommandException(1, "Nothing was changed. To omit the prompt, use --yes.");
        }
    }

    /// Works like [#require] on a terminal. Otherwise it does not prompt, because scripts run the
    /// command without an answer.
    public void requireOnTerminal(OperatorCommand command, String question)
            throws CommandException {
        if (Prompter.isTerminal()) {
            require(command, question);
        }
    }
}
