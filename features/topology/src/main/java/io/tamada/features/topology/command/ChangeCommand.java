package io.tamada.features.topology.command;

import io.tamada.command.AnyCluster;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DocumentFormatOption;
import io.tamada.command.YesOption;
import io.tamada.core.time.Durations;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.StepState;
import io.tamada.features.topology.api.TopologyDocument;
import io.tamada.features.topology.api.TopologyService;
import io.tamada.features.topology.change.TopologyOperation;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologyRequestBuilder;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base class of the commands that change the topology. It prints the plan, asks for
/// confirmation, and follows the operation.
@AnyCluster
abstract class ChangeCommand extends DcsCommand {

    @Option(
            names = "--dry-run",
            description =
                    "Print what would change and what it needs, and change nothing. Default: off.")
    private boolean isDryRun;

    @Option(names = "--plan", hidden = true)
    private boolean onlyPlans;

    @Mixin private YesOption.YesOrForceOption yes = new YesOption.YesOrForceOption();

    @Option(
            names = "--no-backup",
            description =
                    "Do not take a backup first. Default: take one if the cluster has a repository.")
    private boolean noBackup;

    @Mixin private NoWaitOption noWait = new NoWaitOption();

    @Mixin private DocumentFormatOption output = new DocumentFormatOption();

    abstract TopologyRequest request() throws CommandException;

    @Override
    public final void run(DcsOptions store) throws CommandException {
        TopologyRequest request =
                TopologyRequestBuilder.builder(request())
                        .noBackup(noBackup ? Boolean.TRUE : null)
                        .build();
        TopologyClient client = new TopologyClient(store, namedCluster());
        ApiResult<TopologyPlan> planned = client.send("POST", "/plan", request, TopologyPlan.class);
        if (planned instanceof ApiResult.Rejected<TopologyPlan>(Problem problem)
                && problem.code().equals("nothing_to_do")) {
            print(output.write(client.topology(), problem.detail() + "\n"));
            return;
        }
        TopologyPlan plan = TopologyClient.value(planned);
        if (isDryRun || onlyPlans) {
            print(output.write(plan, TopologyText.plan(plan)));
            return;
        }
        Consumer<String> report = output.progress(this);
        report.accept(TopologyText.plan(plan) + "\n");
        yes.require(this, "Continue?");
        var started =
                TopologyClient.value(
                        client.send(
                                "POST", "", plan.request(), TopologyService.StartedChange.class));
        String id = started.operation().id();
        if (!noWait.waits()) {
            print(
                    output.write(
                            started.operation(),
                            "Started operation %s. Follow it with: tamada operation wait %1$s\n"
                                    .formatted(id)));
            return;
        }
        report.accept(
                "Started operation %s. It continues if you interrupt this command. To roll it back, run: tamada operation cancel %1$s\n"
                        .formatted(id));
        try (OperationClient operations = client.operations(line -> progress(line, client))) {
            await(operations, id);
        }
        TopologyDocument topology;
        try {
            topology = client.topology();
        } catch (CommandException unavailable) {
            // The change has succeeded, and may have removed the node on which this command runs.
            warn("this node cannot read the new topology; run tamada expand on a remaining node");
            return;
        }
        print(output.write(topology, "\n" + TopologyText.topology(topology)));
    }

    /// The last message of a rollback says how far it has come.
    private static void await(OperationClient operations, String id) throws CommandException {
        try {
            operations.await(id);
        } catch (CommandException failure) {
            OperationDocument.StepDocument first =
                    failure.isOfStore ? null : operations.document(id).steps().getFirst();
            throw first == null || !first.state().equals(StepState.UNDONE.label())
                    ? failure
                    : new CommandException(1, failure.getMessage() + "\n" + first.message());
        }
    }

    private void progress(String line, TopologyClient client) {
        output.progress(this).accept(line);
        if (line.contains(TopologyOperation.JOIN_HINT)) {
            String advice;
            try {
                advice = TopologyText.invitation(client.invitation());
            } catch (CommandException unavailable) {
                advice = unavailable.getMessage() + "\n";
            }
            if (output.isForPeople()) {
                print("\n" + advice + "\n");
            } else {
                warn(advice);
            }
        }
    }

    /// @param option the name of the option, for the error message.
    static @Nullable Long seconds(String option, @Nullable String text) throws CommandException {
        Duration time = text == null ? null : Durations.parse(text);
        if (text != null && time == null) {
            throw CommandException.usage(
                    "%s: found '%s', expected a time such as 30s or 1h".formatted(option, text));
        }
        return time == null ? null : time.toSeconds();
    }
}
