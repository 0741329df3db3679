package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Test;

class ScramKeyCacheTest {

    private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    private static SecretKey key(String password, int salt, int iterations)
            throws GeneralSecurityException {
        var spec =
                new PBEKeySpec(password.toCharArray(), new byte[] {(byte) salt}, iterations, 256);
        SecretKey key = SecretKeyFactory.getInstance(ALGORITHM).generateSecret(spec);
        assertThat(key.getEncoded())
                .isEqualTo(
                        SecretKeyFactory.getInstance(ALGORITHM, "SunJCE")
                                .generateSecret(spec)
                                .getEncoded());
        return key;
    }

    @Test
    void onlyTheSameLoginGetsTheSameKey() throws GeneralSecurityException {
        ScramKeyCache.install();
        ScramKeyCache.install();

        assertThat(key("a", 1, 4096))
                .isSameAs(key("a", 1, 4096))
                .isNotIn(key("b", 1, 4096), key("a", 2, 4096), key("a", 1, 4097));
        assertThat(key("a", 1, 4097)).isNotSameAs(key("a", 1, 4097));
    }
}
