package io.tamada.cli.setup;

import io.tamada.config.SettingTrees;
import io.tamada.platform.os.UnixUser;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Protects the shared memory of a server that runs as an ordinary user. When such a user logs out,
/// systemd-logind deletes the user's files in /dev/shm (`RemoveIPC=yes`), and every new login to
/// PostgreSQL then fails.
final class SharedMemorySetting {

    /// systemd-logind exempts the system users below this ID, such as `postgres`.
    private static final int FIRST_ORDINARY_UID = 1000;

    private SharedMemorySetting() {}

    /// @param owner the user that the server will run as; null for the current user.
    static Map<String, Object> addedTo(Map<String, Object> config, @Nullable UnixUser owner) {
        UnixUser user = owner == null ? UnixUser.byName(System.getProperty("user.name")) : owner;
        return user != null && user.uid() < FIRST_ORDINARY_UID
                ? config
                : SettingTrees.overlaid(
                        config,
                        Map.of(
                                "postgresql",
                                Map.of(
                                        "parameters",
                                        Map.of("dynamic_shared_memory_type", "mmap"))));
    }
}
