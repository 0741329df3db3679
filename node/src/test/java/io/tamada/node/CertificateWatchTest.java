package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateWatchTest {

    @TempDir Path directory;

    private Instant now = Instant.now();
    private int heard;

    /// As a node does that was away for weeks, and as one does that never had a member of etcd.
    @Test
    void aNodeThatStartsMakesItselfAnotherCertificateWhenItsOwnHasEnded()
            throws IOException, InterruptedException {
        NodeCertificates certificates =
                new NodeCertificates(
                        directory, new ClusterSecret("correct horse battery", "demo"), () -> now);
        new CertificateWatch(certificates, () -> heard++).poll("10.0.0.1");
        String first = Files.readString(certificates.identity());

        new CertificateWatch(certificates, () -> heard++).poll("10.0.0.1");
        assertThat(Files.readString(certificates.identity())).isEqualTo(first);

        now = now.plus(Duration.ofDays(30));
        new CertificateWatch(certificates, () -> heard++).poll("10.0.0.1");
        assertThat(Files.readString(certificates.identity())).isNotEqualTo(first);
        assertThat(heard).as("times that PostgreSQL was told").isEqualTo(2);
    }

    /// A container that joins a cluster finds its name only after its first certificate.
    @Test
    void aNewHostNameGetsIntoTheCertificateAtOnce() throws InterruptedException {
        var secret = new ClusterSecret("correct horse battery", "demo");
        var watch =
                new CertificateWatch(
                        new NodeCertificates(directory, secret, () -> now), () -> heard++);

        watch.poll("10.0.0.1");
        watch.poll("node-2");

        assertThat(heard).isEqualTo(2);
    }
}
