package io.tamada.features.topology.change;

import io.tamada.command.JoinCommandSource;
import io.tamada.command.JoinToken;
import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.features.api.EtcdRecord;
import io.tamada.rest.api.UnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Issues and redeems the tokens with which new nodes join.
///
/// A token is derived from the cluster secret and from a random value in etcd, so etcd alone does
/// not reveal it. The value expires with its lease, and the first use of the token deletes it.
public record JoinTokens(TopologySite site) {

    private static final Duration LIFETIME = Duration.ofMinutes(30);

    /// @param command the line to run as root on the new machine, which contains the token.
    public record JoinInvitation(String node, String command, Instant expiresAt) {

        @Override
        public String toString() {
            return node;
        }
    }

    private record TokenSeed(String nonce, Instant expiresAt) {}

    /// Returns the unused token for this node, or a new one. Returns null if the nodes of this
    /// cluster are not created by `tamada setup`.
    public @Nullable JoinInvitation invite(String node, boolean isWitness)
            throws UnavailableException {
        JoinCommandSource.JoinDetails details = site.joinDetails();
        if (details == null) {
            return null;
        }
        EtcdRecord<TokenSeed> stored = seedOf(node);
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
        return new JoinInvitation(
                node,
                "%s=%s %s --name %s%s"
                        .formatted(
                                JoinToken.VARIABLE,
                                token(node, seed).reveal(),
                                details.command(),
                                node,
                                isWitness ? " --witness" : ""),
                seed.expiresAt());
    }

    /// Returns null if the token is unknown, wrong, used or expired.
    public JoinToken.@Nullable JoinResponse redeem(JoinToken.JoinRequest request)
            throws UnavailableException {
        JoinCommandSource.JoinDetails details = site.joinDetails();
        if (details == null) {
            return null;
        }
        var stored = seedOf(request.node()).stored();
        JoinToken token = stored.value() == null ? null : token(request.node(), stored.value());
        return token != null
                        && token.accepts(site.scope(), request)
                        && seedOf(request.node()).remove(stored)
                ? token.seal(request.node(), details.variables())
                : null;
    }

    void revoke(String node) throws UnavailableException {
        var stored = seedOf(node).stored();
        if (stored.revision() != 0) {
            boolean _ = seedOf(node).remove(stored);
        }
    }

    private JoinToken token(String node, TokenSeed seed) {
        AgentSettings settings = site.context().settings();
        String secret =
                RotatedSecret.inEffect(settings, Objects.requireNonNull(settings.tamada().node()))
                        .reveal();
        String digest =
                SecretCipher.fingerprint(
                        secret.getBytes(StandardCharsets.UTF_8),
                        "join token\n" + node + "\n" + seed.nonce());
        return new JoinToken(Base64.getDecoder().decode(digest));
    }

    private EtcdRecord<TokenSeed> seedOf(String node) {
        Bytes key = Bytes.utf8(site.cluster().keys().joinTokens.text() + SlotName.of(node));
        return new EtcdRecord<>(site.cluster(), key, TokenSeed.class);
    }
}
