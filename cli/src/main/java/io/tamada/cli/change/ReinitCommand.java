package io.tamada.cli.change;

import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.MemberApi;
import io.tamada.command.MemberOption;
import io.tamada.command.RoleChoice;
import io.tamada.command.WatchOptions;
import io.tamada.core.member.Member;
import io.tamada.rest.api.ApiJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/// Re-clones standbys.
@GroupedAs(parent = "node", name = "reinit")
@Command(
        name = "reinit",
        description = {
            "Re-clone a standby, replacing its data directory.",
            "If you name no member, the command prompts for one. With --yes you must name the members."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada node reinit --member db2",
            "  tamada node reinit --member db2 --from-leader --wait --yes"
        })
public final class ReinitCommand extends ControlCommand {

    private static final double PAUSE_SECONDS = 2;
    private static final Set<String> UNDER_WAY_STATES =
            Set.of("creating replica", "starting", "stopping", "stopped");
    private static final String UNDER_WAY = " already in progress";

    @Parameters(
            arity = "0..*",
            paramLabel = "[CLUSTER [MEMBER...]]",
            hideParamSyntax = true,
            description =
                    "Name of the cluster, and the standbys to re-clone. Default cluster: scope in the configuration file.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"--from-leader"},
            description =
                    "Clone from the leader, and not from the backup repository or a member with the clonefrom tag.")
    private boolean fromLeader;

    @Option(
            names = {"--wait"},
            description = "Wait until the standbys have been re-cloned and PostgreSQL has started.")
    private boolean waits;

    @Mixin private MemberOption memberOption = new MemberOption();

    @Option(
            names = "--cancel-running-task",
            description =
                    "Cancel a task that the member is running, such as a clone or a rewind. Default: prompt, or with --yes, fail.")
    private boolean cancelsTask;

    @Override
    protected String memberOptionName() {
        return MemberOption.NAME;
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        ClusterContext place = place(store, names.isEmpty() ? null : names.getFirst());
        List<String> wanted = memberOption.selected(names, place.view());
        List<Member> members = members(place, RoleChoice.REPLICA, wanted);
        if (wanted.isEmpty()) {
            if (!prompts()) {
                throw DcsOptions.CommandException.usage(
                        "with %s, name the standbys to reinitialize: --member NAME"
                                .formatted(force ? "--force" : "--yes"));
            }
            String name =
                    dialogue()
                            .prompt(
                                    "Which member do you want to reinitialize [%s]?"
                                            .formatted(names(members)),
                                    "");
            members = members.stream().filter(one -> one.name().value().equals(name)).toList();
            if (members.isEmpty()) {
                throw new DcsOptions.CommandException(1, name + " is not a member of cluster");
            }
        }
        confirm("reinitialize", members);
        List<Member> begun = new ArrayList<>();
        for (Member member : members) {
            if (begins(place, member)) {
                begun.add(member);
            }
        }
        if (waits) {
            await(place, begun);
        }
        if (begun.size() < members.size()) {
            throw new DcsOptions.CommandException(1, "reinitialization failed on some members");
        }
    }

    private boolean begins(ClusterContext place, Member member) throws DcsOptions.CommandException {
        boolean forced = force || cancelsTask;
        while (true) {
            String body = ApiJson.text(Map.of("force", forced, "from-leader", fromLeader));
            MemberApi.MemberApiResponse answer =
                    place.api().send(member, "POST", "/reinitialize", body);
            boolean good = report("reinitialize", member, answer);
            if (good
                    || forced
                    || !prompts()
                    || !answer.text().endsWith(UNDER_WAY)
                    || !dialogue().confirm("Do you want to cancel it and reinitialize anyway?")) {
                return good;
            }
            forced = true;
        }
    }

    private void await(ClusterContext place, List<Member> begun) {
        List<Member> left = new ArrayList<>(begun);
        int shown = 0;
        while (!left.isEmpty()) {
            if (shown != left.size()) {
                print("Waiting for reinitialize to complete on: " + names(left) + "\n");
                shown = left.size();
            }
            if (!WatchOptions.slept(PAUSE_SECONDS)) {
                return;
            }
            for (Member member : List.copyOf(left)) {
                if (isDone(place.api().get(member, "/patroni"))) {
                    print("Reinitialize is completed on: " + member.name() + "\n");
                    left.remove(member);
                }
            }
        }
    }

    /// patronictl waits only for the end of the copy. This command also waits for PostgreSQL to
    /// start.
    public static boolean isDone(MemberApi.MemberApiResponse answer) {
        ObjectNode status = answer.json();
        return answer.status() != 0
                && status != null
                && !UNDER_WAY_STATES.contains(status.path("state").asString(""));
    }
}
