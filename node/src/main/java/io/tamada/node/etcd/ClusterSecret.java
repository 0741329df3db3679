package io.tamada.node.etcd;

import io.tamada.config.TamadaSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The secret that only the nodes of a cluster share. The key of the cluster's certificate
/// authority (CA) is derived from it, so that every node can issue its own certificate.
///
/// @param text a single line of at least [#SHORTEST] characters.
/// @param cluster the cluster name. The same secret yields different keys in different clusters.
/// @param signatures the signature algorithm of the CA.
public record ClusterSecret(String text, String cluster, Signatures signatures) {

    /// The type of the CA key.
    public enum Signatures {
        /// Ed25519 signatures are deterministic, so the CA certificate is identical on all nodes.
        /// This type is suitable only for etcd. PostgreSQL clients use the hash algorithm of the
        /// server certificate's signature for channel binding, and fail because Ed25519 names none.
        ED25519("302e020100300506032b657004220420"),

        /// ECDSA with P-256 and SHA-256, which is also suitable for PostgreSQL.
        P256("3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420");

        /// The PKCS #8 encoding that precedes the 32 octets of the private key (RFC 8410, RFC
        /// 5915).
        private final String prefix;

        Signatures(String prefix) {
            this.prefix = prefix;
        }
    }

    public static final int SHORTEST = TamadaSettings.Node.MINIMUM_SECRET_LENGTH;

    /// Key derivation is deliberately slow, because anyone who has seen a certificate can guess
    /// secrets offline.
    private static final String ROUNDS = "600000";

    private static final int SALT_BYTES = 8;
    private static final Pattern KEY = Pattern.compile("key=([0-9A-F]{64})");

    /// Creates a secret whose certificates are suitable only for etcd.
    public ClusterSecret(String text, String cluster) {
        this(text, cluster, Signatures.ED25519);
    }

    public ClusterSecret {
        if (text.length() < SHORTEST) {
            throw new IllegalArgumentException(
                    "the cluster secret has "
                            + text.length()
                            + " characters, expected at least "
                            + SHORTEST);
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the cluster secret contains a line break or another control"
                            + " character, expected one line");
        }
    }

    /// Derives the CA's private key with PBKDF2 and SHA-256, and returns it in PEM format.
    /// `openssl` is used because it is six times as fast as the JVM, which would take several
    /// seconds.
    ///
    /// @throws IOException with a message for the operator.
    String caKey(OpenSsl openssl) throws IOException, InterruptedException {
        Matcher derived =
                KEY.matcher(
                        openssl.run(
                                text + "\n",
                                "enc -aes-256-ecb -pbkdf2 -iter %s -md sha256 -S %s -pass stdin -P"
                                        .formatted(ROUNDS, salt())));
        if (!derived.find()) {
            throw new IOException("openssl enc did not print the derived key");
        }
        byte[] key = HexFormat.of().parseHex(signatures.prefix + derived.group(1));
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
    }

    private String salt() {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(
                                    ("tamada etcd authority\n" + cluster)
                                            .getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(Arrays.copyOf(hash, SALT_BYTES));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM has SHA-256", impossible);
        }
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return "ClusterSecret[" + cluster + "]";
    }
}
