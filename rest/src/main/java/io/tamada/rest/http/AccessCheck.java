package io.tamada.rest.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.Problem;
import io.tamada.rest.control.AccessControl;
import io.tamada.rest.control.CommandResponse;
import io.tamada.rest.control.RequestOrigin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces the access rule of an endpoint.
record AccessCheck(AccessControl admission, FailsafeApi failsafe) {

    private static final Logger LOG = LoggerFactory.getLogger(AccessCheck.class);

    sealed interface AccessResult {}

    record Granted(Caller caller) implements AccessResult {}

    record Denied(HttpResponse<?> response) implements AccessResult {}

    /// This may block, because it resolves the host names of members.
    ///
    /// @param level null if the endpoint declares no rule.
    AccessResult check(RoutedRequest request, @Nullable AccessLevel level) {
        if (level == null || !isValid(level, request)) {
            LOG.error("{} was refused: the endpoint does not declare a valid access rule", request);
            return new Denied(Errors.of(request.target().path(), Errors.INTERNAL).toResponse());
        }
        if (level == AccessLevel.PUBLIC || level == AccessLevel.TOKEN) {
            return granted(request, false);
        }
        String foreignOrigin =
                admission.refusal(
                        new RequestOrigin(
                                request.header("Origin"),
                                request.header("Sec-Fetch-Site"),
                                request.header("Host"),
                                request.header("X-Forwarded-Host")));
        if (foreignOrigin != null) {
            return denied(
                    request, "origin_not_allowed", CommandResponse.ofMessage(403, foreignOrigin));
        }
        if (level == AccessLevel.MEMBER) {
            CommandResponse refusal =
                    failsafe.refusal(request.address(), request.header("Authorization"));
            return refusal == null ? granted(request, false) : new Denied(refusal.toResponse());
        }
        // An agent that was frozen finds commands in its socket that their clients have long since
        // abandoned. The operator may have solved the problem in another way by then.
        if (!request.isRead() && request.isAbandoned()) {
            LOG.warn("{} was not executed, because its client has disconnected", request);
            return new Denied(HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE));
        }
        return admit(request, level);
    }

    private static boolean isValid(AccessLevel level, RoutedRequest request) {
        return switch (level) {
            case AUTHENTICATED, TOKEN -> true;
            case PUBLIC -> request.isRead();
            case OPERATOR, DASHBOARD, MEMBER -> !Errors.isVersioned(request.target().path());
        };
    }

    private AccessResult admit(RoutedRequest request, AccessLevel level) {
        if (level == AccessLevel.DASHBOARD && request.header(Caller.OPERATOR_HEADER) == null) {
            return new Denied(
                    CommandResponse.ofMessage(
                                    403, "the header " + Caller.OPERATOR_HEADER + " is required")
                            .toResponse());
        }
        AccessControl.ClientIdentity visitor =
                new AccessControl.ClientIdentity(
                        request.address(),
                        request.hasCertificate(),
                        request.header("Authorization"));
        return switch (admission.judge(visitor, level == AccessLevel.AUTHENTICATED)) {
            case AccessControl.AccessDecision.Admitted(boolean authenticated) ->
                    granted(request, authenticated);
            case AccessControl.AccessDecision.Refused(String code, CommandResponse response) -> {
                if (level == AccessLevel.DASHBOARD) {
                    // The dashboard has its own login form, so the browser must not prompt.
                    response.headers().remove("WWW-Authenticate");
                }
                yield denied(request, code, response);
            }
        };
    }

    private static Granted granted(RoutedRequest request, boolean authenticated) {
        return new Granted(
                new Caller(
                        request.address(),
                        authenticated,
                        request.header(Caller.OPERATOR_HEADER),
                        request.header("Authorization"),
                        request.method() + " " + request.target().encodedEndpoint()));
    }

    private static Denied denied(RoutedRequest request, String code, CommandResponse reply) {
        LOG.warn("{} was refused: {}", request, reply.text());
        String path = request.target().path();
        if (!Errors.isVersioned(path)) {
            return new Denied(reply.toResponse());
        }
        MutableHttpResponse<byte[]> response =
                Errors.of(path, Problem.of(reply.status(), code, reply.text())).toResponse();
        reply.headers().forEach(response::header);
        return new Denied(response);
    }
}
