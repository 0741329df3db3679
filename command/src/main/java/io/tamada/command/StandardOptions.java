package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.rest.api.RevealsPassword;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Gives `--cluster` and `--yes` to the commands that do not declare them.
public final class StandardOptions {

    static final String CLUSTER = "--cluster";

    private static final String CLUSTER_HELP =
            "Cluster to act on. Default: scope in the configuration file.";

    private StandardOptions() {}

    public static void addTo(CommandSpec spec) {
        if (!(spec.userObject() instanceof OperatorCommand command)) {
            return;
        }
        if (command.acceptsClusterOption()
                && spec.subcommands().isEmpty()
                && spec.findOption(CLUSTER) == null) {
            spec.addOption(
                    OptionSpec.builder(CLUSTER)
                            .type(String.class)
                            .paramLabel("NAME")
                            .description(CLUSTER_HELP)
                            .build());
        }
        // The option has no effect here. Of the commands that reveal a password, some run another
        // program, whose own -y must not disappear.
        if (spec.findOption("--yes") == null
                && !command.getClass().isAnnotationPresent(RevealsPassword.class)) {
            spec.addOption(OptionSpec.builder("-y", "--yes").hidden(true).build());
        }
    }

    /// Returns whether an argument begins with the name of a cluster.
    private static boolean namesCluster(PositionalParamSpec argument) {
        return argument.paramLabel().equals("CLUSTER")
                || argument.paramLabel().startsWith("[CLUSTER");
    }

    /// Passes the value of an added `--cluster` to the command's argument `CLUSTER`. A command
    /// without that argument acts on the cluster of its file, so the value must name that cluster.
    static void applyCluster(CommandSpec spec, DcsOptions store) throws CommandException {
        OptionSpec option = spec.findOption(CLUSTER);
        if (option == null
                || option.originalStringValues().isEmpty()
                || !List.of(option.description()).contains(CLUSTER_HELP)) {
            return;
        }
        String name = option.originalStringValues().getFirst();
        List<PositionalParamSpec> arguments = spec.positionalParameters();
        if (!arguments.isEmpty() && namesCluster(arguments.getFirst())) {
            prepend(name, arguments.getFirst());
            return;
        }
        String scope = store.settings().scope();
        if (!name.equals(scope)) {
            throw new CommandException(
                    ExitCodes.BAD_CONFIGURATION,
                    "--cluster: found '%.80s', expected %s, or a dedicated cluster of this machine. For another cluster, name its configuration file with -c FILE."
                            .formatted(
                                    name,
                                    Objects.requireNonNullElse(scope, "the scope of the file")));
        }
    }

    private static void prepend(String name, PositionalParamSpec argument) throws CommandException {
        // An optional argument is a cluster, or the members that follow one.
        if (argument.originalStringValues().size() > argument.arity().min()) {
            throw new CommandException(
                    ExitCodes.BAD_CONFIGURATION,
                    "--cluster: found the argument CLUSTER too, expected only one of them. To select a member, use --member.");
        }
        List<String> values = new ArrayList<>(List.of(name));
        values.addAll(argument.originalStringValues());
        Object _ = argument.<Object>setValue(argument.isMultiValue() ? values : name);
    }
}
