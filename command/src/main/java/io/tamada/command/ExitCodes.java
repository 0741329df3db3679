package io.tamada.command;

/// What the commands end with beside 0, all is well, and 1, it did not work.
public final class ExitCodes {

    /// The command line or a file has a mistake, which the output names.
    public static final int BAD_CONFIGURATION = 2;

    private ExitCodes() {}
}
