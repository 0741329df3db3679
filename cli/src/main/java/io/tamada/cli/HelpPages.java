package io.tamada.cli;

import java.util.Locale;
import picocli.CommandLine;

/// Renders the help of every command, from which `packaging/manual` makes the man page.
final class HelpPages {

    private HelpPages() {}

    /// The heading of a group starts with `# `, and that of a command with `## `.
    static String text() {
        StringBuilder pages = new StringBuilder();
        for (var group : CommandLines.groups(CommandLines.all()).entrySet()) {
            pages.append("# ")
                    .append(group.getKey().heading().toUpperCase(Locale.ROOT))
                    .append('\n');
            group.getValue().stream()
                    .flatMap(command -> CommandLines.withSubcommands(command).stream())
                    .map(HelpPages::page)
                    .forEach(pages::append);
        }
        return pages.toString();
    }

    private static String page(CommandLine command) {
        return "## %s\n%s"
                .formatted(
                        command.getCommandSpec().qualifiedName(),
                        command.getUsageMessage(CommandLine.Help.Ansi.OFF));
    }
}
