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

/// The configuration files of a server that somebody else has made, as they were before the first
/// change. With them the way back is open. A server that Patroni has looked after needs none: its
/// layout is ours.
public final class OriginalConfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(OriginalConfiguration.class);

    static final String DIRECTORY = "before-tamada";

    private static final String ROLLBACK_INSTRUCTIONS = "way-back.txt";

    private static final List<String> FILES =
            List.of("postgresql.conf", "postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf");

    private OriginalConfiguration() {}

    /// Why a server that somebody else has made is not taken up; null when it may be. Without its
    /// files it would come up on the defaults, and let nobody in.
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
        return "found an instance in %s and no postgresql.conf in %s; expected its configuration: set postgresql.config_dir (Debian and Ubuntu have it in /etc/postgresql/VERSION/NAME), or put the file there"
                .formatted(data, configuration);
    }

    /// Copies them, once in the life of a data directory, and reads every copy back.
    ///
    /// @throws IOException when a copy cannot be made; nothing may be changed then.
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
                    throw new IOException(copy + " is not what was written");
                }
            }
        }
        DurableFiles.syncDirectory(kept);
        DurableFiles.replace(
                kept.resolve(ROLLBACK_INSTRUCTIONS),
                """
                These files are as they were before Tamada took this server up. To go back:

                1. Stop the agent; it stops PostgreSQL.
                2. Copy postgresql.conf, pg_hba.conf and pg_ident.conf from here to
                   %s
                   and remove %s there.
                3. Copy postgresql.auto.conf from here to
                   %s
                   and remove standby.signal there.
                4. Start PostgreSQL as before. What the cluster needed goes by
                   SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
                   WHERE slot_name IN (...); with the names of the other members, and by
                   DROP ROLE for the replication role and the rewind role, where nobody else uses them.
                """
                        .formatted(
                                configuration, ConfigurationFiles.BASE, settings.dataDirectory()));
        LOG.info("the server's own configuration files are kept in {}", kept);
    }
}
