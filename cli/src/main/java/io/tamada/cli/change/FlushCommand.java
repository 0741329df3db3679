package io.tamada.cli.change;

import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberOption;
import io.tamada.command.RoleChoice;
import io.tamada.command.TimeArgument;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Cancels scheduled restarts or a scheduled switchover.
@GroupedAs(parent = "cluster", name = "flush")
@Command(
        name = "flush",
        description = {
            "Cancel a scheduled restart or switchover.",
            "This also cancels a restart or switchover that is waiting for long transactions to finish."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada cluster flush switchover",
            "  tamada cluster flush restart --member db2"
        })
public final class FlushCommand extends ControlCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The HTTP status of a member that has no restart to cancel.
    private static final int NO_RESTART = 404;

    @Parameters(
            arity = "1..*",
            paramLabel = "[CLUSTER [MEMBER...]] restart|switchover",
            hideParamSyntax = true,
            description =
                    "Name of the cluster, the members whose restarts are canceled, and the action to cancel. Default: scope in the configuration file, and all members.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            defaultValue = "any",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description =
                    "Cancel the restarts only of members with this role: ${COMPLETION-CANDIDATES}. Default: any.")
    private RoleChoice role = RoleChoice.ANY;

    @Mixin private MemberOption memberOption = new MemberOption();

    @Spec private @Nullable CommandSpec own;

    @Override
    protected String memberOptionName() {
        return MemberOption.NAME;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        String scope = arguments.size() > 1 ? arguments.getFirst() : null;
        switch (arguments.getLast()) {
            case "restart" -> restarts(place(store, scope));
            case "switchover" -> {
                if (memberOption.isGiven()) {
                    throw DcsOptions.CommandException.usage(
                            "--member can be used only with flush restart, because a switchover belongs to the whole cluster");
                }
                switchover(place(store, scope));
            }
            default -> {
                if (own != null) {
                    throw new ParameterException(
                            own.commandLine(),
                            "found '"
                                    + arguments.getLast()
                                    + "' as the last argument, expected restart or switchover");
                }
            }
        }
    }

    private void restarts(ClusterContext place) throws DcsOptions.CommandException {
        List<String> wanted =
                memberOption.selected(arguments.subList(0, arguments.size() - 1), place.view());
        List<Member> members = members(place, role, wanted);
        confirm("flush", members);
        boolean hasFailed = false;
        for (Member member : members) {
            if (member.scheduledRestart() == null) {
                print(
                        (cancelsWaitingRestart(place, member)
                                        ? "Success: cancelled the waiting restart of member "
                                        : "No scheduled restart for member ")
                                + member.name()
                                + "\n");
            } else {
                var answer = place.api().send(member, "DELETE", "/restart", "");
                hasFailed |=
                        !report("flush scheduled restart", member, answer)
                                && answer.status() != NO_RESTART;
            }
        }
        if (hasFailed) {
            throw new DcsOptions.CommandException(1, "flush failed on some members");
        }
    }

    private boolean cancelsWaitingRestart(ClusterContext place, Member member) {
        // Only a primary can have a restart that waits for transactions.
        if (!member.isTamada() || !member.role().isLeading()) {
            return false;
        }
        var answer = place.api().send(member, "DELETE", "/restart", "");
        if (!answer.isSuccess() && answer.status() != NO_RESTART) {
            warn(
                    "a restart of %s may still be waiting for transactions: %s"
                            .formatted(member.name(), answer.text()));
        }
        return answer.isSuccess();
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
