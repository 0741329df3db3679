package io.tamada.features.access;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An access token without its secret.
///
/// @param role `viewer`, `operator` or `admin`.
/// @param expiresAt absent if the token does not expire.
/// @param token the secret. It is present only in the response that creates the token.
record TokenDocument(
        String name,
        String role,
        Instant createdAt,
        String createdBy,
        @Nullable Instant expiresAt,
        @Nullable String token) {

    static final String PATH = "/v1/access/tokens";

    record TokenList(List<TokenDocument> tokens) {}

    boolean hasExpired(Instant now) {
        return expiresAt != null && !now.isBefore(expiresAt);
    }

    @Override
    public String toString() {
        return name;
    }
}
