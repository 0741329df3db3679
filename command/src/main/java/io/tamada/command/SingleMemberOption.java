package io.tamada.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--member` option of the commands whose only argument is one member, such as `tamada why`.
/// It lets users name a member in the same way in every command.
public final class SingleMemberOption {

    @Option(
            names = {"-m", MemberOption.NAME},
            paramLabel = "MEMBER",
            description = "Select this member, instead of naming it in the argument.")
    private @Nullable String name;

    /// Returns the member that the option or the argument names; null if neither is given.
    public @Nullable String selected(@Nullable String argument) throws DcsOptions.CommandException {
        if (name != null && argument != null) {
            throw DcsOptions.CommandException.usage(
                    MemberOption.NAME
                            + ": found both the option and an argument, expected only one of them");
        }
        return name == null ? argument : name;
    }
}
