package io.tamada.rest.greeting;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The key of greetings, and what is proven with it.
///
/// Whoever gets to see a proof can try secrets on it, and a list of locations may lead us to
/// anybody. So this key has to come from the cluster's secret at a price in time.
public final class HandshakeKey {

    private static final String MAC = "HmacSHA256";
    private static final int KEY_BYTES = 32;

    /// The first key signs. During a rotation of the cluster secret, a second one is accepted too.
    private volatile List<SecretKeySpec> keys;

    public HandshakeKey(byte[] key) {
        this.keys = List.of(new SecretKeySpec(key, MAC));
    }

    /// @param next the key that signs, followed by any other key that is accepted.
    public void replace(List<byte[]> next) {
        keys = next.stream().map(key -> new SecretKeySpec(key, MAC)).toList();
    }

    /// One that nobody else has.
    static HandshakeKey random(SecureRandom random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return new HandshakeKey(bytes);
    }

    /// @param purpose keeps a proof for one thing from serving for another.
    String sign(String purpose, String... parts) {
        return signWith(keys.getFirst(), purpose, parts);
    }

    private static String signWith(SecretKeySpec key, String purpose, String... parts) {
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
        byte[] given = proof.getBytes(StandardCharsets.UTF_8);
        return keys.stream()
                .map(key -> signWith(key, purpose, parts).getBytes(StandardCharsets.UTF_8))
                .anyMatch(expected -> MessageDigest.isEqual(given, expected));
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
