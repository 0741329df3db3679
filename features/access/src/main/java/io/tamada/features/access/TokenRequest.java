package io.tamada.features.access;

import io.tamada.core.time.Durations;
import io.tamada.platform.log.PasswordMask;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.control.TimestampParser;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A request for a new access token.
///
/// @param name the person or the program that will use the token. Case is ignored.
/// @param role `viewer`, `operator` or `admin`.
/// @param expires how long the token is valid, such as `90d`, or the date or time at which it
///     expires, by default in UTC. Without it, the token does not expire.
record TokenRequest(String name, String role, @Nullable String expires) {

    private static final Pattern NAME = Pattern.compile("(?!tmd_)[a-z0-9][a-z0-9._@-]{0,59}");
    private static final Duration MAX_LIFETIME = Duration.ofDays(3650);
    private static final Pattern PERIOD =
            Pattern.compile(
                    "(?i)(?:(?<years>\\d{1,4})\\s*y(?:ears?)?\\s*)?(?:(?<weeks>\\d{1,4})\\s*w(?:eeks?)?\\s*)?(?<rest>.*)");
    private static final Pattern MINUTES_AFTER_HOURS = Pattern.compile("(?i)h[a-z]*\\s*\\d+\\s*m");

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
        Instant expiry = expires == null ? null : expiry(expires, now);
        return new TokenDocument(checkedName(name), parsed.label(), now, creator, expiry, null);
    }

    private static Instant expiry(String text, Instant now) {
        TimestampParser date = TimestampParser.parse(text);
        Duration time =
                date == null
                        ? period(text)
                        : Duration.between(now, date.in(ZoneOffset.UTC).toInstant());
        if (time == null || !time.isPositive() || time.compareTo(MAX_LIFETIME) > 0) {
            throw ProblemException.invalidRequest(
                    "expires: found '%.30s', expected a period with a unit, such as 30min, 12h, 90d, 2w or 1y, or a future date in the form YYYY-MM-DD; the limit is 3650 days"
                            .formatted(PasswordMask.accessTokens(text)));
        }
        return now.plus(time);
    }

    /// `90` would mean seconds and `3m` minutes, where days and months are more likely meant. After
    /// hours, `m` can only mean minutes.
    private static @Nullable Duration period(String text) {
        Matcher parts = PERIOD.matcher(text.strip());
        if (text.length() > 40
                || !parts.matches()
                || (RetentionSetting.isAmbiguous(text)
                        && !MINUTES_AFTER_HOURS.matcher(text).find())) {
            return null;
        }
        long days = 365 * count(parts.group("years")) + 7 * count(parts.group("weeks"));
        String rest = parts.group("rest");
        Duration shorter = rest.isEmpty() ? Duration.ZERO : Durations.parse(rest);
        return shorter == null ? null : shorter.plusDays(days);
    }

    private static long count(@Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }
}
