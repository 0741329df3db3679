package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CertificateNameWatchTest {

    private static final String HOST = "10.0.0.1";

    @TempDir Path directory;

    private Instant now = Instant.now();
    private List<String> inDns = List.of("db1.example.com");

    private NodeCertificates certificates() {
        return new NodeCertificates(
                directory,
                new ClusterSecret("correct horse battery", "demo", ClusterSecret.Signatures.P256),
                () -> now);
    }

    private CertificateNameWatch startAgent() {
        HostNames names =
                new HostNames() {
                    @Override
                    public List<String> own() {
                        return List.of("DB1", "a member name that is no host name");
                    }

                    @Override
                    public List<String> resolved() {
                        return inDns;
                    }
                };
        return new CertificateNameWatch(certificates(), HOST, names, () -> List.of("first.test"));
    }

    private List<String> names() throws Exception {
        try (var in = Files.newInputStream(certificates().identity())) {
            var own =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(in);
            own.verify(
                    PemFiles.certificates(certificates().caCertificate())
                            .iterator()
                            .next()
                            .getPublicKey());
            return own.getSubjectAlternativeNames().stream()
                    .map(name -> String.valueOf(name.get(1)))
                    .distinct()
                    .toList();
        }
    }

    @Test
    void theNameOfAnotherNodesProxyStaysWhileThatNodeIsDown() throws Exception {
        CertificateNameWatch watch = startAgent();
        watch.proxyNamesAre(List.of("db2", "10.0.0.2"));
        watch.renew();

        startAgent().renew();

        assertThat(names()).contains("db2", "10.0.0.2", "db1.example.com");
    }

    @Test
    void aCertificateOfAnEarlierReleaseGetsTheHostNamesUnderTheSameCa() throws Exception {
        NodeCertificates earlier = certificates();
        assertThat(earlier.renewFor(HOST)).isTrue();
        Files.setPosixFilePermissions(
                earlier.caCertificate(), PosixFilePermissions.fromString("rw-------"));
        String ca = Files.readString(earlier.caCertificate());
        assertThat(names()).doesNotContain("db1");

        startAgent().renew();

        assertThat(names()).contains("db1", "db1.example.com", HOST, "localhost");
        assertThat(earlier.caCertificate()).hasContent(ca);
        assertThat(Files.getPosixFilePermissions(earlier.caCertificate()))
                .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Test
    void theCertificateFollowsTheClustersNames() throws Exception {
        CertificateNameWatch watch = startAgent();
        watch.issue();
        assertThat(names()).contains("db1", "first.test");

        watch.clusterNamesAre(List.of("first.test", "*.db.test", "fd00::9"));
        watch.renew();
        assertThat(names()).contains("first.test", "*.db.test", "fd00:0:0:0:0:0:0:9");

        String unchanged = Files.readString(certificates().identity());
        watch.renew();
        assertThat(certificates().identity()).hasContent(unchanged);

        watch.clusterNamesAre(List.of("*.db.test"));
        watch.renew();
        assertThat(names()).contains("*.db.test", "db1").doesNotContain("first.test");
    }

    @Test
    void aRenewalWithoutEtcdAndDnsKeepsAllNames() throws Exception {
        CertificateNameWatch watch = startAgent();
        watch.clusterNamesAre(List.of("proxy.test"));
        watch.renew();

        inDns = List.of();
        now = now.plus(Duration.ofDays(30));
        assertThat(certificates().renewFor(HOST)).as("renewed for the start of etcd").isTrue();
        assertThat(names()).contains("db1", "db1.example.com", "proxy.test");

        startAgent().renew();
        assertThat(names()).contains("db1.example.com", "proxy.test").doesNotContain("first.test");

        inDns = List.of("db1.example.org");
        startAgent().renew();
        assertThat(names()).contains("db1.example.org").doesNotContain("db1.example.com");
    }
}
