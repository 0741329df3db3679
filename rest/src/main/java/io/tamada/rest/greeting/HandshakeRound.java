package io.tamada.rest.greeting;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tamada.core.membership.Handshake;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;

/// One round of greeting others: a nonce that only this round's answers can know.
public final class HandshakeRound {

    /// Where to ask first.
    public static final String PATH = "/greeting";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int NONCE_BYTES = 16;

    private final HandshakeKey key;
    private final String nonce;

    public HandshakeRound(HandshakeKey key, SecureRandom random) {
        this.key = key;
        byte[] bytes = new byte[NONCE_BYTES];
        random.nextBytes(bytes);
        this.nonce = HexFormat.of().formatHex(bytes);
    }

    /// Where to ask next, with the proof that the challenge asks for.
    ///
    /// @throws IOException when there is no challenge in the first answer.
    public String pathAfter(String challenged) throws IOException {
        String challenge = JSON.readTree(challenged).path(HandshakeApi.CHALLENGE).asText();
        if (!challenge.matches("[0-9a-f.]{1,200}")) {
            throw new IOException("no node of ours answers there");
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

    /// @throws IOException when whoever has answered has not proven that he has the secret.
    public Handshake handshake(String answer) throws IOException {
        JsonNode root = JSON.readTree(answer);
        String text = root.path(HandshakeApi.HANDSHAKE).asText();
        if (!key.verify(root.path(HandshakeApi.PROOF).asText(), HandshakeApi.OPEN, nonce, text)) {
            throw new IOException("it has not proven that it has the cluster's secret");
        }
        return HandshakeCodec.read(text);
    }
}
