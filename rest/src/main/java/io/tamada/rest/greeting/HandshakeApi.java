package io.tamada.rest.greeting;

import io.tamada.core.membership.Handshake;
import io.tamada.core.port.TimeSource;
import io.tamada.platform.json.BoundedJson;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Serves `GET /greeting`. Any client receives a challenge. A client that uses it to prove
/// knowledge of the cluster secret receives the signed description of this node. A challenge is
/// valid only once and for a short time, so that a recorded proof cannot be replayed.
///
/// Challenges are signed with a key of this process instead of being stored, so a client without
/// the secret cannot consume memory.
public final class HandshakeApi {

    static final String CHALLENGE = "challenge";
    static final String NONCE = "nonce";
    static final String PROOF = "proof";
    static final String HANDSHAKE = "greeting";

    /// The side that authenticates itself: the client or the server.
    static final String KNOCK = "knock";

    static final String OPEN = "open";

    private static final Duration CHALLENGE_TTL = Duration.ofSeconds(15);
    private static final int RANDOM_BYTES = 16;
    private static final int MAX_REMEMBERED = 4096;
    private static final int OK = 200;
    private static final int REFUSED = 403;
    private static final int NOT_YET = 503;
    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private final HandshakeKey key;
    private final HandshakeKey ownKey;
    private final TimeSource time;
    private final SecureRandom random = new SecureRandom();

    /// The challenges that were used, and until when they would serve.
    private final Map<String, Long> used = new HashMap<>();

    private volatile @Nullable String own;

    public HandshakeApi(HandshakeKey key, TimeSource time) {
        this.key = key;
        this.time = time;
        this.ownKey = HandshakeKey.random(random);
    }

    /// @param body JSON.
    public record HandshakeResponse(int status, String body) {}

    /// Sets the description for subsequent responses. Before the first call, none is sent.
    public void setOwnHandshake(Handshake handshake) {
        own = HandshakeCodec.of(handshake);
    }

    public HandshakeResponse respond(Map<String, String> query) {
        String challenge = query.get(CHALLENGE);
        if (challenge == null) {
            return respond(OK, CHALLENGE, challenge());
        }
        String nonce = query.getOrDefault(NONCE, "");
        if (!key.verify(query.getOrDefault(PROOF, ""), KNOCK, challenge, nonce)
                || !isFirstUse(challenge)) {
            return respond(REFUSED, "error", "authentication with the cluster secret failed");
        }
        String text = own;
        if (text == null) {
            return respond(NOT_YET, "error", "this node is still starting");
        }
        ObjectNode body = JSON.createObjectNode();
        body.put(HANDSHAKE, text);
        body.put(PROOF, key.sign(OPEN, nonce, text));
        return new HandshakeResponse(OK, body.toString());
    }

    private static HandshakeResponse respond(int status, String field, String text) {
        return new HandshakeResponse(status, JSON.createObjectNode().put(field, text).toString());
    }

    private String challenge() {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        String until = Long.toHexString(time.now().plus(CHALLENGE_TTL).nanos());
        String open = until + "." + HexFormat.of().formatHex(bytes);
        return open + "." + ownKey.sign(CHALLENGE, open);
    }

    private boolean isFirstUse(String challenge) {
        int end = challenge.lastIndexOf('.');
        if (end < 0
                || !ownKey.verify(
                        challenge.substring(end + 1), CHALLENGE, challenge.substring(0, end))) {
            return false;
        }
        long until = Long.parseUnsignedLong(challenge, 0, challenge.indexOf('.'), 16);
        long now = time.now().nanos();
        synchronized (used) {
            used.values().removeIf(over -> over < now);
            return until >= now
                    && used.size() < MAX_REMEMBERED
                    && used.putIfAbsent(challenge, until) == null;
        }
    }
}
