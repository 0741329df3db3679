package io.tamada.cli.explain;

import io.tamada.cli.explain.RuleCatalog.DocumentedRule;
import io.tamada.command.DocumentFormatOption;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Prints what a rule code means and what to do about it.
@Command(
        name = "explain",
        description = {
            "Explain a rule code from the log, and what to do about it.",
            "Without a code, it lists all codes with their messages. The command needs no"
                    + " configuration file and no running cluster."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada explain E730", "  tamada explain R560 R562", "  tamada explain"})
public final class ExplainCommand implements Callable<Integer> {

    private static final int WIDTH = 80;

    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..*",
            paramLabel = "CODE",
            description =
                    "A rule code, such as E730, or the name of a rule, such as RACE_NOT_OURS. Case"
                            + " and brackets are ignored. Default: list all codes.")
    private List<String> codes = new ArrayList<>();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    /// Explains the known codes even if others are unknown. Any unknown code gives exit code 2.
    @Override
    public Integer call() {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        RuleCatalog catalog = new RuleCatalog();
        if (codes.isEmpty()) {
            print(command.getOut(), output.write(catalog.all(), list(catalog)));
            return CommandLine.ExitCode.OK;
        }
        Set<DocumentedRule> rules = new LinkedHashSet<>();
        StringBuilder errors = new StringBuilder();
        for (String code : codes) {
            DocumentedRule rule = catalog.find(code);
            if (rule == null) {
                errors.append(unknown(code, catalog.similar(code)));
            } else {
                rules.add(rule);
            }
        }
        print(
                command.getOut(),
                output.write(
                        List.copyOf(rules),
                        rules.stream()
                                .map(ExplainCommand::describe)
                                .collect(Collectors.joining("\n"))));
        if (errors.isEmpty()) {
            return CommandLine.ExitCode.OK;
        }
        errors.append(
                wrap(
                        "",
                        "Run `tamada explain` to list all rule codes. The error codes of the /v1"
                                + " API, such as not_found, are described in"
                                + " docs/reference/rest-conventions.md. SQLSTATE codes, such as"
                                + " 57P01, are described in the PostgreSQL manual."));
        print(command.getErr(), errors.toString());
        return CommandLine.ExitCode.USAGE;
    }

    private static String list(RuleCatalog catalog) {
        StringBuilder text = new StringBuilder();
        String group = "";
        for (DocumentedRule rule : catalog.all()) {
            if (!rule.group().equals(group)) {
                group = rule.group();
                text.append(text.isEmpty() ? "" : "\n").append(group).append('\n');
            }
            text.append(summary(rule));
        }
        return text + "\nRun `tamada explain CODE` to see what a code means and what to do.\n";
    }

    private static String summary(DocumentedRule rule) {
        return wrap("  %-7s".formatted(rule.code()), rule.message());
    }

    private static String describe(DocumentedRule rule) {
        RuleExplanation explanation = rule.explanation();
        return wrap(rule.code() + ": ", rule.message())
                + "\nMeaning:\n"
                + wrap("  ", explanation.meaning())
                + "\nAction:\n"
                + wrap("  ", explanation.action())
                + "\nRule:      "
                + rule.name()
                + "\nLog level: "
                + rule.logLevel()
                + (explanation.manual() == null ? "" : "\nManual:    docs/" + explanation.manual())
                + "\n";
    }

    private static String unknown(String argument, List<DocumentedRule> similar) {
        String error =
                wrap(
                        "",
                        "CODE: found '%s', expected a rule code such as E730, or a rule name"
                                .formatted(argument));
        return similar.isEmpty()
                ? error
                : error
                        + "Similar codes:\n"
                        + similar.stream()
                                .map(ExplainCommand::summary)
                                .collect(Collectors.joining());
    }

    private static String wrap(String prefix, String text) {
        return ParagraphWrapper.wrap(prefix, text, WIDTH);
    }

    private static void print(PrintWriter writer, String text) {
        writer.print(text);
        writer.flush();
    }
}
