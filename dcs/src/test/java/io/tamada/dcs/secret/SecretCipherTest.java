package io.tamada.dcs.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretCipherTest {

    private static final byte[] SALT = "sixteen\0bytes é".getBytes(StandardCharsets.UTF_8);

    /// The expected value is the beginning of the first test vector in section 11 of RFC 7914.
    @Test
    void theKeyIsDerivedWithPbkdf2AndSha256() {
        byte[] salt = "salt".getBytes(StandardCharsets.UTF_8);

        assertThat(SecretCipher.deriveKey("passwd", salt, 1))
                .asHexString()
                .isEqualToIgnoringCase(
                        "55ac046e56e3089fec1691c22544b605f94185216dde0465e68b9d57c20dacbc");
    }

    /// Earlier releases, and machines without OpenSSL 3, derive the key in Java.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "the cluster secret",
                " é, 😀 and a space ",
                "a zero\0inside",
                "half of a surrogate pair: \ud83d",
                "a secret that is longer than one block of SHA-256, which has sixty-four bytes"
            })
    void everyMemberDerivesTheSameKey(String secret) {
        assertThat(SecretCipher.deriveKey(secret, SALT, 1000))
                .isEqualTo(SecretCipher.computeKeyInJava(secret, SALT, 1000));
    }
}
