package io.tamada.postgres.server;

import io.tamada.postgres.files.ConfiguredSettings;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last known value of `recovery_min_apply_delay`. It is taken from the server, not from the
/// agent's settings, because it may also be set by ALTER SYSTEM or in an included file.
public final class ApplyDelay {

    private static final Logger LOG = LoggerFactory.getLogger(ApplyDelay.class);

    private volatile Duration value = Duration.ZERO;

    public Duration value() {
        return value;
    }

    void reported(Duration delay) {
        value = delay;
    }

    /// Reads the value from the configuration files, for a standby that the agent cannot query.
    void readFrom(ConfiguredSettings files) throws InterruptedException {
        try {
            value = of(files);
        } catch (IOException unreadable) {
            LOG.debug("recovery_min_apply_delay could not be read: {}", unreadable.getMessage());
        }
    }

    /// The value that the configuration files set.
    public static Duration of(ConfiguredSettings files) throws IOException, InterruptedException {
        // Warnings about the files may precede the value.
        String millis = files.of("recovery_min_apply_delay").lines().reduce("", (_, last) -> last);
        if (!millis.matches("[0-9]{1,10}")) {
            throw new IOException("postgres -C printed no number");
        }
        return Duration.ofMillis(Long.parseLong(millis));
    }
}
