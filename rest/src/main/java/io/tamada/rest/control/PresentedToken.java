package io.tamada.rest.control;

import io.tamada.rest.api.AccessAuthority;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Finds a token in the header `Authorization`.
final class PresentedToken {

    private PresentedToken() {}

    /// A token is sent as `Bearer`, or as the password of `Basic` with any user name. Other values
    /// of `Bearer` are ignored, because a reverse proxy may add one of its own.
    static @Nullable String in(@Nullable String authorization) {
        String[] parts =
                authorization == null ? new String[0] : authorization.strip().split("\\s+", 2);
        if (parts.length < 2) {
            return null;
        }
        String secret =
                switch (parts[0].toLowerCase(Locale.ROOT)) {
                    case "bearer" -> parts[1];
                    case "basic" -> password(parts[1]);
                    default -> "";
                };
        return secret.startsWith(AccessAuthority.TOKEN_PREFIX) ? secret : null;
    }

    private static String password(String encoded) {
        try {
            String login = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
            return login.substring(login.lastIndexOf(':') + 1).strip();
        } catch (IllegalArgumentException _) {
            return "";
        }
    }
}
