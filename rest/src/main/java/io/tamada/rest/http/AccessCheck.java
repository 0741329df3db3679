package io.tamada.rest.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.AuditNote;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.control.AccessControl;
import io.tamada.rest.control.AccessControl.AccessDecision;
import io.tamada.rest.control.CommandResponse;
import io.tamada.rest.control.RequestOrigin;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces the access rule of an endpoint.
record AccessCheck(AccessControl admission, FailsafeApi failsafe) {

    private static final Logger LOG = LoggerFactory.getLogger(AccessCheck.class);

    sealed interface AccessResult {}

    record Granted(Caller caller) implements AccessResult {}

    /// @param account null if the audit log omits the refusal.
    record Denied(HttpResponse<?> response, @Nullable Account account, String reason)
            implements AccessResult {
        Denied(HttpResponse<?> response, @Nullable Account account) {
            this(response, account, "");
        }
    }

    /// This may block, because it resolves the host names of members, and verifies tokens in etcd.
    AccessResult check(RoutedRequest request, EndpointRule rule) {
        String path = request.target().path();
        AccessLevel level = rule.level();
        if (level == null || !rule.isValid(request.isRead(), Errors.isVersioned(path))) {
            LOG.error("{} was refused: the endpoint does not declare a valid access rule", request);
            return new Denied(Errors.of(path, Errors.INTERNAL).toResponse(), null);
        }
        if (level == AccessLevel.OPEN || level == AccessLevel.TOKEN) {
            return granted(request, Account.ANONYMOUS, () -> true);
        }
        var client =
                new AccessControl.ClientIdentity(
                        request.address(),
                        request.hasCertificate(),
                        request.header("Authorization"));
        if (level == AccessLevel.PUBLIC) {
            return decide(request, rule, () -> admission.judgeRead(client));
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
                    request,
                    Account.ANONYMOUS,
                    "origin_not_allowed",
                    CommandResponse.ofMessage(403, foreignOrigin));
        }
        if (level == AccessLevel.MEMBER) {
            CommandResponse refusal = failsafe.refusal(request.address(), client.authorization());
            return refusal == null
                    ? granted(request, Account.ANONYMOUS, () -> true)
                    : new Denied(refusal.toResponse(), Account.ANONYMOUS);
        }
        // An agent that was frozen finds commands in its socket that their clients have long since
        // abandoned. The operator may have solved the problem in another way by then.
        if (!request.isRead() && request.isAbandoned()) {
            LOG.warn("{} was not executed, because its client has disconnected", request);
            return new Denied(HttpResponse.status(HttpStatus.SERVICE_UNAVAILABLE), null);
        }
        if (level == AccessLevel.DASHBOARD && request.header(Caller.OPERATOR_HEADER) == null) {
            String reason = "the header " + Caller.OPERATOR_HEADER + " is required";
            return new Denied(
                    CommandResponse.ofMessage(403, reason).toResponse(), Account.ANONYMOUS);
        }
        return decide(
                request, rule, () -> admission.judge(client, level == AccessLevel.AUTHENTICATED));
    }

    @SuppressWarnings("RefactorSwitch")
    private static AccessResult decide(
            RoutedRequest request, EndpointRule rule, Supplier<AccessDecision> judge) {
        switch (judge.get()) {
            case AccessDecision.Admitted(Account account) -> {
                try {
                    account.require(Objects.requireNonNull(rule.role()), "This request");
                } catch (ProblemException refusal) {
                    Problem problem = refusal.problem();
                    return denied(
                            request,
                            account,
                            problem.code(),
                            CommandResponse.ofMessage(problem.status(), problem.detail()));
                }
                return granted(
                        request, account, () -> judge.get() instanceof AccessDecision.Admitted);
            }
            case AccessDecision.Refused(String code, CommandResponse response) -> {
                if (rule.level() == AccessLevel.DASHBOARD
                        || request.header("X-Requested-With") != null) {
                    // The dashboard has its own login form, so the browser must not prompt.
                    response.headers().remove("WWW-Authenticate");
                }
                // A dashboard polls without credentials until its user has logged in.
                return rule.level() == AccessLevel.PUBLIC && request.header("Authorization") == null
                        ? new Denied(response(request, code, response), null)
                        : denied(request, Account.ANONYMOUS, code, response);
            }
        }
    }

    private static Granted granted(
            RoutedRequest request, Account account, BooleanSupplier isStillAdmitted) {
        return new Granted(
                new Caller(
                        request.address(),
                        account,
                        request.header(Caller.OPERATOR_HEADER),
                        request.header("Authorization"),
                        request.method() + " " + request.target().encodedEndpoint(),
                        new AuditNote(),
                        isStillAdmitted));
    }

    private static Denied denied(
            RoutedRequest request, Account account, String code, CommandResponse reply) {
        LOG.warn("{} was refused: {}", request, reply.text());
        return new Denied(response(request, code, reply), account, reply.text());
    }

    private static HttpResponse<?> response(
            RoutedRequest request, String code, CommandResponse reply) {
        String path = request.target().path();
        if (!Errors.isVersioned(path)) {
            return reply.toResponse();
        }
        MutableHttpResponse<byte[]> response =
                Errors.of(path, Problem.of(reply.status(), code, reply.text())).toResponse();
        reply.headers().forEach(response::header);
        return response;
    }
}
