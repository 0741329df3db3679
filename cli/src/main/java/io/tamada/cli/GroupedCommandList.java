package io.tamada.cli;

import io.tamada.command.CommandGroup;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.IHelpSectionRenderer;

/// Renders the list of commands in `tamada --help`, with a heading for each group.
final class GroupedCommandList implements IHelpSectionRenderer {

    private static final int INDENT = 2;

    @Override
    public String render(Help help) {
        CommandLine root = help.commandSpec().commandLine();
        Map<CommandGroup, List<CommandLine>> groups = CommandLines.groups(root);
        int nameWidth =
                INDENT
                        + groups.values().stream()
                                .flatMap(List::stream)
                                .mapToInt(command -> command.getCommandName().length())
                                .max()
                                .orElse(0);
        StringBuilder text = new StringBuilder();
        groups.forEach((group, commands) -> {
            Help.TextTable table =
                    Help.TextTable.forColumns(
                            help.colorScheme(),
                            new Column(nameWidth, INDENT, Column.Overflow.SPAN),
                            new Column(
                                    root.getUsageHelpWidth() - nameWidth,
                                    INDENT,
                                    Column.Overflow.WRAP));
            table.indentWrappedLines = 0;
            for (CommandLine command : commands) {
                table.addRowValues(
                        help.colorScheme().commandText(command.getCommandName()),
                        help.colorScheme().text(summary(command)));
            }
            text.append('\n').append(group.heading()).append(":\n").append(table);
        });
        return text.toString();
    }

    /// Returns the first line of the command's description.
    static String summary(CommandLine command) {
        String[] description = command.getCommandSpec().usageMessage().description();
        return description.length == 0 ? "" : description[0].split("%n", -1)[0].replace("%%", "%");
    }
}
