package io.tamada.config;

import io.tamada.core.net.HostPort;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads `postgresql`. Settings that the dynamic configuration also has are read by their
/// definitions in [ClusterSettings].
final class PostgresqlReader {

    private static final int DEFAULT_PORT = 5432;

    /// Options of pg_basebackup that the agent sets itself, or that would give a backup that is
    /// not a data directory.
    private static final Set<String> RESERVED_FOR_BASE_BACKUP =
            Set.of(
                    "pgdata",
                    "format",
                    "wal-method",
                    "xlog-method",
                    "gzip",
                    "version",
                    "compress",
                    "dbname",
                    "host",
                    "port",
                    "username",
                    "password",
                    "write-recovery-conf",
                    "slot");

    /// With server-side compression, pg_basebackup still writes plain files.
    private static final String COMPRESSED_IN_TRANSIT = "compress=server-";

    private static final String POSTGRES = "postgres";

    private PostgresqlReader() {}

    static PostgresqlSettings read(Section section) {
        PostgresqlSettings.ListenAddresses listen =
                Addresses.listen(section, PostgresqlSchema.LISTEN, DEFAULT_PORT);
        HostPort connect =
                Addresses.optional(section, PostgresqlSchema.CONNECT_ADDRESS, listen.port());
        Path data =
                Path.of(
                        section.required(
                                PostgresqlSchema.DATA_DIR, "the path of the data directory"));
        Path config = path(section, PostgresqlSchema.CONFIG_DIR);
        Section authentication = section.section("authentication");
        section.warn(
                PostgresqlSchema.CONFIG_BASE_NAME,
                "ignored, because the files are always named postgresql.conf and postgresql.base.conf");
        SortedMap<String, String> recovery = texts(section.scalars(ClusterSettings.RECOVERY_CONF));
        PostgresqlSettings settings =
                new PostgresqlSettings(
                        listen,
                        connect == null ? local(listen) : connect,
                        Addresses.optional(section, PostgresqlSchema.PROXY_ADDRESS, listen.port()),
                        data,
                        binDirectory(section),
                        binaryNames(section.section("bin_name")),
                        config == null ? data : config,
                        section.get(PostgresqlSchema.DATABASE),
                        role(authentication, PostgresqlSchema.SUPERUSER),
                        replication(authentication),
                        authentication.has(PostgresqlSchema.REWIND.role())
                                ? role(authentication, PostgresqlSchema.REWIND)
                                : null,
                        parameters(section),
                        section.find(ClusterSettings.PG_HBA),
                        section.find(ClusterSettings.PG_IDENT),
                        RoleSettingsReader.read(section),
                        path(section, PostgresqlSchema.PGPASS),
                        section.get(PostgresqlSchema.USE_UNIX_SOCKET),
                        section.get(PostgresqlSchema.USE_UNIX_SOCKET_REPL),
                        baseBackup(section),
                        recovery,
                        path(section, ClusterSettings.CUSTOM_CONF),
                        (int) section.get(ClusterSettings.PG_CTL_TIMEOUT).toSeconds(),
                        overrides(section),
                        ScriptsReader.read(section));
        UnsupportedCheck.postgresql(section);
        authentication.warnAboutTheRest();
        section.warnAboutTheRest();
        return settings;
    }

    static List<String> baseBackup(Section section) {
        return ToolOptions.read(
                section,
                ClusterSettings.BASEBACKUP.name(),
                option ->
                        RESERVED_FOR_BASE_BACKUP.contains(ToolOptions.nameOf(option))
                                && !option.startsWith(COMPRESSED_IN_TRANSIT));
    }

    /// Returns the default for `connect_address`. As in Patroni, it is the first listen address.
    private static HostPort local(PostgresqlSettings.ListenAddresses listen) {
        String first = listen.hosts().isEmpty() ? "" : listen.hosts().getFirst();
        boolean everywhere = first.matches("\\*|0\\.0\\.0\\.0|::|");
        return new HostPort(everywhere ? "localhost" : first, listen.port());
    }

    /// A missing executable is only a warning, because the file may be validated on another
    /// machine. The agent refuses to start in that case.
    private static @Nullable Path binDirectory(Section section) {
        Path directory = path(section, PostgresqlSchema.BIN_DIR);
        if (directory != null && !Files.isExecutable(directory.resolve("postgres"))) {
            section.warn(
                    PostgresqlSchema.BIN_DIR,
                    "found no postgres executable in "
                            + directory
                            + " on this machine; expected the directory that contains postgres, initdb"
                            + " and pg_basebackup, which the agent needs to start");
        }
        return directory;
    }

    private static @Nullable Path path(Section section, SettingDefinition<String> setting) {
        String text = section.find(setting);
        return text == null || text.isBlank() ? null : Path.of(text);
    }

    private static Map<String, String> binaryNames(Section section) {
        Map<String, String> names = new TreeMap<>();
        for (SettingDefinition<String> setting : PostgresqlSchema.BIN_NAMES) {
            String program = setting.name();
            String name = section.find(setting);
            YamlValue value = section.value(setting);
            if (name == null || value == null) {
                continue;
            }
            if (name.indexOf('/') >= 0) {
                section.wrong(program, value, "a file name, without a directory");
            } else if (program.equals(POSTGRES) && !name.equals(POSTGRES)) {
                section.wrong(
                        program,
                        value,
                        "postgres, because fencing finds the server's processes by this name");
            } else {
                names.put(program, name);
            }
        }
        section.warnAboutTheRest();
        return names;
    }

    private static PostgresqlSettings.DatabaseLogin replication(Section authentication) {
        LoginSchema schema = PostgresqlSchema.REPLICATION;
        Section section = authentication.section(schema.role());
        section.required(schema.username(), "the name of the replication user");
        return login(section, schema);
    }

    private static PostgresqlSettings.DatabaseLogin role(
            Section authentication, LoginSchema schema) {
        return login(authentication.section(schema.role()), schema);
    }

    private static PostgresqlSettings.DatabaseLogin login(Section section, LoginSchema schema) {
        SortedMap<String, String> tls = new TreeMap<>();
        for (SettingDefinition<String> parameter : schema.connectionParameters()) {
            String text = section.label(parameter.name());
            if (text != null) {
                tls.put(parameter.name(), text);
            }
        }
        // The mode was taken as it is written. Reading it by its type validates it.
        var _ = section.find(schema.sslMode());
        PostgresqlSettings.DatabaseLogin login =
                new PostgresqlSettings.DatabaseLogin(
                        section.find(schema.username()),
                        section.secret(schema.password()),
                        tls,
                        section.secret(schema.sslPassword()));
        section.warnAboutTheRest();
        return login;
    }

    private static SortedMap<String, String> parameters(Section section) {
        Map<String, YamlValue.Scalar> written = section.scalars(PostgresqlSchema.PARAMETERS);
        for (Map.Entry<String, YamlValue.Scalar> entry : written.entrySet()) {
            ParameterCheck.check(section, entry.getKey(), entry.getValue());
            if (PostgresqlSettings.CLUSTER_WIDE.contains(entry.getKey())) {
                section.problems()
                        .warning(
                                entry.getValue().origin(),
                                section.key("parameters." + entry.getKey()),
                                "ignored here, because it must be the same on all members; set it in the"
                                        + " dynamic configuration (bootstrap.dcs for a new cluster)");
            }
        }
        return texts(written);
    }

    private static SortedMap<String, String> texts(Map<String, YamlValue.Scalar> written) {
        SortedMap<String, String> texts = new TreeMap<>();
        written.forEach((name, value) -> {
            if (value.value() != null) {
                texts.put(name, ParameterCheck.text(value));
            }
        });
        return texts;
    }

    private static PostgresqlSettings.Overrides overrides(Section section) {
        section.warn(
                PostgresqlSchema.USE_SLOTS,
                "ignored here, because it takes effect only in the dynamic configuration");
        return new PostgresqlSettings.Overrides(
                section.find(ClusterSettings.USE_PG_REWIND),
                section.find(ClusterSettings.REMOVE_ON_REWIND_FAILURE),
                section.find(ClusterSettings.REMOVE_ON_DIVERGED_TIMELINES));
    }
}
