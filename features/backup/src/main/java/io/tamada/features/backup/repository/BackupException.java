package io.tamada.features.backup.repository;

/// A failure that is reported to the operator. The message consists of whole sentences, and never
/// contains a secret.
public final class BackupException extends Exception {

    private static final long serialVersionUID = 1;

    public BackupException(String message) {
        super(message);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
