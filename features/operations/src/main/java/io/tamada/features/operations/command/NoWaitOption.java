package io.tamada.features.operations.command;

import picocli.CommandLine.Option;

/// The option of every command that starts or cancels a durable operation.
public final class NoWaitOption {

    @Option(
            names = "--no-wait",
            description =
                    "Do not wait for the operation to finish. Follow it later with tamada operation wait ID.")
    private boolean noWait;

    public boolean waits() {
        return !noWait;
    }
}
