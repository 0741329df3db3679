package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.RestTls;
import io.tamada.rest.api.AccessPort;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides who may send a command. The configured checks apply in Patroni's order: address,
/// certificate, password. If none is configured, only this machine and the members are accepted,
/// whereas Patroni accepts everyone. An access token takes the place of the password, and limits
/// the client to its role. Every other client that is admitted is an admin.
public final class AccessControl {

    /// @param certified whether the client has shown a certificate that we trust.
    /// @param authorization the header; null when there is none.
    public record ClientIdentity(
            InetAddress address, boolean certified, @Nullable String authorization) {}

    public sealed interface AccessDecision {

        record Admitted(Account account) implements AccessDecision {}

        /// @param code the code of the problem document.
        record Refused(String code, CommandResponse response) implements AccessDecision {}
    }

    private final Supplier<RestServerSettings> settings;
    private final SnapshotHolder snapshots;
    private final AccessPort access;
    private final MemberAddresses addresses = new MemberAddresses();

    public AccessControl(
            Supplier<RestServerSettings> settings, SnapshotHolder snapshots, AccessPort access) {
        this.access = access;
        this.settings = settings;
        this.snapshots = snapshots;
    }

    /// Returns why a request that a web page has sent must be refused, or null if it may proceed.
    public @Nullable String refusal(RequestOrigin origin) {
        return origin.refusal(settings.get(), memberUrls());
    }

    /// @param requiresCredentials whether a trusted address alone is insufficient.
    public AccessDecision judge(ClientIdentity visitor, boolean requiresCredentials) {
        RestServerSettings now = settings.get();
        RestServerSettings.BasicAuth login = now.login();
        boolean wantsCertificate = wantsCertificate(now);
        String token = token(now, visitor);
        boolean listed = !now.allowlist().isEmpty() || now.allowlistIncludesMembers();
        if (listed && !isListed(now, visitor.address())) {
            return new AccessDecision.Refused(
                    "address_not_allowed", CommandResponse.ofMessage(403, "Access is denied"));
        }
        // Without a password, a certificate alone makes an admin, so a token must work without one.
        if (wantsCertificate && !visitor.certified() && (login != null || token == null)) {
            return certificateRequired();
        }
        if (token != null) {
            return verify(token);
        }
        if (login != null) {
            return checkPassword(login, visitor);
        }
        if (wantsCertificate) {
            return admin("", Account.Verification.CERTIFICATE);
        }
        if (requiresCredentials) {
            return new AccessDecision.Refused(
                    "authentication_not_configured",
                    CommandResponse.ofMessage(
                            403,
                            "This endpoint requires a password or a client certificate, and this member has"
                                    + " neither configured. Set restapi.authentication or restapi.verify_client."));
        }
        if (!listed && !isNear(visitor.address())) {
            return new AccessDecision.Refused(
                    "address_not_allowed",
                    CommandResponse.ofMessage(
                            403,
                            visitor.address().getHostAddress()
                                    + " may not change this cluster: without credentials, only the local"
                                    + " machine and the cluster members are authorized; configure"
                                    + " restapi.authentication or restapi.allowlist"));
        }
        return admin("", Account.Verification.ADDRESS);
    }

    /// Decides about a read of the status. The allowlist restricts only other requests.
    public AccessDecision judgeRead(ClientIdentity visitor) {
        if (!access.requiresLoginForReads()) {
            return new AccessDecision.Admitted(Account.ANONYMOUS);
        }
        RestServerSettings now = settings.get();
        String token = token(now, visitor);
        if (token != null) {
            return verify(token);
        } else if (now.login() != null) {
            return checkPassword(now.login(), visitor);
        } else if (wantsCertificate(now)) {
            return visitor.certified()
                    ? admin("", Account.Verification.CERTIFICATE)
                    : certificateRequired();
        }
        return isNear(visitor.address()) || isListed(now, visitor.address())
                ? admin("", Account.Verification.ADDRESS)
                : unauthenticated("no auth header received");
    }

    private static boolean wantsCertificate(RestServerSettings now) {
        RestTls tls = now.tls();
        return tls != null && tls.verifyClient() != RestTls.ClientVerification.NONE;
    }

    /// The shared password is never taken for a token, whatever it looks like.
    private static @Nullable String token(RestServerSettings now, ClientIdentity visitor) {
        return now.login() != null && whyUnknown(now.login(), visitor.authorization()) == null
                ? null
                : PresentedToken.in(visitor.authorization());
    }

    private AccessDecision verify(String token) {
        try {
            return new AccessDecision.Admitted(access.verify(token));
        } catch (ProblemException refusal) {
            Problem problem = refusal.problem();
            return problem.status() == 401
                    ? unauthenticated(problem.detail())
                    : new AccessDecision.Refused(
                            problem.code(),
                            CommandResponse.ofMessage(
                                    problem.status(), CommandResponse.plain(problem.detail())));
        }
    }

    private static AccessDecision checkPassword(
            RestServerSettings.BasicAuth login, ClientIdentity visitor) {
        String why = whyUnknown(login, visitor.authorization());
        return why == null
                ? admin(login.user(), Account.Verification.SHARED_PASSWORD)
                : unauthenticated(why);
    }

    private static AccessDecision admin(String name, Account.Verification verification) {
        return new AccessDecision.Admitted(new Account(name, AccessRole.ADMIN, verification));
    }

    private static AccessDecision unauthenticated(String reason) {
        CommandResponse refusal = CommandResponse.ofMessage(401, reason);
        refusal.headers().put("WWW-Authenticate", "Basic realm=\"Patroni\"");
        return new AccessDecision.Refused("unauthenticated", refusal);
    }

    private static AccessDecision certificateRequired() {
        return new AccessDecision.Refused(
                "certificate_required",
                CommandResponse.ofMessage(403, "client certificate required"));
    }

    private Collection<String> memberUrls() {
        Snapshot now = snapshots.latest();
        ClusterView view = now == null ? null : now.view();
        return view == null ? List.of() : view.members().stream().map(Member::apiUrl).toList();
    }

    private boolean isNear(InetAddress address) {
        return address.isLoopbackAddress() || addresses.include(memberUrls(), address);
    }

    private boolean isListed(RestServerSettings now, InetAddress address) {
        return Networks.include(now.allowlist(), address)
                || (now.allowlistIncludesMembers() && addresses.include(memberUrls(), address));
    }

    /// Returns why authentication fails, or null if the header has the right user and password.
    public static @Nullable String whyUnknown(
            RestServerSettings.BasicAuth login, @Nullable String authorization) {
        if (authorization == null) {
            return "no auth header received";
        }
        String other = login.alsoAccepted();
        if (other != null
                && whyUnknown(new RestServerSettings.BasicAuth(login.user(), other), authorization)
                        == null) {
            return null;
        }
        byte[] wanted = login.encoded().getBytes(StandardCharsets.US_ASCII);
        boolean known =
                authorization.regionMatches(true, 0, "Basic ", 0, 6)
                        && MessageDigest.isEqual(
                                wanted,
                                authorization
                                        .substring(6)
                                        .strip()
                                        .getBytes(StandardCharsets.UTF_8));
        return known ? null : "not authenticated";
    }
}
