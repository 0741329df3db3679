package io.tamada.rest.api;

import java.util.Locale;

/// Who has sent a request, as far as the agent has verified it.
///
/// @param name the name of the token or of the shared login; empty if there is neither.
public record Account(String name, AccessRole role, Verification verification) {

    public static final Account ANONYMOUS = new Account("", AccessRole.VIEWER, Verification.NONE);

    /// What has identified the client.
    public enum Verification {
        TOKEN,
        SHARED_PASSWORD,
        CERTIFICATE,
        ADDRESS,
        NONE;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /// Whether the client has presented a token, the password or a certificate.
    public boolean hasCredentials() {
        return verification != Verification.ADDRESS && verification != Verification.NONE;
    }

    /// Whether settings and parameters are shown with the credentials that they may contain.
    public boolean maySeeCredentials() {
        return role == AccessRole.ADMIN;
    }

    /// @param subject what needs the role, as the start of a sentence.
    /// @throws ProblemException with status 403, unless this account has the role.
    public void require(AccessRole needed, String subject) {
        if (!role.includes(needed)) {
            throw new ProblemException(
                    403,
                    "role_required",
                    "%s requires the role %s, but the token %s has the role %s."
                            .formatted(subject, needed.label(), name, role.label()));
        }
    }
}
