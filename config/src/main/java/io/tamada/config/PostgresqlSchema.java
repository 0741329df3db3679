package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Declares the settings of the section `postgresql`.
final class PostgresqlSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<Void> LISTEN =
            CATALOG.declare("postgresql.listen", SettingType.ADDRESS)
                    .required()
                    .needsRestart()
                    .variable("PATRONI_POSTGRESQL_LISTEN")
                    .describedAs(
                            """
                            Specifies the addresses and the port on which PostgreSQL listens.
                            Several hosts are separated by commas and share one port, which is 5432
                            if omitted.
                            """);

    static final SettingDefinition<Void> CONNECT_ADDRESS =
            CATALOG.declare("postgresql.connect_address", SettingType.ADDRESS)
                    .withDerivedDefault("the first address of `postgresql.listen`")
                    .variable("PATRONI_POSTGRESQL_CONNECT_ADDRESS")
                    .describedAs(
                            """
                            Specifies the address at which other members and clients reach this
                            server.
                            """);

    static final SettingDefinition<String> DATA_DIR =
            CATALOG.declare("postgresql.data_dir", SettingType.NAME)
                    .required()
                    .needsRestart()
                    .variable("PATRONI_POSTGRESQL_DATA_DIR")
                    .describedAs(
                            """
                            Specifies the data directory. The agent keeps its own files next to it,
                            in `DATA_DIR.tamada`.
                            """);

    static final SettingDefinition<String> CONFIG_DIR =
            CATALOG.declare("postgresql.config_dir", SettingType.NAME)
                    .withDerivedDefault("`postgresql.data_dir`")
                    .needsRestart()
                    .variable("PATRONI_POSTGRESQL_CONFIG_DIR")
                    .describedAs("Specifies the directory that contains `postgresql.conf`.");

    static final SettingDefinition<Void> PROXY_ADDRESS =
            CATALOG.declare("postgresql.proxy_address", SettingType.ADDRESS)
                    .variable("PATRONI_POSTGRESQL_PROXY_ADDRESS")
                    .describedAs(
                            """
                            Specifies the address of an external connection pooler, which the member
                            publishes as `proxy_url`.
                            """);

    static final SettingDefinition<String> BIN_DIR =
            CATALOG.declare("postgresql.bin_dir", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_POSTGRESQL_BIN_DIR")
                    .describedAs(
                            """
                            Specifies the directory that contains the PostgreSQL executables. By
                            default, the agent prefers the installed version that the data needs.
                            Otherwise it searches `PATH`, and then uses the newest version that is
                            installed from a package.
                            """);

    static final List<SettingDefinition<String>> BIN_NAMES =
            Stream.of(
                            "pg_ctl",
                            "initdb",
                            "pg_controldata",
                            "pg_basebackup",
                            "postgres",
                            "pg_isready",
                            "pg_rewind")
                    .map(PostgresqlSchema::executable)
                    .toList();

    static final SettingDefinition<String> DATABASE =
            CATALOG.declare("postgresql.database", SettingType.NAME)
                    .withDefault("postgres")
                    .needsRestart()
                    .describedAs("Specifies the database to which the agent connects.");

    static final SettingDefinition<String> PGPASS =
            CATALOG.declare("postgresql.pgpass", SettingType.NAME)
                    .withDerivedDefault("`DATA_DIR.tamada/passfile`")
                    .needsRestart()
                    .variable("PATRONI_POSTGRESQL_PGPASS")
                    .describedAs(
                            """
                            Specifies the password file that the agent writes for replication
                            connections.
                            """);

    static final SettingDefinition<Boolean> USE_UNIX_SOCKET =
            CATALOG.declare("postgresql.use_unix_socket", SettingType.BOOLEAN)
                    .withDefault(false)
                    .needsRestart()
                    .describedAs(
                            """
                            Makes the agent connect to its server through a Unix-domain socket. This
                            includes replication connections.
                            """);

    static final SettingDefinition<Boolean> USE_UNIX_SOCKET_REPL =
            CATALOG.declare("postgresql.use_unix_socket_repl", SettingType.BOOLEAN)
                    .withDefault(false)
                    .needsRestart()
                    .describedAs(
                            """
                            Makes the agent use a Unix-domain socket for replication connections to
                            its own server.
                            """);

    static final LoginSchema SUPERUSER =
            LoginSchema.declare(
                    CATALOG,
                    "superuser",
                    """
                    Specifies the superuser as which the agent manages its server. The default is
                    the name of the operating system user.
                    """);

    static final LoginSchema REPLICATION =
            LoginSchema.declare(
                    CATALOG,
                    "replication",
                    "Specifies the role as which standbys replicate. This setting is required.");

    static final LoginSchema REWIND =
            LoginSchema.declare(
                    CATALOG,
                    "rewind",
                    """
                    Specifies the role as which `pg_rewind` connects. The default is
                    `rewind_user`. If the mapping `rewind` is absent, the superuser is used.
                    """);

    static final SettingDefinition<Void> PARAMETERS =
            CATALOG.declare("postgresql.parameters", SettingType.MAPPING)
                    .describedAs(
                            """
                            Sets parameters of PostgreSQL on this member, and overrides the dynamic
                            configuration. Parameters that must be equal on all members, such as
                            `max_connections` and `wal_level`, are ignored here with a warning.
                            """);

    static {
        // The file overrides these settings of the dynamic configuration for its own member.
        Stream.<SettingDefinition<?>>concat(
                        Stream.of(
                                ClusterSettings.USE_PG_REWIND,
                                ClusterSettings.REMOVE_ON_REWIND_FAILURE,
                                ClusterSettings.REMOVE_ON_DIVERGED_TIMELINES,
                                ClusterSettings.PG_HBA,
                                ClusterSettings.PG_IDENT,
                                ClusterSettings.RECOVERY_CONF,
                                ClusterSettings.CUSTOM_CONF,
                                ClusterSettings.PG_CTL_TIMEOUT,
                                ClusterSettings.BASEBACKUP,
                                ClusterSettings.BEFORE_STOP,
                                ClusterSettings.PRE_PROMOTE,
                                ClusterSettings.REPLICA_METHODS,
                                ClusterSettings.REPLICA_METHOD,
                                ClusterSettings.METHOD_COMMAND,
                                ClusterSettings.METHOD_KEEP_DATA,
                                ClusterSettings.METHOD_NO_PARAMS,
                                ClusterSettings.METHOD_NO_LEADER,
                                ClusterSettings.CALLBACKS),
                        ClusterSettings.CALLBACK_COMMANDS.stream())
                .forEach(shared -> CATALOG.add(shared.inNodeFile()));
        Stream.of(
                        ClusterSettings.PARAMETERS_BY_ROLE,
                        ClusterSettings.PG_HBA_BY_ROLE,
                        ClusterSettings.PG_IDENT_BY_ROLE)
                .<SettingDefinition<?>>flatMap(byRole -> byRole.values().stream())
                .forEach(shared -> CATALOG.add(shared.inNodeFile()));
    }

    static final SettingDefinition<Boolean> USE_SLOTS =
            CATALOG.declare("postgresql.use_slots", SettingType.BOOLEAN)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs("This setting takes effect only in the dynamic configuration.");

    static {
        CATALOG.declare("postgresql.replica_method", SettingType.TEXT_LIST)
                .takesEffect(SettingEffect.NONE)
                .describedAs("Tamada accepts and ignores this setting of Patroni.");
    }

    static final SettingDefinition<String> CONFIG_BASE_NAME =
            CATALOG.declare("postgresql.config_base_name", SettingType.TEXT)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs(
                            """
                            Tamada accepts and ignores this setting of Patroni. The files are always
                            named `postgresql.conf` and `postgresql.base.conf`.
                            """);

    private PostgresqlSchema() {}

    private static SettingDefinition<String> executable(String name) {
        return CATALOG.declare("postgresql.bin_name." + name, SettingType.NAME)
                .withDefault(name)
                .needsRestart()
                .variable("PATRONI_POSTGRESQL_BIN_" + name.toUpperCase(Locale.ROOT))
                .describedAs(
                        name.equals("postgres")
                                ? "Only `postgres` is accepted, because fencing finds the server by this name."
                                : "Specifies another file name for `" + name + "`.");
    }
}
