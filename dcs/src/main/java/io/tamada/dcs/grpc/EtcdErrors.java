package io.tamada.dcs.grpc;

import io.grpc.Status;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// What etcd's errors mean. It tells many of them apart by their texts only (etcd,
/// `api/v3rpc/rpctypes/error.go`).
final class EtcdErrors {

    private EtcdErrors() {}

    /// What a text says, whatever code it comes with: etcd 3.6 has changed the codes of some, and
    /// proxies do.
    private static final Map<String, CallAttempt.CallFailure> BY_TEXT =
            Map.of(
                    "lease not found", CallAttempt.CallFailure.LEASE_NOT_FOUND,
                    "not supported for learner", CallAttempt.CallFailure.LEARNER,
                    "etcdserver: no leader", CallAttempt.CallFailure.NO_LEADER,
                    "user name is empty", CallAttempt.CallFailure.TOKEN_REFUSED,
                    "revision of auth store is old", CallAttempt.CallFailure.TOKEN_REFUSED,
                    "database space exceeded", CallAttempt.CallFailure.REJECTED,
                    // etcd returns this only for membership changes, when a voting member has not
                    // responded recently.
                    "etcdserver: unhealthy cluster", CallAttempt.CallFailure.REJECTED,
                    // The member has just started, and does not know the capabilities of the others
                    // yet.
                    "etcdserver: not capable", CallAttempt.CallFailure.UNAVAILABLE);

    /// The beginnings of gRPC's texts for a request that was in progress when etcd shut down.
    private static final List<String> CLOSING =
            List.of(
                    "Received unexpected EOS",
                    "Abrupt GOAWAY",
                    "HTTP status code 200 missing content-type");

    static CallAttempt.CallFailure kindOf(Status status) {
        String text = text(status);
        for (Map.Entry<String, CallAttempt.CallFailure> known : BY_TEXT.entrySet()) {
            if (text.contains(known.getKey())) {
                return known.getValue();
            }
        }
        return switch (status.getCode()) {
            case UNAUTHENTICATED -> CallAttempt.CallFailure.TOKEN_REFUSED;
            case NOT_FOUND,
                    INVALID_ARGUMENT,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    PERMISSION_DENIED,
                    ALREADY_EXISTS,
                    UNIMPLEMENTED ->
                    CallAttempt.CallFailure.REJECTED;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    DEADLINE_EXCEEDED,
                    ABORTED,
                    INTERNAL,
                    DATA_LOSS,
                    UNAVAILABLE,
                    RESOURCE_EXHAUSTED ->
                    CallAttempt.CallFailure.UNAVAILABLE;
        };
    }

    /// Describes the error in one line. The innermost cause has the useful text, such as
    /// "Connection refused". gRPC's own text ("io exception", a list of pipeline handlers) adds
    /// nothing.
    static String describe(Status status) {
        Throwable innermost = status.getCause();
        boolean secure = false;
        while (innermost != null) {
            secure = secure || innermost instanceof SSLException;
            if (innermost.getCause() == null) {
                break;
            }
            innermost = innermost.getCause();
        }
        String inner = innermost == null ? null : innermost.getMessage();
        if (secure) {
            return oneLine(
                    isInterrupted(String.valueOf(inner))
                            ? "the TLS handshake did not complete: " + inner
                            : "TLS failed, check the certificates: " + inner);
        }
        String text = text(status);
        if (inner != null
                && (text.startsWith("io exception") || text.startsWith("Failed to read message"))) {
            return oneLine(inner);
        }
        if (CLOSING.stream().anyMatch(oneLine(text)::startsWith)) {
            return "the server has closed the connection";
        }
        return text.isEmpty() ? status.getCode().name() : oneLine(text);
    }

    /// Returns whether the handshake failed because a machine was busy or a server stopped. A peer
    /// that rejects a certificate sends another alert. `decrypt_error` concerns the keys of one
    /// session, because a certificate and its key are compared when they are loaded.
    private static boolean isInterrupted(String reason) {
        return reason.contains("handshake timed out")
                || reason.contains("decrypt_error")
                || reason.contains("Connection closed while SSL/TLS handshake was in progress");
    }

    private static String text(Status status) {
        @Nullable String description = status.getDescription();
        return description == null ? "" : description;
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s+", " ").strip();
    }
}
