package io.tamada.dcs.secret;

import io.tamada.platform.os.NativePbkdf2;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Encrypts with AES-256-GCM, and derives keys from the cluster secret.
public final class SecretCipher {

    public static final int KEY_BYTES = 32;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private record DerivationInput(String secret, ByteBuffer salt, int iterations) {}

    private static @Nullable DerivationInput lastInput;
    private static byte[] lastKey = {};

    private SecretCipher() {}

    public static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /// A derivation is deliberately slow, and several threads of an agent need the same one when
    /// the secret changes. They therefore wait for each other, and share the result.
    static synchronized byte[] deriveKey(String secret, byte[] salt, int iterations) {
        var input = new DerivationInput(secret, ByteBuffer.wrap(salt.clone()), iterations);
        if (!input.equals(lastInput)) {
            lastKey = computeKey(secret, salt, iterations);
            lastInput = input;
        }
        return lastKey.clone();
    }

    private static byte[] computeKey(String secret, byte[] salt, int iterations) {
        byte[] password = secret.getBytes(StandardCharsets.UTF_8);
        byte[] key = NativePbkdf2.derive(password, salt, iterations, KEY_BYTES);
        return key != null ? key : computeKeyInJava(secret, salt, iterations);
    }

    static byte[] computeKeyInJava(String secret, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(
                            new PBEKeySpec(secret.toCharArray(), salt, iterations, KEY_BYTES * 8))
                    .getEncoded();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM has PBKDF2", impossible);
        }
    }

    /// Returns an HMAC of the text in Base64.
    public static String fingerprint(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return Base64.getEncoder()
                    .encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM has HMAC-SHA256", impossible);
        }
    }

    /// Returns the nonce and the ciphertext in Base64.
    ///
    /// @param purpose is authenticated too, so that a value cannot be moved to another name.
    public static String encrypt(byte[] key, String purpose, byte[] plain) {
        byte[] nonce = randomBytes(NONCE_BYTES);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, nonce, purpose).doFinal(plain);
            return Base64.getEncoder()
                    .encodeToString(
                            ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                                    .put(nonce)
                                    .put(sealed)
                                    .array());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM has AES-GCM", impossible);
        }
    }

    /// Returns null if the key or the purpose is wrong, or if the text is damaged.
    public static byte @Nullable [] decrypt(byte[] key, String purpose, String text) {
        try {
            byte[] all = Base64.getDecoder().decode(text);
            return cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOf(all, NONCE_BYTES), purpose)
                    .doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return null;
        }
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce, String purpose)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(purpose.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
