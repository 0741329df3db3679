package io.tamada.features.api;

import io.tamada.command.JoinToken;
import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Issues and redeems the tokens with which `tamada setup` fetches the secrets of the cluster.
///
/// A token is derived from the cluster secret and from a random value in etcd, so etcd alone does
/// not reveal it. The value expires with its lease, and the first use of the token deletes it.
public record JoinTokenStore(FeatureContext context, ClusterAccess cluster) {

    private static final Duration LIFETIME = Duration.ofMinutes(30);

    public record IssuedToken(JoinToken token, Instant expiresAt) {

        /// Returns a command line that runs the command with this token.
        public String before(String command) {
            return "%s=%s %s".formatted(JoinToken.VARIABLE, token.reveal(), command);
        }
    }

    private record TokenSeed(String nonce, Instant expiresAt) {}

    public JoinTokenStore(FeatureContext context) {
        this(context, context.cluster());
    }

    /// Returns the unused token for this node or region, or a new one.
    public IssuedToken issue(String subject) throws UnavailableException {
        EtcdRecord<TokenSeed> stored = seedOf(subject);
        TokenSeed seed = stored.find();
        if (seed == null) {
            String nonce =
                    HexFormat.of().formatHex(SecretCipher.randomBytes(SecretCipher.KEY_BYTES));
            stored.createExpiring(
                    new TokenSeed(
                            nonce, Instant.now().plus(LIFETIME).truncatedTo(ChronoUnit.SECONDS)),
                    LIFETIME);
            seed = stored.find();
        }
        if (seed == null) {
            throw new UnavailableException("etcd has not stored the token.");
        }
        return new IssuedToken(token(subject, seed), seed.expiresAt());
    }

    /// Uses the token up, and returns it. Returns null if it is unknown, wrong, used or expired.
    public @Nullable JoinToken redeem(JoinToken.JoinRequest request) throws UnavailableException {
        var stored = seedOf(request.node()).stored();
        JoinToken token = stored.value() == null ? null : token(request.node(), stored.value());
        return token != null
                        && token.accepts(context.settings().scope(), request)
                        && seedOf(request.node()).remove(stored)
                ? token
                : null;
    }

    /// The response to a token that cannot be redeemed.
    public static ProblemException refusal() {
        return new ProblemException(
                403, "invalid_token", "The token is unknown, has been used, or has expired.");
    }

    public void revoke(String subject) throws UnavailableException {
        var stored = seedOf(subject).stored();
        if (stored.revision() != 0) {
            boolean _ = seedOf(subject).remove(stored);
        }
    }

    private JoinToken token(String subject, TokenSeed seed) {
        AgentSettings settings = context.settings();
        String secret =
                RotatedSecret.inEffect(settings, Objects.requireNonNull(settings.tamada().node()))
                        .reveal();
        String digest =
                SecretCipher.fingerprint(
                        secret.getBytes(StandardCharsets.UTF_8),
                        "join token\n" + subject + "\n" + seed.nonce());
        return new JoinToken(Base64.getDecoder().decode(digest));
    }

    private EtcdRecord<TokenSeed> seedOf(String subject) {
        // Without the slash, the region west would share its key with the node region-west.
        String name =
                subject.startsWith(JoinToken.ofRegion(""))
                        ? "region/" + SlotName.of(subject)
                        : SlotName.of(subject);
        Bytes key = Bytes.utf8(cluster.keys().joinTokens.text() + name);
        return new EtcdRecord<>(cluster, key, TokenSeed.class);
    }
}
