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

/// What all nodes of a cluster know and nobody else. The key of the cluster's authority follows
/// from it, so that no node has to be handed a certificate by another.
///
/// @param text at least {@link #SHORTEST} characters, in one line.
/// @param cluster the cluster's name: the same secret makes other keys in another cluster.
/// @param signatures of the authority.
public record ClusterSecret(String text, String cluster, Signatures signatures) {

    /// The kind of the authority's key.
    public enum Signatures {
        /// Signs the same in the same way, so that the authority is one file on all nodes. For etcd
        /// alone: clients of PostgreSQL bind their passwords to the hash that the server's
        /// certificate was signed with, and fail where it has none.
        ED25519("302e020100300506032b657004220420"),

        /// ECDSA with P-256 and SHA-256, for PostgreSQL as well.
        P256("3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420");

        /// A private key in PKCS #8 up to its 32 octets (RFC 8410, RFC 5915).
        private final String prefix;

        Signatures(String prefix) {
            this.prefix = prefix;
        }
    }

    public static final int SHORTEST = TamadaSettings.Node.MINIMUM_SECRET_LENGTH;

    /// Slow on purpose: a certificate that somebody has seen lets him try secrets at his leisure.
    private static final String ROUNDS = "600000";

    private static final int SALT_BYTES = 8;
    private static final Pattern KEY = Pattern.compile("key=([0-9A-F]{64})");

    /// For etcd alone.
    public ClusterSecret(String text, String cluster) {
        this(text, cluster, Signatures.ED25519);
    }

    public ClusterSecret {
        if (text.length() < SHORTEST) {
            throw new IllegalArgumentException(
                    "the cluster's secret has "
                            + text.length()
                            + " characters, expected at least "
                            + SHORTEST);
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the cluster's secret has a line break or another control character in it,"
                            + " expected one line");
        }
    }

    /// The authority's private key as PEM, by PBKDF2 with SHA-256: openssl is six times as fast as
    /// this virtual machine, in which the node would wait for seconds.
    ///
    /// @throws IOException with a sentence for people.
    String authorityKey(OpenSsl openssl) throws IOException, InterruptedException {
        Matcher derived =
                KEY.matcher(
                        openssl.run(
                                text + "\n",
                                "enc -aes-256-ecb -pbkdf2 -iter %s -md sha256 -S %s -pass stdin -P"
                                        .formatted(ROUNDS, salt())));
        if (!derived.find()) {
            throw new IOException("openssl enc has not derived a key");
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

    /// Without the secret.
    @Override
    public String toString() {
        return "ClusterSecret[" + cluster + "]";
    }
}
