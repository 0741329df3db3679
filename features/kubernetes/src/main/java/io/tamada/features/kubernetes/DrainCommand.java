package io.tamada.features.kubernetes;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.NodeOnly;
import java.time.Duration;
import picocli.CommandLine.Command;

/// Is the `preStop` hook of a pod.
@NodeOnly
@GroupedAs(parent = "node", name = "drain")
@Command(
        name = "drain",
        description = {
            "Prepare this Kubernetes pod for its termination.",
            "A leader switches over to a pod that stays. The Helm chart runs this command before a pod stops."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node drain"})
final class DrainCommand extends DcsCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    @Override
    public void run(DcsOptions store) throws CommandException {
        var client = new ApiClient(new MemberApi(store.settings(), TIMEOUT));
        switch (client.send(
                LocalPod.localApi(store.requireAgent()),
                "POST",
                PodStatus.PATH + "/drain",
                null,
                PodController.PodMessage.class)) {
            case ApiResult.Succeeded(var response) -> print(response.message() + "\n");
            case ApiResult.Rejected(var problem) -> throw new CommandException(1, problem.detail());
            case ApiResult.Unanswered(var reason, _) ->
                    throw new CommandException(1, "The agent does not respond: " + reason);
        }
    }
}
