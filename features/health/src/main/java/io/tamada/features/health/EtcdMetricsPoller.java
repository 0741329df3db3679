package io.tamada.features.health;

import io.tamada.config.Etcd3Settings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.health.HealthReport.HealthFinding;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebFailures;
import io.tamada.platform.http.WebRequest;
import io.tamada.platform.http.WebResponse;
import io.tamada.platform.tls.FileBackedValue;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Reads the metrics of this node's managed etcd member, which requires a client certificate.
final class EtcdMetricsPoller {

    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /// A problem is checked more often, so that its start and its end are reported soon.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration WINDOW = Duration.ofMinutes(15);
    private static final int MAX_RESPONSE_BYTES = 2 << 20;

    private record TimedSample(Monotonic at, EtcdSample sample) {}

    /// @param sample null if the metrics could not be read.
    record EtcdResults(@Nullable EtcdSample sample, HealthFinding finding) {}

    private final FeatureContext context;
    private final OnDemandWorker worker;
    private @Nullable Monotonic polledAt;
    private volatile @Nullable EtcdResults results;

    // Only the worker uses the following fields.
    private final ArrayDeque<TimedSample> samples = new ArrayDeque<>();
    private WebClient client = WebClient.DEFAULT.withBodyLimitBytes(MAX_RESPONSE_BYTES);
    private List<String> certificateStamps = List.of();

    EtcdMetricsPoller(FeatureContext context) {
        this.context = context;
        this.worker = new OnDemandWorker(context.threads(), "etcd", this::poll);
    }

    /// Returns null if the node runs no etcd member.
    @Nullable EtcdResults results() {
        return results;
    }

    void observe(Snapshot snapshot) {
        EtcdResults last = results;
        boolean isWell =
                snapshot.storeFailure() == null
                        && last != null
                        && last.sample() != null
                        && last.sample().hasLeader();
        if (polledAt == null) {
            polledAt = snapshot.at();
        } else if (context.node() != null
                && snapshot.at().isAtOrAfter(polledAt.plus(isWell ? INTERVAL : RETRY_INTERVAL))) {
            polledAt = snapshot.at();
            worker.wake();
        }
    }

    private @Nullable Duration poll() {
        NodeServices node = Objects.requireNonNull(context.node());
        String url =
                node.membership().members().stream()
                        .filter(member -> member.name().equals(node.id().value()))
                        .flatMap(member -> member.clientUrls().stream())
                        .findFirst()
                        .orElse(null);
        try {
            results = url == null ? null : judge(read(url));
        } catch (IOException failure) {
            results = unreadable(WebFailures.describe(failure));
        } catch (TlsFileException | GeneralSecurityException _) {
            results = unreadable("the node's certificate cannot be loaded");
        }
        return null;
    }

    private static EtcdResults unreadable(String reason) {
        return new EtcdResults(
                null,
                HealthFinding.problem(
                        "etcd",
                        Grade.WARN,
                        "the metrics of this node's etcd member cannot be read: " + reason,
                        "read the agent's log to see whether etcd is running"));
    }

    private EtcdResults judge(EtcdSample sample) {
        Monotonic now = context.clock().now();
        // The counters start again at zero when etcd is restarted.
        samples.removeIf(old ->
                old.at().plus(WINDOW).isBefore(now)
                        || old.sample().fsyncs() > sample.fsyncs()
                        || old.sample().leaderChanges() > sample.leaderChanges());
        samples.add(new TimedSample(now, sample));
        return new EtcdResults(sample, sample.finding(samples.getFirst().sample()));
    }

    private EtcdSample read(String url)
            throws IOException, TlsFileException, GeneralSecurityException {
        loadCertificates(context.settings().etcd3());
        WebResponse response = client.send(WebRequest.of("GET", url + "/metrics", null), TIMEOUT);
        EtcdSample sample = EtcdSample.parse(response.body());
        if (sample == null) {
            throw new IOException("the response (HTTP " + response.status() + ") lacks them");
        }
        return sample;
    }

    /// The TLS context is kept while the files are unchanged, because a resumed session is cheaper.
    private void loadCertificates(Etcd3Settings etcd)
            throws TlsFileException, GeneralSecurityException {
        if (etcd.cert() == null || etcd.cacert() == null) {
            return;
        }
        Path identity = Path.of(etcd.cert());
        Path authority = Path.of(etcd.cacert());
        List<String> stamps = FileBackedValue.stamps(Arrays.asList(identity, authority));
        if (!stamps.equals(certificateStamps)) {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(PemFiles.identity(identity, null, null), PemFiles.trust(authority), null);
            client = client.withTls(tls);
            certificateStamps = stamps;
        }
    }
}
