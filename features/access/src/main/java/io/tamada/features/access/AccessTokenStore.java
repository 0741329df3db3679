package io.tamada.features.access;

import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Keeps one key in etcd for each access token. A token has 256 random bits, so its SHA-256 hash
/// cannot be reversed by guessing.
record AccessTokenStore(EtcdKv kv, ClusterKeys keys, Duration timeout) {

    /// Every member reads all tokens at once.
    static final int MAX_TOKENS = 200;

    private static final int MAX_VALUE_BYTES = 4096;
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The key that lists the latest revocations. No token can have this name, and an agent that
    /// does not know the key takes it for a malformed token.
    private static final String REVOCATIONS = ".revoked";

    private static final int MAX_REVOCATIONS = 100;

    record StoredToken(TokenDocument document, String sha256) {}

    /// A revoked token, whose name the audit log shows if a client still presents it.
    record Revocation(String name, String sha256, String revokedAt) {}

    /// @param revocations the oldest first.
    record StoredTokens(List<StoredToken> tokens, List<Revocation> revocations) {}

    static String hash(String token) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime has SHA-256", impossible);
        }
    }

    /// Returns the tokens in the order of their names. A malformed key grants nothing.
    List<StoredToken> list() throws IOException {
        return read().tokens();
    }

    StoredTokens read() throws IOException {
        List<KeyValue> stored =
                kv.range(new KeyRange.Prefix(keys.accessTokens), timeout).orThrow().kvs();
        return new StoredTokens(
                stored.stream().map(this::decode).filter(Objects::nonNull).toList(),
                stored.stream()
                        .filter(it -> it.key().equals(key(REVOCATIONS)))
                        .flatMap(it -> ApiJson.parse(it.value().text()).valueStream())
                        .map(it ->
                                new Revocation(
                                        it.path("name").asString(""),
                                        it.path("sha256").asString(""),
                                        it.path("revoked_at").asString("")))
                        .toList());
    }

    List<TokenDocument> documents() throws IOException {
        return list().stream().map(StoredToken::document).toList();
    }

    /// Returns the new token with its secret, as soon as all members can verify it.
    ///
    /// @throws ProblemException if the request is refused.
    TokenDocument create(TokenRequest request, String creator) throws IOException {
        TokenDocument it =
                request.toDocument(creator, Instant.now().truncatedTo(ChronoUnit.MILLIS));
        if (list().size() >= MAX_TOKENS) {
            throw new ProblemException(
                    409,
                    "too_many_tokens",
                    "The cluster has the maximum of %d tokens. Revoke one first."
                            .formatted(MAX_TOKENS));
        }
        byte[] random = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(random);
        String token = AccessAuthority.TOKEN_PREFIX + HexFormat.of().formatHex(random);
        ObjectNode value = ApiJson.MAPPER.<ObjectNode>valueToTree(it).put("sha256", hash(token));
        Bytes key = key(it.name());
        var txn =
                new Txn(
                        List.of(new Compare.CreateRevisionIs(key, 0)),
                        List.of(new Op.Put(key, Bytes.utf8(value.toString()), 0)),
                        List.of());
        KvResult<EtcdKv.TxnResult> result = kv.txn(txn, timeout);
        boolean isStored =
                result instanceof KvResult.Unknown<?>
                        && list().stream().anyMatch(stored -> stored.sha256().equals(hash(token)));
        if (!isStored && !result.orThrow().succeeded()) {
            throw new ProblemException(
                    409,
                    "token_exists",
                    "There is already a token named %s. Revoke it first, or choose another name."
                            .formatted(it.name()));
        }
        TokenVerifier.await(TokenVerifier.MISS_INTERVAL);
        return new TokenDocument(
                it.name(), it.role(), it.createdAt(), it.createdBy(), it.expiresAt(), token);
    }

    /// Returns when no member accepts the token any more.
    ///
    /// @throws ProblemException if there is no such token.
    void revoke(String name) throws IOException {
        String checked = TokenRequest.checkedName(name);
        StoredTokens before = read();
        var txn =
                new Txn(
                        List.of(new Compare.CreateRevisionIs(key(checked), 0)),
                        List.of(),
                        List.of(new Op.Delete(key(checked))));
        if (kv.txn(txn, timeout).orThrow().succeeded()) {
            throw new ProblemException(
                    404,
                    "token_not_found",
                    "There is no token named %s. Run tamada access list.".formatted(checked));
        }
        remember(checked, before);
        TokenVerifier.await(TokenVerifier.MAX_AGE);
    }

    /// This is a write of its own, because an etcd that is out of space accepts only deletions. If
    /// it fails, the audit log reports the token as unknown.
    private void remember(String name, StoredTokens before) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        List<Revocation> all = new ArrayList<>(before.revocations());
        for (StoredToken token : before.tokens()) {
            if (token.document().name().equals(name)) {
                all.add(new Revocation(name, token.sha256(), now));
            }
        }
        String latest =
                ApiJson.text(all.subList(Math.max(0, all.size() - MAX_REVOCATIONS), all.size()));
        Op put = new Op.Put(key(REVOCATIONS), Bytes.utf8(latest), 0);
        var _ = kv.txn(new Txn(List.of(), List.of(put), List.of()), timeout);
    }

    private Bytes key(String name) {
        return Bytes.utf8(keys.accessTokens.text() + name);
    }

    private @Nullable StoredToken decode(KeyValue stored) {
        JsonNode json =
                ApiJson.parse(
                        stored.value().length() > MAX_VALUE_BYTES ? "" : stored.value().text());
        try {
            return new StoredToken(
                    new TokenDocument(
                            stored.key().text().substring(keys.accessTokens.text().length()),
                            json.path("role").asString(""),
                            Instant.parse(json.path("created_at").asString("")),
                            json.path("created_by").asString(""),
                            json.has("expires_at")
                                    ? Instant.parse(json.path("expires_at").asString(""))
                                    : null,
                            null),
                    json.path("sha256").asString(""));
        } catch (DateTimeException _) {
            return null;
        }
    }
}
