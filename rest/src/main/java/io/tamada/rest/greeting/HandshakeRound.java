package io.tamada.rest.greeting;

import io.tamada.core.membership.Handshake;
import io.tamada.platform.json.BoundedJson;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// One round of handshakes with other nodes. Its nonce ties the responses to this round.
public final class HandshakeRound {

    /// The path of the first request.
    public static final String PATH = "/greeting";

    private static final ObjectMapper JSON = BoundedJson.mapper().build();
    private static final int NONCE_BYTES = 16;

    private final HandshakeKey key;
    private final String nonce;

    public HandshakeRound(HandshakeKey key, SecureRandom random) {
        this.key = key;
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        this.nonce = HexFormat.of().formatHex(bytes);
    }

    /// Returns the path of the second request, which contains the proof for the challenge.
    ///
    /// @throws IOException if the first response contains no challenge.
    public String pathAfter(String challenged) throws IOException {
        String challenge =
                Json.checked(() -> JSON.readTree(challenged))
                        .path(HandshakeApi.CHALLENGE)
                        .asString("");
        if (!challenge.matches("[0-9a-f.]{1,200}")) {
            throw new IOException(
                    "the server at this address is not a Tamada node with managed etcd");
        }
        return "%s?%s=%s&%s=%s&%s=%s"
                .formatted(
                        PATH,
                        HandshakeApi.CHALLENGE,
                        challenge,
                        HandshakeApi.NONCE,
                        nonce,
                        HandshakeApi.PROOF,
                        key.sign(HandshakeApi.KNOCK, challenge, nonce));
    }

    /// @throws IOException if the server has not proved that it knows the cluster secret.
    public Handshake handshake(String answer) throws IOException {
        JsonNode root = Json.checked(() -> JSON.readTree(answer));
        String text = root.path(HandshakeApi.HANDSHAKE).asString("");
        if (!key.verify(
                root.path(HandshakeApi.PROOF).asString(""), HandshakeApi.OPEN, nonce, text)) {
            throw new IOException("the node did not authenticate with the cluster secret");
        }
        return HandshakeCodec.read(text);
    }
}
