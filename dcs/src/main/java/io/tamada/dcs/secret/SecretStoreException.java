package io.tamada.dcs.secret;

/// The secret store cannot be read or changed. The message consists of whole sentences, and never
/// contains a secret.
public final class SecretStoreException extends Exception {

    private static final long serialVersionUID = 1;

    public SecretStoreException(String message) {
        super(message);
    }
}
