package io.tamada.rest.api;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the REST API its [AccessAuthority], which starts later than the API, and can fail.
///
/// @param authority returns null unless the authority is running.
/// @param hasLoginMarker whether the file [AccessAuthority#LOGIN_MARKER] exists.
public record AccessPort(
        Supplier<@Nullable AccessAuthority> authority, BooleanSupplier hasLoginMarker) {

    /// For a server that accepts no tokens.
    public static final AccessPort NONE = new AccessPort(() -> null, () -> false);

    public boolean requiresLoginForReads() {
        AccessAuthority running = authority.get();
        return running == null ? hasLoginMarker.getAsBoolean() : running.requiresLoginForReads();
    }

    /// Hides the passwords from a token below admin. A client without a login sees what it would
    /// see in Patroni.
    public String visibleConfig(Account account, String config) {
        return account.hasCredentials() && !account.maySeeCredentials()
                ? running().withoutSecrets(config)
                : config;
    }

    /// See [AccessAuthority#verify].
    public Account verify(String token) {
        return running().verify(token);
    }

    private AccessAuthority running() {
        AccessAuthority running = authority.get();
        if (running == null) {
            throw ProblemException.unavailable(
                    "This member cannot verify tokens yet. Try again, or use another member.");
        }
        return running;
    }
}
