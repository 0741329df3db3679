package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.member.Member;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebFailures;
import io.tamada.platform.http.WebRequest;
import io.tamada.platform.http.WebResponse;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.Caller;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Sends requests to the REST API of the members.
public final class MemberApi {

    private static final Duration CONNECT = Duration.ofSeconds(5);

    /// The timeout for requests that a member answers without waiting for anything. A member that
    /// takes longer is hung, and it discards the request when it finds the connection closed.
    private static final Duration AT_ONCE = Duration.ofSeconds(10);

    /// The timeout for requests that wait for a result. A restart can take as long as recovery
    /// does.
    private static final Duration RESULT = Duration.ofMinutes(10);

    /// The paths that respond only after the operation has finished.
    private static final Set<String> WITH_RESULT = Set.of("/restart", "/switchover", "/failover");

    /// @param status zero if there was no response; `text` then gives the reason.
    /// @param mayBeDone whether a request without a response may still have been carried out.
    public record MemberApiResponse(int status, String text, boolean mayBeDone) {

        public MemberApiResponse(int status, String text) {
            this(status, text, false);
        }

        public boolean isSuccess() {
            return status >= 200 && status < 300;
        }

        /// Returns the body as a JSON object, or null if it is not one.
        public @Nullable ObjectNode json() {
            return JsonBody.parse(text);
        }
    }

    private final WebClient client;
    private final @Nullable String authorization;
    private final boolean usesToken;
    private final Duration timeout;
    private final Duration resultTimeout;
    private final @Nullable String operator;

    public MemberApi(DcsSettings settings) throws DcsOptions.CommandException {
        this(settings, AT_ONCE);
    }

    /// @param timeout the timeout for requests that a member answers immediately.
    public MemberApi(DcsSettings settings, Duration timeout) throws DcsOptions.CommandException {
        this.timeout = timeout;
        this.resultTimeout = RESULT;
        this.operator = null;
        this.usesToken = settings.isRemote();
        client = WebClient.DEFAULT.withTls(tls(settings.tls())).withConnectTimeout(CONNECT);
        var login = settings.authentication();
        authorization =
                login == null
                        ? null
                        : "Basic "
                                + new RestServerSettings.BasicAuth(
                                                login.username(), login.password().reveal())
                                        .encoded();
    }

    private MemberApi(
            MemberApi other, Duration timeout, Duration resultTimeout, @Nullable String operator) {
        this.operator = operator;
        this.client = other.client;
        this.usesToken = other.usesToken;
        this.authorization = other.authorization;
        this.timeout = timeout;
        this.resultTimeout = resultTimeout;
    }

    /// Returns a client for requests that the member may postpone by up to `time`.
    public MemberApi waitingLonger(Duration time) {
        return new MemberApi(this, timeout, resultTimeout.plus(time), operator);
    }

    /// Returns a client whose requests are recorded under this name.
    public MemberApi onBehalfOf(String actor) {
        return new MemberApi(this, timeout, resultTimeout, actor);
    }

    /// Returns a client with another timeout for requests that a member answers immediately.
    public MemberApi withTimeout(Duration other) {
        return new MemberApi(this, other, resultTimeout, operator);
    }

    private static SSLContext tls(DcsSettings.CtlTlsFiles tls) throws DcsOptions.CommandException {
        try {
            KeyManager @Nullable [] identity = null;
            if (tls.certificate() != null) {
                identity =
                        PemFiles.identity(
                                Path.of(tls.certificate()),
                                tls.key() == null ? null : Path.of(tls.key()),
                                tls.keyPassword() == null ? null : tls.keyPassword().reveal());
            }
            TrustManager @Nullable [] trust = null;
            if (tls.isInsecure()) {
                trust = PeerTls.anyPeer();
            } else if (tls.caFile() != null) {
                trust = PemFiles.trust(Path.of(tls.caFile()));
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity, trust, null);
            return context;
        } catch (TlsFileException | GeneralSecurityException unusable) {
            throw DcsOptions.CommandException.usage("ctl: " + unusable.getMessage());
        }
    }

    /// Returns the member that these settings configure.
    public static Member of(AgentSettings agent) {
        return Member.at(agent.name(), SettingsMapping.profile(agent, "").apiUrl());
    }

    /// Requests a document that the member returns immediately.
    public MemberApiResponse get(Member member, String path) {
        return send(member, "GET", path, "", timeout);
    }

    /// Sends a request. Before a long wait for a result, it checks that the member responds at all.
    public MemberApiResponse send(Member member, String method, String path, String body) {
        if (!method.equals("POST") || !WITH_RESULT.contains(path)) {
            return send(member, method, path, body, timeout);
        }
        MemberApiResponse alive = get(member, "/liveness");
        return alive.status() == 0
                ? new MemberApiResponse(0, alive.text())
                : send(member, method, path, body, resultTimeout);
    }

    /// Sends the request to one member after another until one responds. A POST request that may
    /// have been carried out is not sent to another member, because it is not idempotent.
    ///
    /// @param onSkipped receives a message for each member that is skipped.
    public MemberApiResponse sendToAny(
            List<Member> members,
            String method,
            String path,
            String body,
            Consumer<String> onSkipped) {
        MemberApiResponse answer = new MemberApiResponse(0, "no member has answered");
        for (Member member : members) {
            answer = send(member, method, path, body);
            if (answer.status() != 0 || (answer.mayBeDone() && method.equals("POST"))) {
                break;
            }
            onSkipped.accept("%s does not answer: %s".formatted(member.name(), answer.text()));
        }
        return answer;
    }

    /// Describes why a request with this timeout has got no response.
    public static String describe(IOException failure, Duration timeout) {
        if (!WebFailures.isTimeout(failure)) {
            return WebFailures.describe(failure);
        }
        return WebFailures.wasNotSent(failure)
                ? "no connection within %d s"
                        .formatted(Math.min(CONNECT.toSeconds(), timeout.toSeconds()))
                : "no answer within %d s".formatted(timeout.toSeconds());
    }

    private MemberApiResponse send(
            Member member, String method, String path, String body, Duration timeout) {
        if (member.apiUrl().isEmpty()) {
            return new MemberApiResponse(0, "the member has not published a REST API address");
        }
        String url = URI.create(member.apiUrl()).resolve(path).toString();
        WebRequest request =
                WebRequest.of(method, url, method.equals("GET") ? null : body)
                        .withHeader("Content-Type", "application/json")
                        .withHeader(
                                Caller.OPERATOR_HEADER,
                                operator == null ? OperatorIdentity.name() : operator)
                        .withHeader("Authorization", authorization);
        try {
            WebResponse response = exchange(request, timeout);
            // A member that knows tokens explains why it refuses one.
            boolean predatesTokens =
                    usesToken
                            && response.status() == 401
                            && response.body().contains("not authenticated");
            return new MemberApiResponse(
                    response.status(),
                    predatesTokens
                            ? response.body()
                                    .replace(
                                            "not authenticated",
                                            "a member accepts no tokens until its agent is updated")
                            : response.body());
        } catch (IOException failure) {
            boolean sent = !WebFailures.wasNotSent(failure);
            boolean late = sent && WebFailures.isTimeout(failure) && !method.equals("GET");
            return new MemberApiResponse(
                    0,
                    describe(failure, timeout)
                            + (late ? "; the request may still have been carried out" : ""),
                    sent);
        }
    }

    private WebResponse exchange(WebRequest request, Duration timeout) throws IOException {
        AgentInvocation invocation = AgentInvocation.current();
        if (invocation == null) {
            return client.send(request, timeout);
        }
        try {
            WebResponse response =
                    client.withBodyLimitBytes(invocation.memberBytesLeft()).send(request, timeout);
            invocation.countMemberBytes(response.body().length());
            return response;
        } catch (IOException failure) {
            // The response may only have been too large for the agent.
            if (!WebFailures.wasNotSent(failure)) {
                invocation.abandon();
            }
            throw failure;
        }
    }
}
