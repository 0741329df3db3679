package io.tamada.postgres.server;

import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Keeps the salted passwords of SCRAM logins, as RFC 5802 allows. Computing one is most of the
/// cost of a login, and a failover waits for several logins. The JDBC driver has no cache, but
/// takes its PBKDF2 from the security providers.
final class ScramKeyCache extends SecretKeyFactorySpi {

    private static final String ALGORITHM = "PBKDF2WithHmacSHA256";

    /// PostgreSQL's default. Keys for other purposes have more iterations, and are not kept.
    private static final int ITERATIONS = 4096;

    private static final int CAPACITY = 64;

    private static final Map<String, SecretKey> KEYS = new ConcurrentHashMap<>();

    private final SecretKeyFactory usual;

    private ScramKeyCache(SecretKeyFactory usual) {
        this.usual = usual;
    }

    private static final class CachingProvider extends Provider {

        CachingProvider(Provider usual) {
            super("TamadaScram", "1", "keeps the salted passwords of SCRAM");
            putService(
                    new Service(
                            this,
                            "SecretKeyFactory",
                            ALGORITHM,
                            ScramKeyCache.class.getName(),
                            null,
                            null) {
                        @Override
                        public Object newInstance(@Nullable Object parameter)
                                throws NoSuchAlgorithmException {
                            return new ScramKeyCache(
                                    SecretKeyFactory.getInstance(ALGORITHM, usual));
                        }
                    });
        }
    }

    /// A second call has no effect.
    static void install() {
        try {
            Security.insertProviderAt(
                    new CachingProvider(SecretKeyFactory.getInstance(ALGORITHM).getProvider()), 1);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM has PBKDF2", impossible);
        }
    }

    @Override
    protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
        if (!(spec instanceof PBEKeySpec login) || login.getIterationCount() != ITERATIONS) {
            return usual.generateSecret(spec);
        }
        String name =
                "%d %s %s"
                        .formatted(
                                login.getKeyLength(),
                                HexFormat.of().formatHex(login.getSalt()),
                                digest(login.getPassword()));
        SecretKey key = KEYS.get(name);
        if (key == null) {
            key = new SecretKeySpec(usual.generateSecret(spec).getEncoded(), ALGORITHM);
            if (KEYS.size() >= CAPACITY) {
                KEYS.clear();
            }
            KEYS.put(name, key);
        }
        return key;
    }

    private static String digest(char[] password) throws InvalidKeySpecException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(StandardCharsets.UTF_8.encode(CharBuffer.wrap(password)));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new InvalidKeySpecException(impossible);
        }
    }

    @Override
    protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type)
            throws InvalidKeySpecException {
        return usual.getKeySpec(key, type);
    }

    @Override
    protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
        return usual.translateKey(key);
    }
}
