package io.tamada.features.observability.events;

import io.tamada.config.Secret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One entry of `tamada.email`.
///
/// @param name the name of the entry, after [#PREFIX].
/// @param username null if the server requires no authentication.
/// @param caFile null to trust the certificate authorities of the Java runtime.
record EmailDestination(
        String name,
        String host,
        int port,
        SmtpEncryption encryption,
        @Nullable String caFile,
        @Nullable String username,
        @Nullable Secret password,
        String from,
        List<String> to,
        List<String> kinds)
        implements EventDestination {

    /// Distinguishes the name from that of a webhook.
    static final String PREFIX = "email:";

    enum SmtpEncryption {
        STARTTLS(587),
        TLS(465),
        NONE(25);

        final int defaultPort;

        SmtpEncryption(int defaultPort) {
            this.defaultPort = defaultPort;
        }
    }

    /// Returns why the settings cannot be used together, or null if they can.
    @Nullable String problem() {
        if (to.isEmpty()) {
            return "the setting to lists no recipient";
        }
        if ((username == null) != (password == null)) {
            return "only one of the settings username and password is set";
        }
        return password != null && encryption == SmtpEncryption.NONE
                ? "the password is not sent without TLS, and the setting encryption is none"
                : null;
    }
}
