package io.tamada.rest.control;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.RestTls;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides who may send a command. The configured checks apply in Patroni's order: address,
/// certificate, password. If none is configured, only this machine and the members are accepted,
/// whereas Patroni accepts everyone.
public final class AccessControl {

    /// @param certified whether the client has shown a certificate that we trust.
    /// @param authorization the header; null when there is none.
    public record ClientIdentity(
            InetAddress address, boolean certified, @Nullable String authorization) {}

    public sealed interface AccessDecision {

        record Admitted(boolean authenticated) implements AccessDecision {}

        /// @param code the code of the problem document.
        record Refused(String code, CommandResponse response) implements AccessDecision {}
    }

    private final Supplier<RestServerSettings> settings;
    private final SnapshotHolder snapshots;
    private final MemberAddresses addresses = new MemberAddresses();

    public AccessControl(Supplier<RestServerSettings> settings, SnapshotHolder snapshots) {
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
        RestTls tls = now.tls();
        boolean wantsCertificate =
                tls != null && tls.verifyClient() != RestTls.ClientVerification.NONE;
        boolean listed = !now.allowlist().isEmpty() || now.allowlistIncludesMembers();
        if (listed && !isListed(now, visitor.address())) {
            return new AccessDecision.Refused(
                    "address_not_allowed", CommandResponse.ofMessage(403, "Access is denied"));
        }
        if (wantsCertificate && !visitor.certified()) {
            return new AccessDecision.Refused(
                    "certificate_required",
                    CommandResponse.ofMessage(403, "client certificate required"));
        }
        if (login != null) {
            String why = whyUnknown(login, visitor.authorization());
            if (why != null) {
                CommandResponse refusal = CommandResponse.ofMessage(401, why);
                refusal.headers().put("WWW-Authenticate", "Basic realm=\"Patroni\"");
                return new AccessDecision.Refused("unauthenticated", refusal);
            }
        }
        if (login != null || wantsCertificate) {
            return new AccessDecision.Admitted(true);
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
        return new AccessDecision.Admitted(false);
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
