package io.tamada.features.backup.repository;

/// A failure that is reported to the operator. The message consists of whole sentences, and never
/// contains a secret.
public final class BackupException extends Exception {

    private static final long serialVersionUID = 1;

    private final int exitCode;

    public BackupException(String message) {
        this(message, 0);
    }

    public BackupException(String message, int exitCode) {
        super(message);
        this.exitCode = exitCode;
    }

    /// Returns the exit code of pgBackRest, or 0 if the failure has another cause.
    public int exitCode() {
        return exitCode;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
