package io.tamada.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/// The optional argument `CLUSTER` of the commands of patronictl.
public final class ClusterArgument {

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Name of the cluster. Default: scope in the configuration file.")
    public @Nullable String name;
}
