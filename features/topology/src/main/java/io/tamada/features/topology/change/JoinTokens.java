package io.tamada.features.topology.change;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.features.api.JoinCommandSource;
import io.tamada.features.api.JoinToken;
import io.tamada.node.NodeSecret;
import io.tamada.rest.api.ApiJson;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Issues and redeems the tokens with which new nodes join.
///
/// A token is derived from the cluster secret and from a random value in etcd, so etcd alone does
/// not reveal it. The value expires with its lease, and the first use of the token deletes it.
public record JoinTokens(ClusterGateway gateway) {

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
    public @Nullable JoinInvitation invite(String node) {
        JoinCommandSource.JoinDetails details = details();
        if (details == null) {
            return null;
        }
        EtcdKv.KeyValue stored = find(node);
        if (stored == null) {
            var seed =
                    new TokenSeed(
                            HexFormat.of()
                                    .formatHex(SecretCipher.randomBytes(SecretCipher.KEY_BYTES)),
                            Instant.now().plus(LIFETIME).truncatedTo(ChronoUnit.SECONDS));
            long lease =
                    answer(kv().leaseGrant(LIFETIME.toSeconds(), ClusterGateway.ETCD_TIMEOUT))
                            .leaseId();
            var _ =
                    write(
                            new Txn.Compare.CreateRevisionIs(key(node), 0),
                            new Txn.Op.Put(key(node), Bytes.utf8(ApiJson.text(seed)), lease));
            stored = find(node);
        }
        if (stored == null) {
            throw ClusterGateway.etcdUnavailable();
        }
        return new JoinInvitation(
                node,
                "%s=%s %s --name %s"
                        .formatted(
                                JoinToken.VARIABLE,
                                token(node, stored).reveal(),
                                details.command(),
                                node),
                seedOf(stored).expiresAt());
    }

    /// Returns null if the token is unknown, wrong, used or expired.
    public JoinToken.@Nullable JoinResponse redeem(JoinToken.JoinRequest request) {
        JoinCommandSource.JoinDetails details = details();
        EtcdKv.KeyValue stored = details == null ? null : find(request.node());
        if (details == null || stored == null) {
            return null;
        }
        JoinToken token = token(request.node(), stored);
        return token.accepts(gateway.scope(), request) && delete(stored)
                ? token.seal(request.node(), details.variables())
                : null;
    }

    void revoke(String node) {
        EtcdKv.KeyValue stored = find(node);
        if (stored != null) {
            var _ = delete(stored);
        }
    }

    private JoinCommandSource.@Nullable JoinDetails details() {
        NodeSecret secret = gateway.context().clusterSecret();
        Path file = secret == null ? null : secret.configFile();
        return file == null
                ? null
                : ServiceLoader.load(JoinCommandSource.class)
                        .findFirst()
                        .map(
                                source ->
                                        source.describe(
                                                gateway.context().settings(),
                                                file.toAbsolutePath()))
                        .orElse(null);
    }

    private JoinToken token(String node, EtcdKv.KeyValue stored) {
        AgentSettings settings = gateway.context().settings();
        String secret =
                RotatedSecret.inEffect(settings, Objects.requireNonNull(settings.tamada().node()))
                        .reveal();
        String digest =
                SecretCipher.fingerprint(
                        secret.getBytes(StandardCharsets.UTF_8),
                        "join token\n" + node + "\n" + seedOf(stored).nonce());
        return new JoinToken(Base64.getDecoder().decode(digest));
    }

    private static TokenSeed seedOf(EtcdKv.KeyValue stored) {
        return ApiJson.MAPPER.convertValue(ApiJson.parse(stored.value().text()), TokenSeed.class);
    }

    private EtcdKv.@Nullable KeyValue find(String node) {
        List<EtcdKv.KeyValue> found =
                answer(kv().range(new KeyRange.Key(key(node)), ClusterGateway.ETCD_TIMEOUT)).kvs();
        return found.isEmpty() ? null : found.getFirst();
    }

    private boolean delete(EtcdKv.KeyValue stored) {
        return write(
                new Txn.Compare.ModRevisionIs(stored.key(), stored.modRevision()),
                new Txn.Op.Delete(stored.key()));
    }

    private boolean write(Txn.Compare condition, Txn.Op change) {
        return answer(
                        kv().txn(
                                        new Txn(List.of(condition), List.of(change), List.of()),
                                        ClusterGateway.ETCD_TIMEOUT))
                .succeeded();
    }

    private Bytes key(String node) {
        var keys = new ClusterKeys(gateway.context().settings().namespace(), gateway.scope());
        return Bytes.utf8(keys.joinTokens.text() + SlotName.of(node));
    }

    private EtcdKv kv() {
        return gateway.etcd().kv();
    }

    private static <T> T answer(KvResult<T> result) {
        if (result instanceof KvResult.Answered<T>(T value)) {
            return value;
        }
        throw ClusterGateway.etcdUnavailable();
    }
}
