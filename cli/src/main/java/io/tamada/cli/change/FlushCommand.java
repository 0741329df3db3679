package io.tamada.cli.change;

import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.MemberApi;
import io.tamada.command.RoleChoice;
import io.tamada.command.TimeArgument;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Takes back what was scheduled.
@Command(
        name = "flush",
        synopsisHeading = "Usage: tamada flush [OPTIONS] CLUSTER [MEMBER...] restart|switchover%n",
        customSynopsis = "",
        description = "Discard restarts or a switchover that are scheduled or waiting.",
        footer = {"", "Example: tamada -c CONFIG.yml flush CLUSTER switchover"})
public final class FlushCommand extends ControlCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Parameters(
            arity = "2..*",
            paramLabel = "CLUSTER [MEMBER...] restart|switchover",
            description = "Whose plans, and which.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-r", "--role"},
            defaultValue = "any",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description = "Only of members with this role: ${COMPLETION-CANDIDATES}.")
    private RoleChoice role = RoleChoice.ANY;

    @Spec private @Nullable CommandSpec own;

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        switch (arguments.getLast()) {
            case "restart" -> restarts(place(store, arguments.getFirst()));
            case "switchover" -> switchover(place(store, arguments.getFirst()));
            default -> {
                if (own != null) {
                    throw new ParameterException(
                            own.commandLine(),
                            "found '"
                                    + arguments.getLast()
                                    + "' at the end, expected restart or switchover");
                }
            }
        }
    }

    private void restarts(ClusterContext place) throws DcsOptions.CommandException {
        List<Member> members = members(place, role, arguments.subList(1, arguments.size() - 1));
        confirm("flush", members);
        for (Member member : members) {
            if (member.scheduledRestart() == null) {
                // Only a primary can have a restart that waits for transactions.
                boolean cancelled =
                        member.isTamada()
                                && member.role().isLeading()
                                && place.api().send(member, "DELETE", "/restart", "").isSuccess();
                print(
                        (cancelled
                                        ? "Success: cancelled the waiting restart of member "
                                        : "No scheduled restart for member ")
                                + member.name()
                                + "\n");
            } else {
                report(
                        "flush scheduled restart",
                        member,
                        place.api().send(member, "DELETE", "/restart", ""));
            }
        }
    }

    private void switchover(ClusterContext place) throws DcsOptions.CommandException {
        FailoverRequest request = place.view().failover();
        if (request == null || !request.isCancellable()) {
            print("No pending scheduled switchover\n");
            return;
        }
        for (Member member : place.everybody()) {
            MemberApi.MemberApiResponse answer =
                    place.api().send(member, "DELETE", "/switchover", "");
            if (answer.status() == 200 || answer.status() == 404) {
                print((answer.isSuccess() ? "Success: " : "Failed: ") + answer.text() + "\n");
                return;
            }
            if (answer.status() == 0) {
                warn("Member " + member.name() + " is not accessible: " + answer.text());
            } else {
                print(
                        "Failed: member=%s, status_code=%d, (%s)%n"
                                .formatted(member.name(), answer.status(), answer.text()));
            }
        }
        print(
                "%s Could not find any accessible member of cluster %s%n"
                        .formatted(TimeArgument.stamp(), place.scope()));
        DcsOptions.require(
                DcsOptions.query(
                        place.settings(),
                        place.scope(),
                        control -> control.clearRequest(request.revision(), TIMEOUT)));
    }
}
