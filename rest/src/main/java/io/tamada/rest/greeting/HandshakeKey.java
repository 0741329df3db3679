package io.tamada.rest.greeting;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The key of greetings, and what is proven with it.
///
/// Whoever gets to see a proof can try secrets on it, and a list of locations may lead us to
/// anybody. So this key has to come from the cluster's secret at a price in time.
public final class HandshakeKey {

    private static final String MAC = "HmacSHA256";
    private static final int KEY_BYTES = 32;

    private final SecretKeySpec key;

    public HandshakeKey(byte[] key) {
        this.key = new SecretKeySpec(key, MAC);
    }

    /// One that nobody else has.
    static HandshakeKey random(SecureRandom random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return new HandshakeKey(bytes);
    }

    /// @param purpose keeps a proof for one thing from serving for another.
    String sign(String purpose, String... parts) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(key);
            add(mac, purpose);
            for (String part : parts) {
                add(mac, part);
            }
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this Java runtime has no " + MAC, missing);
        }
    }

    boolean verify(String proof, String purpose, String... parts) {
        return MessageDigest.isEqual(
                proof.getBytes(StandardCharsets.UTF_8),
                sign(purpose, parts).getBytes(StandardCharsets.UTF_8));
    }

    /// With its length before it, so that no two lists of parts look alike.
    private static void add(Mac mac, String part) {
        byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        mac.update(bytes);
    }

    @Override
    public String toString() {
        return "HandshakeKey";
    }
}
