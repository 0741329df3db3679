package io.tamada.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that set the sizes of the poolers.
public final class PoolSizeOptions {

    @Option(
            names = "--pool-size",
            paramLabel = "N",
            description =
                    "Maximum number of server connections of each pooler, for each user and database. Default: unchanged (initially 20).")
    public @Nullable Integer poolSize;

    @Option(
            names = "--max-clients",
            paramLabel = "N",
            description =
                    "Maximum number of client connections of each pooler. Default: unchanged (initially 100).")
    public @Nullable Integer maxClients;

    @Option(
            names = "--reserve",
            paramLabel = "N",
            description =
                    "Number of additional server connections for clients that have waited for one second. Default: unchanged (initially 5).")
    public @Nullable Integer reserve;
}
