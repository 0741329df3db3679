package io.tamada.cli;

import io.tamada.cli.node.LeaveCommand;
import io.tamada.command.MemberOption;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Gives `--member` to the commands whose only argument names members, such as `tamada why db2`.
/// The option is another way to write that argument, so that all commands name a member alike.
final class MemberArgumentAlias {

    private static final String LABEL = "MEMBER";

    /// Marks the options that this class has added.
    private static final String KEY = "memberArgumentAlias";

    private MemberArgumentAlias() {}

    /// Adds the option if the command takes such an argument and has no `--member` of its own.
    static void addTo(CommandSpec command) {
        if (command.positionalParameters().size() != 1
                || command.optionsMap().containsKey(MemberOption.NAME)) {
            return;
        }
        PositionalParamSpec argument = command.positionalParameters().getFirst();
        boolean several = argument.type() == List.class;
        boolean namesMembers =
                argument.paramLabel().equals(LABEL) || command.userObject() instanceof LeaveCommand;
        boolean isText = (several ? argument.auxiliaryTypes()[0] : argument.type()) == String.class;
        if (!namesMembers || !isText || argument.required()) {
            return;
        }
        command.addOption(
                OptionSpec.builder(
                                command.optionsMap().containsKey("-m")
                                        ? new String[] {MemberOption.NAME}
                                        : new String[] {"-m", MemberOption.NAME})
                        .descriptionKey(KEY)
                        .paramLabel(LABEL)
                        .type(several ? String[].class : String.class)
                        .description(
                                "Select this member, as the argument %s does.%s"
                                        .formatted(
                                                argument.paramLabel(),
                                                several
                                                        ? " Repeat the option to select several members."
                                                        : ""))
                        .build());
    }

    /// Copies the values of the option to the argument. This must precede running the command.
    static void apply(ParseResult given) {
        OptionSpec option = given.matchedOption(MemberOption.NAME);
        if (option == null || !KEY.equals(option.descriptionKey())) {
            return;
        }
        PositionalParamSpec argument = given.commandSpec().positionalParameters().getFirst();
        List<String> names = new ArrayList<>(argument.originalStringValues());
        names.addAll(option.originalStringValues());
        if (argument.isMultiValue()) {
            argument.setValue(names);
        } else if (names.size() == 1) {
            argument.setValue(names.getFirst());
        } else {
            throw new ParameterException(
                    given.commandSpec().commandLine(),
                    "%s: found both the option and the argument %s, expected only one of them"
                            .formatted(MemberOption.NAME, argument.paramLabel()));
        }
    }
}
