package io.tamada.command;

import io.tamada.core.member.Member;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The base class of the commands that act on selected members of a cluster, or on all of them.
public abstract class MembersCommand extends ControlCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "[CLUSTER [MEMBER...]]",
            hideParamSyntax = true,
            description =
                    "Name of the cluster, and the members to act on. Default: scope in the configuration file, and all members.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-r", "--role"},
            paramLabel = "ROLE",
            defaultValue = "any",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description =
                    "Select only members with this role: ${COMPLETION-CANDIDATES}. Default: any.")
    private RoleChoice role = RoleChoice.ANY;

    @Mixin private MemberOption memberOption = new MemberOption();

    @Override
    protected String memberOptionName() {
        return MemberOption.NAME;
    }

    protected ClusterContext place(DcsOptions store) throws DcsOptions.CommandException {
        return place(store, names.isEmpty() ? null : names.getFirst());
    }

    /// Prints the table of all members, and returns the selected ones.
    protected List<Member> members(ClusterContext place) throws DcsOptions.CommandException {
        return members(place, role, memberNames(place));
    }

    protected List<String> memberNames(ClusterContext place) throws DcsOptions.CommandException {
        return memberOption.selected(names, place.view());
    }
}
