package io.tamada.features.api;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Helpers for tests that run parts of the agent without a cluster.
public final class AgentFixtures {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    /// The settings of the member `b`. No test connects to these addresses.
    public static final String SETTINGS =
            """
            scope: shop
            name: b
            etcd3: {hosts: "127.0.0.1:1"}
            restapi: {listen: "127.0.0.1:1"}
            postgresql:
              listen: 127.0.0.1:2
              authentication:
                replication: {username: replicator, password: rep-secret}
            """;

    private AgentFixtures() {}

    /// @param directory the parent of the data directory.
    public static AgentSettings settings(String yaml, Path directory) {
        String complete =
                yaml.replace(
                        "postgresql:\n",
                        "postgresql:\n  data_dir: " + directory.resolve("data") + "\n");
        return switch (SettingsReader.read(Map.of("PATRONI_CONFIGURATION", complete))) {
            case SettingsResult.Loaded loaded -> loaded.settings();
            case SettingsResult.Refused(var errors, _) -> throw new AssertionError(errors);
        };
    }

    public static PooledServer pooledServer(Supplier<AgentSettings> settings) {
        InstanceSettings postgres = SettingsMapping.postgres(settings, Path.of("/nonexistent"));
        return new PooledServer(postgres, new Sessions(postgres));
    }

    public static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out waiting for " + what);
            }
            Thread.sleep(5);
        }
    }
}
