package io.tamada.features.access;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Knows whether reads require a login. Until the HA loop has read the configuration, it asks etcd
/// itself, and relies on the marker of an earlier agent only while etcd does not respond.
final class ReadLogin {

    /// After a failure, reads do not wait for etcd again within this time.
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    interface ConfigSource {
        /// Returns null if the cluster has no configuration yet.
        @Nullable ClusterConfig read() throws IOException;
    }

    private final Path marker;
    private final ConfigSource source;
    private final TimeSource clock;
    private final AtomicReference<@Nullable Boolean> isRequired = new AtomicReference<>();
    private @Nullable Monotonic failedAt;

    ReadLogin(Path marker, ConfigSource source, TimeSource clock) {
        this.marker = marker;
        this.source = source;
        this.clock = clock;
    }

    boolean isRequired() {
        if (isRequired.get() == null) {
            ask(clock.now());
        }
        return Objects.requireNonNullElseGet(isRequired.get(), () -> Files.exists(marker));
    }

    private synchronized void ask(Monotonic arrival) {
        if (isRequired.get() != null
                || (failedAt != null && failedAt.until(arrival).compareTo(RETRY_INTERVAL) < 0)) {
            return;
        }
        try {
            ClusterConfig config = source.read();
            isRequired.compareAndSet(null, config != null && isSetIn(config));
        } catch (IOException _) {
            failedAt = clock.now();
        }
    }

    void observe(ClusterConfig config) throws IOException {
        boolean isSet = isSetIn(config);
        isRequired.set(isSet);
        var _ = isSet ? DurableFiles.replace(marker, "") : DurableFiles.remove(marker);
    }

    static boolean isSetIn(ClusterConfig config) {
        return ClusterConfigCodec.values(config).get(AccessProvider.LOGIN_FOR_READS);
    }
}
