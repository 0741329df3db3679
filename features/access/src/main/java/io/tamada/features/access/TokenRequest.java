package io.tamada.features.access;

import io.tamada.core.time.Durations;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A request for a new access token.
///
/// @param name the person or the program that will use the token. Case is ignored.
/// @param role `viewer`, `operator` or `admin`.
/// @param expires how long the token is valid, such as `90d`. By default, it does not expire.
record TokenRequest(String name, String role, @Nullable String expires) {

    private static final Pattern NAME = Pattern.compile("(?!tmd_)[a-z0-9][a-z0-9._@-]{0,59}");
    private static final Duration MAX_LIFETIME = Duration.ofDays(3650);

    /// Returns the name as it is stored. A wrong one is not quoted, because it could be a token.
    ///
    /// @throws ProblemException if it is not valid.
    static String checkedName(String name) {
        String lowerCase = name.strip().toLowerCase(Locale.ROOT);
        if (!NAME.matcher(lowerCase).matches()) {
            throw ProblemException.invalidRequest(
                    "name: found %s, expected a name of at most 60 letters, digits and the characters . _ @ -"
                            .formatted(
                                    lowerCase.startsWith(AccessAuthority.TOKEN_PREFIX)
                                            ? "a token"
                                            : "too many or other characters"));
        }
        return lowerCase;
    }

    /// @throws ProblemException if the request is not valid.
    TokenDocument toDocument(String creator, Instant now) {
        AccessRole parsed = AccessRole.parse(role);
        if (parsed == null) {
            throw ProblemException.invalidRequest(
                    "role: found '%.20s', expected viewer, operator or admin".formatted(role));
        }
        Instant expiry = expires == null ? null : now.plus(lifetime(expires));
        return new TokenDocument(checkedName(name), parsed.label(), now, creator, expiry, null);
    }

    /// `90` would mean seconds and `3m` minutes, where days and months are more likely meant.
    private static Duration lifetime(String text) {
        Duration time =
                text.length() > 40 || RetentionSetting.isAmbiguous(text)
                        ? null
                        : Durations.parse(text);
        if (time == null || !time.isPositive() || time.compareTo(MAX_LIFETIME) > 0) {
            throw ProblemException.invalidRequest(
                    "expires: found '%.20s', expected at most 3650 days with a unit, such as 90d, 12h or 30min"
                            .formatted(text));
        }
        return time;
    }
}
