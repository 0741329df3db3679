package io.tamada.cli.change;

import io.tamada.command.ControlCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.RoleChoice;
import io.tamada.core.member.Member;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// A command to some members of a cluster, or to all of them.
abstract class MembersCommand extends ControlCommand {

    @Parameters(
            arity = "0..*",
            paramLabel = "[CLUSTER [MEMBER...]]",
            description =
                    "The cluster and the members to act on. Default: all members of the cluster in the configuration file.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = {"-r", "--role"},
            defaultValue = "any",
            converter = RoleChoice.RoleConverter.class,
            completionCandidates = RoleChoice.RoleCandidates.class,
            description = "Only members with this role: ${COMPLETION-CANDIDATES}.")
    private RoleChoice role = RoleChoice.ANY;

    ClusterContext place(DcsOptions store) throws DcsOptions.CommandException {
        return place(store, names.isEmpty() ? null : names.getFirst());
    }

    /// Those that are meant; after the table of all.
    List<Member> members(ClusterContext place) throws DcsOptions.CommandException {
        return members(place, role, memberNames());
    }

    List<String> memberNames() {
        return names.stream().skip(1).toList();
    }
}
