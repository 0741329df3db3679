package io.tamada.features.access;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.access.AccessTokenStore.StoredToken;
import io.tamada.features.access.AccessTokenStore.StoredTokens;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Verifies tokens against a recent list from etcd. A member that cannot read etcd would not learn
/// of a revocation, so it accepts no token.
final class TokenVerifier {

    /// A list is used for requests that arrive this long after it was requested.
    static final Duration MAX_AGE = Duration.ofSeconds(2);

    /// An unknown token may be new, so the list is read again, but not more often than this.
    static final Duration MISS_INTERVAL = Duration.ofMillis(250);

    interface TokenSource {
        StoredTokens read() throws IOException;
    }

    /// @param at when the list was requested, or when the failure was noticed.
    private record TokenReading(Monotonic at, StoredTokens stored, @Nullable String failure) {

        boolean isOlderThan(Duration age, Monotonic arrival) {
            return at.until(arrival).compareTo(age) > 0;
        }

        @Nullable TokenDocument find(byte[] hash) {
            return stored.tokens().stream()
                    .filter(it ->
                            MessageDigest.isEqual(
                                    hash, it.sha256().getBytes(StandardCharsets.UTF_8)))
                    .map(StoredToken::document)
                    .findFirst()
                    .orElse(null);
        }

        String whyUnknown(byte[] hash) {
            return stored.revocations().stream()
                    .filter(it ->
                            MessageDigest.isEqual(
                                    hash, it.sha256().getBytes(StandardCharsets.UTF_8)))
                    .map(it ->
                            "The token %s was revoked at %s.".formatted(it.name(), it.revokedAt()))
                    .findFirst()
                    .orElse("The token is unknown to this cluster, or was revoked.");
        }
    }

    private final TokenSource source;
    private final TimeSource clock;
    private final InstantSource calendar;
    private volatile @Nullable TokenReading latest;

    TokenVerifier(TokenSource source, TimeSource clock, InstantSource calendar) {
        this.source = source;
        this.clock = clock;
        this.calendar = calendar;
    }

    /// @throws ProblemException with status 401 or 503, unless the token is valid.
    Account verify(String token) {
        Monotonic arrival = clock.now();
        byte[] hash = AccessTokenStore.hash(token).getBytes(StandardCharsets.UTF_8);
        TokenReading reading = latest;
        if (reading == null
                || reading.isOlderThan(
                        reading.find(hash) == null ? MISS_INTERVAL : MAX_AGE, arrival)) {
            reading = read(arrival);
        }
        if (reading.failure() != null) {
            throw ProblemException.unavailable(
                    "This member cannot verify tokens, because it cannot read them from etcd. Use another member, or the shared password.");
        }
        TokenDocument found = reading.find(hash);
        AccessRole role = found == null ? null : AccessRole.parse(found.role());
        if (found == null || role == null) {
            throw new ProblemException(401, "unauthenticated", reading.whyUnknown(hash));
        } else if (found.hasExpired(calendar.instant())) {
            throw new ProblemException(
                    401,
                    "unauthenticated",
                    "The token %s expired at %s.".formatted(found.name(), found.expiresAt()));
        }
        return new Account(found.name(), role, Account.Verification.TOKEN);
    }

    /// The requests that have waited for one reading share it.
    private synchronized TokenReading read(Monotonic arrival) {
        TokenReading reading = latest;
        if (reading == null || reading.isOlderThan(MISS_INTERVAL, arrival)) {
            Monotonic sent = clock.now();
            try {
                reading = new TokenReading(sent, source.read(), null);
            } catch (IOException failure) {
                reading =
                        new TokenReading(
                                clock.now(),
                                new StoredTokens(List.of(), List.of()),
                                String.valueOf(failure.getMessage()));
            }
            latest = reading;
        }
        return reading;
    }

    /// Waits until the lists that the members have read so far are older than this.
    static void await(Duration age) {
        try {
            Thread.sleep(age.plusMillis(10));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
