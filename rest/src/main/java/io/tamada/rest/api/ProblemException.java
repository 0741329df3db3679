package io.tamada.rest.api;

/// Ends a request with an error response. A controller, or the constructor of a request record,
/// throws it. The detail is sent to the client, so it must not contain a secret.
public final class ProblemException extends RuntimeException {

    private final Problem problem;

    /// @param code a stable identifier in snake case, such as `operation_not_found`.
    public ProblemException(int status, String code, String detail) {
        super(detail, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.problem = Problem.of(status, code, detail);
    }

    /// A field or a parameter of the request is missing or has an unacceptable value.
    public static ProblemException invalidRequest(String detail) {
        return new ProblemException(400, "invalid_request", detail);
    }

    /// The request cannot be served now, for example because etcd is unreachable.
    public static ProblemException unavailable(String detail) {
        return new ProblemException(503, "unavailable", detail);
    }

    public Problem problem() {
        return problem;
    }
}
