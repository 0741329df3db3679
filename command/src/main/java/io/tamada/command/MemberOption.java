package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The `--member` option of the commands that take several members. It selects members without the
/// name of the cluster, which most of these commands expect as their first argument.
public final class MemberOption {

    public static final String NAME = "--member";

    @Option(
            names = {"-m", NAME},
            paramLabel = "MEMBER",
            description = "Select this member. Repeat the option to select several members.")
    private List<String> names = new ArrayList<>();

    public List<String> names() {
        return List.copyOf(names);
    }

    public boolean isGiven() {
        return !names.isEmpty();
    }

    /// Returns the names of the members that are selected by arguments or by this option.
    ///
    /// @param arguments the arguments `[CLUSTER [MEMBER...]]`.
    /// @throws DcsOptions.CommandException if the option names a member that the cluster does not
    ///     have. The arguments are not checked, because patronictl ignores unknown names there.
    public List<String> selected(List<String> arguments, ClusterView view)
            throws DcsOptions.CommandException {
        List<String> known =
                view.members().stream().map(member -> member.name().value()).sorted().toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw DcsOptions.CommandException.usage(
                        "%s: found '%s', expected %s"
                                .formatted(
                                        NAME,
                                        name,
                                        known.isEmpty()
                                                ? "a running member, but the cluster has none"
                                                : "one of " + String.join(", ", known)));
            }
        }
        return Stream.concat(arguments.stream().skip(1), names.stream()).distinct().toList();
    }
}
