package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.rest.api.RevealsPassword;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Gives `--cluster` and `--yes` to the commands that do not declare them.
public final class StandardOptions {

    private static final String CLUSTER = "--cluster";

    private static final String CLUSTER_HELP =
            "Cluster to act on. Default: scope in the configuration file.";

    private StandardOptions() {}

    public static void addTo(CommandSpec spec) {
        if (!(spec.userObject() instanceof OperatorCommand command)) {
            return;
        }
        if (command.acceptsClusterOption()
                && (spec.subcommands().isEmpty() || acceptsAnyCluster(spec))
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

    private static boolean acceptsAnyCluster(CommandSpec spec) {
        return spec.userObject().getClass().isAnnotationPresent(AnyCluster.class);
    }

    /// Returns the argument that can begin with the name of a cluster, or null if there is none.
    private static @Nullable PositionalParamSpec clusterArgument(CommandSpec spec) {
        return spec.positionalParameters().stream()
                .filter(it -> it.paramLabel().matches("CLUSTER|\\[CLUSTER.*"))
                .findFirst()
                .orElse(null);
    }

    /// Implements [OperatorCommand#namedCluster].
    static @Nullable String namedCluster(@Nullable CommandSpec spec) {
        if (spec == null) {
            return null;
        }
        OptionSpec option = spec.findOption(CLUSTER);
        if (option != null
                && option.type() == String.class
                && !option.originalStringValues().isEmpty()) {
            return option.originalStringValues().getFirst();
        }
        PositionalParamSpec argument = clusterArgument(spec);
        List<String> values = argument == null ? List.of() : argument.originalStringValues();
        // In `[CLUSTER] ID`, a single value is the ID.
        boolean isNamed =
                argument != null
                        && (argument.paramLabel().equals("CLUSTER")
                                ? values.size() == 1
                                : values.size() > argument.arity().min());
        return isNamed ? values.getFirst() : namedCluster(spec.parent());
    }

    /// Passes the value of an added `--cluster` to the command's argument `CLUSTER`. A command
    /// with neither that argument nor [AnyCluster] acts on the cluster of its file, so the value
    /// must name that cluster.
    static void applyCluster(CommandSpec spec, DcsOptions store) throws CommandException {
        OptionSpec option = spec.findOption(CLUSTER);
        if (option == null
                || acceptsAnyCluster(spec)
                || option.originalStringValues().isEmpty()
                || !List.of(option.description()).contains(CLUSTER_HELP)) {
            return;
        }
        String name = option.originalStringValues().getFirst();
        PositionalParamSpec argument = clusterArgument(spec);
        if (argument != null) {
            prepend(name, argument);
            return;
        }
        String scope = store.settings().scope();
        if (!name.equals(scope)) {
            throw CommandException.usage(
                    "--cluster: found '%.80s', expected %s, or a dedicated cluster of this machine. For another cluster, name its configuration file with -c FILE."
                            .formatted(
                                    name,
                                    Objects.requireNonNullElse(scope, "the scope of the file")));
        }
    }

    private static void prepend(String name, PositionalParamSpec argument) throws CommandException {
        // An optional argument is a cluster, or the members that follow one.
        if (argument.originalStringValues().size() > argument.arity().min()) {
            throw CommandException.usage(
                    "--cluster: found the argument CLUSTER too, expected only one of them. To select a member, use --member.");
        }
        List<String> values = new ArrayList<>(List.of(name));
        values.addAll(argument.originalStringValues());
        Object _ = argument.<Object>setValue(argument.isMultiValue() ? values : name);
    }
}
