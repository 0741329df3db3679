package io.tamada.features.operations.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.OperatorCommand;
import io.tamada.features.operations.model.PlanResult;
import java.util.List;
import picocli.CommandLine.Option;

/// The option `--dry-run` of a command that starts a durable operation. The command consults it
/// before it prompts, waits or changes anything.
public final class DryRunOption {

    private static final String END = "This was a dry run. Nothing was changed.\n";

    @Option(names = "--dry-run", description = "Only show the plan, and change nothing.")
    private boolean isGiven;

    /// The output of a dry run for a program.
    record PlanDocument(List<String> steps, List<String> warnings) {}

    /// Connects to the cluster that runs the operation.
    public interface ClientOpener {
        OperationClient connect() throws CommandException;
    }

    public boolean isGiven() {
        return isGiven;
    }

    /// Prints the plan in a dry run, and returns whether this is one.
    ///
    /// @throws CommandException in a dry run, if the operation cannot be planned.
    public boolean shows(
            OperatorCommand command,
            DocumentFormatOption output,
            PlanResult plan,
            ClientOpener cluster)
            throws CommandException {
        if (isGiven) {
            StringBuilder text = new StringBuilder();
            PlanResult.Planned planned;
            try (OperationClient client = cluster.connect()) {
                planned = OperationClient.present(client.preview(plan), text::append);
            }
            PlanDocument document =
                    planned == null
                            ? new PlanDocument(List.of(), List.of())
                            : new PlanDocument(
                                    planned.steps().stream()
                                            .map(OperationText::description)
                                            .toList(),
                                    planned.warnings());
            command.print(output.write(document, text + END));
        }
        return isGiven;
    }

    /// This form is for a command that has no option `--format`.
    public boolean shows(OperatorCommand command, PlanResult plan, ClientOpener cluster)
            throws CommandException {
        return shows(command, new DocumentFormatOption(), plan, cluster);
    }

    /// This form is for an operation whose steps only an agent can plan.
    public boolean shows(OperatorCommand command, DocumentFormatOption output, String effect) {
        if (isGiven) {
            command.print(
                    output.write(
                            new PlanDocument(List.of(effect), List.of()), effect + "\n" + END));
        }
        return isGiven;
    }
}
