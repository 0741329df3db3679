package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates out of a secret.
@Tag("slow")
final class NodeCertificatesTest {

    private static final String SECRET = "correct horse battery staple";

    @TempDir private Path directory = Path.of("");
    private Instant now = Instant.now();

    private NodeCertificates certificates(String name, String secret, String cluster) {
        return new NodeCertificates(
                directory.resolve(name), new ClusterSecret(secret, cluster), () -> now);
    }

    @Test
    void everyNodeMakesTheSameAuthorityOfTheSecretAndNobodyElseDoes()
            throws IOException, InterruptedException {
        NodeCertificates one = certificates("one", SECRET, "demo");
        NodeCertificates two = certificates("two", SECRET, "demo");
        NodeCertificates otherSecret = certificates("three", SECRET + "!", "demo");
        NodeCertificates otherCluster = certificates("four", SECRET, "demo2");
        for (NodeCertificates node : List.of(one, two, otherSecret, otherCluster)) {
            assertThat(node.renew(List.of("10.0.0.1"))).isTrue();
        }
        assertThat(one.caCertificate()).hasSameTextualContentAs(two.caCertificate());
        assertThat(Files.readString(otherSecret.caCertificate()))
                .isNotEqualTo(Files.readString(one.caCertificate()));
        assertThat(Files.readString(otherCluster.caCertificate()))
                .isNotEqualTo(Files.readString(one.caCertificate()));
        assertThat(Files.readString(one.identity()))
                .isNotEqualTo(Files.readString(two.identity()))
                .contains("BEGIN CERTIFICATE", "BEGIN PRIVATE KEY");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(one.identity())))
                .isEqualTo("rw-------");
        try (var left = Files.list(directory.resolve("one"))) {
            assertThat(left).hasSize(2);
        }
    }

    @Test
    void theCertificateOfAPlainServerKeepsTheCaAndTheNamesAndLasts() throws Exception {
        NodeCertificates node = certificates("one", SECRET, "demo");
        assertThat(node.renew(List.of("10.0.0.1", "db1", "*.example.com"))).isTrue();
        X509Certificate before = PemFiles.certificates(node.identity()).getFirst();
        Path file = directory.resolve("server.pem");

        Files.writeString(file, certificates("one", SECRET, "demo").issueForPlainServer());

        X509Certificate issued = PemFiles.certificates(file).getFirst();
        issued.verify(PemFiles.certificates(node.caCertificate()).getFirst().getPublicKey());
        assertThat(issued.getSubjectAlternativeNames())
                .containsExactlyInAnyOrderElementsOf(before.getSubjectAlternativeNames());
        assertThat(issued.getNotAfter()).isEqualTo("2100-01-01T00:00:00Z");
        assertThat(issued.getExtendedKeyUsage())
                .as("only serverAuth")
                .containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(PemFiles.certificates(node.identity())).containsExactly(before);
        assertThatThrownBy(certificates("one", SECRET + "!", "demo")::issueForPlainServer)
                .hasMessageContaining("not issued with the cluster secret");
    }

    private static boolean trusts(NodeCertificates verifier, NodeCertificates peer)
            throws TlsFileException {
        var manager = (X509TrustManager) PemFiles.trust(verifier.caCertificate())[0];
        try {
            manager.checkClientTrusted(
                    PemFiles.certificates(peer.identity()).toArray(new X509Certificate[0]), "EC");
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    @Test
    void nodesTrustEachOtherOnlyInNeighboringPhasesOfARotation() throws Exception {
        String next = SECRET + " (next)";
        List<List<String>> phases =
                List.of(
                        List.of(SECRET),
                        List.of(SECRET, next),
                        List.of(next, SECRET),
                        List.of(next));
        NodeCertificates first = certificates("first", SECRET, "demo");
        NodeCertificates ahead = certificates("ahead", SECRET, "demo");
        NodeCertificates behind = certificates("behind", SECRET, "demo");
        for (NodeCertificates node : List.of(first, ahead, behind)) {
            assertThat(node.renew(List.of("db.example"))).isTrue();
        }
        for (List<String> phase : phases.subList(1, phases.size())) {
            X509Certificate before = PemFiles.certificates(ahead.identity()).getFirst();
            ahead.replaceSecrets(phase);

            assertThat(ahead.renewExisting()).isTrue();
            assertThat(ahead.isOutdated(before)).isTrue();
            assertThat(ahead.renew(List.of("db.example"))).as("the names are kept").isFalse();
            assertThat(trusts(ahead, behind) && trusts(behind, ahead)).as("%s", phase).isTrue();

            behind.replaceSecrets(phase);
            assertThat(behind.renewExisting()).isTrue();
        }
        assertThat(trusts(ahead, first) || trusts(first, ahead)).isFalse();
    }

    @Test
    void aCertificateIsMadeAnewLongBeforeItEndsAndWhenTheNodeHasAnotherAddress()
            throws IOException, InterruptedException {
        NodeCertificates node = certificates("node", SECRET, "demo");
        assertThat(node.renew(List.of("10.0.0.1", "fd00::1"))).isTrue();
        String authority = Files.readString(node.caCertificate());
        assertThat(node.renew(List.of("10.0.0.1", "fd00:0:0::1"))).isFalse();
        assertThat(certificates("node", SECRET, "demo").renew(List.of("10.0.0.1")))
                .as("after a restart")
                .isFalse();
        now = now.plus(NodeCertificates.LIFETIME).minus(NodeCertificates.RENEWED_BEFORE);
        assertThat(node.renew(List.of("10.0.0.1"))).isTrue();
        assertThat(node.renew(List.of("10.0.0.1"))).isFalse();
        assertThat(node.renew(List.of("node-a.example"))).isTrue();
        assertThat(Files.readString(node.caCertificate())).isEqualTo(authority);
        now = now.plus(Duration.ofDays(400));
        assertThat(node.renew(List.of("node-a.example"))).isTrue();
        now = now.minus(Duration.ofDays(2));
        assertThat(node.renew(List.of("node-a.example")))
                .as("after the clock was ahead, and others refuse what has not begun")
                .isTrue();
    }

    @Test
    void anotherSecretMakesEverythingAnew() throws IOException, InterruptedException {
        assertThat(certificates("node", SECRET, "demo").renew(List.of())).isTrue();
        assertThat(certificates("node", SECRET + "!", "demo").renew(List.of())).isTrue();
        assertThat(certificates("node", SECRET + "!", "demo").renew(List.of())).isFalse();
    }

    @Test
    void aShortSecretIsRefusedAndNoneIsPrinted() {
        assertThatThrownBy(() -> new ClusterSecret("fifteen letters", "demo"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 16")
                .hasMessageNotContaining("fifteen");
        assertThat(new ClusterSecret(SECRET, "demo").toString()).doesNotContain("horse");
    }

    @Test
    void aMissingOpensslIsNamedWithItsRemedy() {
        NodeCertificates node =
                new NodeCertificates(
                        directory, new ClusterSecret(SECRET, "demo"), () -> now, "openssl-missing");
        assertThatThrownBy(() -> node.renew(List.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("openssl binary")
                .hasMessageContaining("install");
    }
}
