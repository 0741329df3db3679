package io.tamada.chaos.membership;

/// An invariant is broken.
final class MembershipViolation extends RuntimeException {

    private static final long serialVersionUID = 1;

    MembershipViolation(String message) {
        super(message);
    }
}
