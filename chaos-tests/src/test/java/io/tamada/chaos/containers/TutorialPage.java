package io.tamada.chaos.containers;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the steps of the tutorial from its Markdown text.
///
/// In a `console` block, a line such as `db1# tamada list` is a command, and the lines after it are
/// its output. The prompt `all#` means every machine. A step that is not a command is a comment of
/// the form `<!-- power off db1 -->` or `<!-- power on db1 -->`.
final class TutorialPage {

    sealed interface TutorialStep {

        record Command(String machine, String line, List<String> output) implements TutorialStep {}

        record Power(String machine, boolean on) implements TutorialStep {}
    }

    static final String ALL_MACHINES = "all";

    private static final Pattern STEP =
            Pattern.compile(
                    "(?ms)^```console\n(?<block>.*?)^```$|^<!-- power (?<power>on|off) (?<machine>\\w+) -->$");
    private static final Pattern COMMAND = Pattern.compile("(all|db\\d)# (.*)");

    /// Times, WAL positions and other numbers differ between runs, but names such as `db2` do not.
    private static final Pattern NUMBER = Pattern.compile("(?<!\\w)\\d+(/[0-9A-F]+|([-T.:]\\d+)*)");

    /// The borders of a table depend on the width of its values.
    private static final Pattern TABLE_BORDER = Pattern.compile("[-+]{2,}");

    private static final Pattern WHITESPACE = Pattern.compile("\\s+");
    private static final String OMISSION = "[...]";

    private TutorialPage() {}

    static List<TutorialStep> steps(String page) {
        List<TutorialStep> steps = new ArrayList<>();
        Matcher step = STEP.matcher(page);
        while (step.find()) {
            String block = step.group("block");
            if (block == null) {
                steps.add(
                        new TutorialStep.Power(
                                step.group("machine"), step.group("power").equals("on")));
            } else {
                steps.addAll(commands(block));
            }
        }
        return steps;
    }

    private static List<TutorialStep.Command> commands(String block) {
        List<TutorialStep.Command> commands = new ArrayList<>();
        for (String line : block.replace("\\\n", "").lines().toList()) {
            Matcher command = COMMAND.matcher(line);
            if (command.matches()) {
                commands.add(
                        new TutorialStep.Command(
                                command.group(1), command.group(2), new ArrayList<>()));
            } else if (commands.isEmpty()) {
                throw new IllegalArgumentException("found '" + line + "', expected a prompt");
            } else {
                commands.getLast().output().add(line);
            }
        }
        return commands;
    }

    /// Whether the actual output is what the page shows. In the page, `[...]` stands for any text.
    static boolean matches(List<String> shown, String actual) {
        String expected = Pattern.quote(normalize(String.join("\n", shown)));
        return normalize(actual).matches(expected.replace(OMISSION, "\\E.*\\Q"));
    }

    private static String normalize(String text) {
        String withoutNumbers = NUMBER.matcher(text).replaceAll("0");
        return WHITESPACE
                .matcher(TABLE_BORDER.matcher(withoutNumbers).replaceAll("-"))
                .replaceAll("");
    }
}
