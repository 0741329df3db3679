package io.tamada.postgres.config;

import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the configuration files of an adopted server before the first change, so that a rollback
/// is possible. A server that Patroni has managed needs no copy, because its file layout is the
/// same as Tamada's.
public final class OriginalConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(OriginalConfiguration.class);

    static final String DIRECTORY = "before-tamada";

    private static final String ROLLBACK_INSTRUCTIONS = "way-back.txt";

    private static final List<String> FILES =
            List.of("postgresql.conf", "postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf");

    private OriginalConfiguration() {}

    /// Returns why an existing server cannot be adopted, or null if it can. Without its
    /// configuration files, it would start with the defaults and refuse all connections.
    public static @Nullable String whyIncomplete(InstanceSettings settings, StateDirectory state) {
        Path data = settings.dataDirectory();
        Path configuration = settings.configFiles();
        boolean isKnown =
                Files.notExists(data.resolve("global").resolve("pg_control"))
                        || Files.exists(configuration.resolve(ConfigurationFiles.BASE))
                        || state.isRestored()
                        || state.isFollower()
                        || state.marked() != null;
        if (isKnown
                || Files.exists(configuration.resolve("postgresql.conf"))
                || Files.exists(data.resolve("postgresql.conf"))) {
            return null;
        }
        return ("found a PostgreSQL data directory in %s, but no postgresql.conf in %s;"
                        + " expected the server's configuration files: set postgresql.config_dir (on"
                        + " Debian and Ubuntu, /etc/postgresql/VERSION/NAME), or put postgresql.conf"
                        + " there")
                .formatted(data, configuration);
    }

    /// Copies the files, once for each data directory, and verifies every copy.
    ///
    /// @throws IOException if a copy cannot be made; the caller must then change nothing.
    public static void keep(InstanceSettings settings) throws IOException {
        Path kept = InstanceSettings.stateDirectoryOf(settings.dataDirectory()).resolve(DIRECTORY);
        Path configuration = settings.configFiles();
        if (Files.exists(kept.resolve(ROLLBACK_INSTRUCTIONS))
                || Files.notExists(settings.dataDirectory().resolve("PG_VERSION"))
                || Files.exists(configuration.resolve(ConfigurationFiles.BASE))
                || BaseConfiguration.isGenerated(configuration.resolve("postgresql.conf"))) {
            return;
        }
        Files.createDirectories(kept);
        for (String name : FILES) {
            Path original = configuration.resolve(name);
            if (Files.notExists(original)) {
                original = settings.dataDirectory().resolve(name);
            }
            if (Files.exists(original)) {
                byte[] content = Files.readAllBytes(original);
                Path copy = kept.resolve(name);
                Files.write(copy, content);
                if (!Arrays.equals(Files.readAllBytes(copy), content)) {
                    throw new IOException(
                            copy + " differs from the original file after it was copied");
                }
            }
        }
        DurableFiles.syncDirectory(kept);
        DurableFiles.replace(
                kept.resolve(ROLLBACK_INSTRUCTIONS),
                """
                These are the configuration files from before Tamada adopted this server.
                To roll back:

                1. Stop the agent; it stops PostgreSQL.
                2. Copy postgresql.conf, pg_hba.conf and pg_ident.conf from here to
                   %s
                   and remove %s there.
                3. Copy postgresql.auto.conf from here to
                   %s
                   and remove standby.signal there.
                4. Start PostgreSQL as before.
                5. Drop the replication slots, which have the names of the other members:
                   SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
                   WHERE slot_name IN (...);
                6. Remove the replication role and the rewind role with DROP ROLE, unless
                   something else uses them.
                """
                        .formatted(
                                configuration, ConfigurationFiles.BASE, settings.dataDirectory()));
        LOG.info("Saved the original PostgreSQL configuration files in {}", kept);
    }
}
