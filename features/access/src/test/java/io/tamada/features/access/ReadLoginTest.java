package io.tamada.features.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that has just started must not serve reads that need a login.
class ReadLoginTest {

    private static final ClusterConfig REQUIRED =
            Objects.requireNonNull(
                    ClusterConfigCodec.decode(
                            Bytes.utf8("{\"tamada\": {\"access\": {\"login_for_reads\": true}}}"),
                            _ -> {}));

    private static ReadLogin withoutEtcd(Path marker) {
        return new ReadLogin(
                marker,
                () -> {
                    throw new IOException("no endpoint answers");
                },
                () -> new Monotonic(0));
    }

    @Test
    void aNewNodeAsksEtcdBeforeItsFirstCycle(@TempDir Path directory) {
        assertThat(
                        new ReadLogin(
                                        directory.resolve("marker"),
                                        () -> REQUIRED,
                                        () -> new Monotonic(0))
                                .isRequired())
                .isTrue();
    }

    @Test
    void theLastKnownSettingAppliesWhileEtcdIsUnreachable(@TempDir Path directory)
            throws IOException {
        Path marker = directory.resolve("marker");
        withoutEtcd(marker).observe(REQUIRED);
        assertThat(withoutEtcd(marker).isRequired()).isTrue();
        withoutEtcd(marker).observe(ClusterConfig.DEFAULTS);
        assertThat(withoutEtcd(marker).isRequired()).isFalse();
    }
}
