package io.tamada.command;

/// The exit codes of the commands other than 0 (success) and 1 (failure).
public final class ExitCodes {

    /// The command line or a file contains an error, which the output describes.
    public static final int BAD_CONFIGURATION = 2;

    /// The agent's data directory belongs to another cluster.
    public static final int FOREIGN_DATA = 4;

    private ExitCodes() {}
}
