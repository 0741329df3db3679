package io.tamada.node;

import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's certificate valid while the node runs. A node without an etcd member also
/// needs a certificate, because the etcd members of the other nodes require one from their clients.
final class CertificateWatch {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);

    /// The interval is short because the clock can be reset, and a machine can be suspended for
    /// weeks.
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private final NodeCertificates certificates;
    private final Runnable renewed;
    private @Nullable FileTime inUse;
    private Deadline nextCheck = Deadline.PASSED;
    private @Nullable String checkedHost;
    private @Nullable String lastError;

    /// @param renewed is called when the certificate has changed, regardless of who renewed it.
    ///     PostgreSQL reads a new certificate only on a reload.
    CertificateWatch(NodeCertificates certificates, Runnable renewed) {
        this.certificates = certificates;
        this.renewed = renewed;
        this.inUse = madeAt();
    }

    /// One attempt to bring the certificate up to date.
    interface Renewal {
        void run() throws IOException, InterruptedException;
    }

    /// Renews the certificate if necessary, at most once per [#INTERVAL] for the same host.
    ///
    /// @param host the address at which other nodes reach this node.
    void poll(String host) throws InterruptedException {
        if (!nextCheck.hasPassed() && host.equals(checkedHost)) {
            return;
        }
        checkedHost = host;
        nextCheck = Deadline.after(INTERVAL);
        check(() -> certificates.renewFor(host));
    }

    /// Runs the renewal, logs a new failure, and reports a certificate that has changed.
    void check(Renewal renewal) throws InterruptedException {
        String failure = null;
        try {
            renewal.run();
        } catch (IOException failed) {
            failure = failed.getMessage();
        }
        if (failure != null && !Objects.equals(failure, lastError)) {
            LOG.warn("this node's certificate cannot be renewed: {}", failure);
        }
        lastError = failure;
        FileTime now = madeAt();
        if (!Objects.equals(now, inUse)) {
            inUse = now;
            renewed.run();
        }
    }

    private @Nullable FileTime madeAt() {
        try {
            return Files.getLastModifiedTime(certificates.identity());
        } catch (IOException absent) {
            return null;
        }
    }
}
