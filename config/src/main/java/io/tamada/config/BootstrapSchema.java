package io.tamada.config;

import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.ValueShape;
import java.util.List;

/// Declares the settings of the section `bootstrap`.
final class BootstrapSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<String> METHOD =
            CATALOG.declare("bootstrap.method", SettingType.TEXT)
                    .withDefault("initdb")
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies how the data directory of a new cluster is created. A value
                            other than `initdb` names a mapping under `bootstrap` that defines [a
                            custom method](../how-to/hooks.md).
                            """);

    static final SettingDefinition<Void> DCS =
            CATALOG.declare("bootstrap.dcs", SettingType.MAPPING)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies the initial [dynamic
                            configuration](#the-dynamic-configuration) of a new cluster. To change
                            the configuration later, use `tamada config edit`.
                            """);

    static final SettingDefinition<String> POST_BOOTSTRAP =
            CATALOG.declare("bootstrap.post_bootstrap", SettingType.TEXT)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies a command that runs once on the primary of a new cluster. It
                            receives a connection string as its argument.
                            """);

    static final SettingDefinition<String> POST_INIT =
            CATALOG.add(POST_BOOTSTRAP.underOlderName("post_init"));

    static final SettingDefinition<Void> INITDB =
            CATALOG.declare(
                            "bootstrap.initdb",
                            SettingType.custom("list of options", ValueShape.LIST))
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies options of `initdb`, such as `data-checksums` or `encoding:
                            UTF8`.
                            """);

    static final SettingDefinition<List<String>> PG_HBA =
            CATALOG.declare("bootstrap.pg_hba", SettingType.TEXT_LIST)
                    .withDefault(List.of())
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies lines that are added to `pg_hba.conf` of a new cluster if
                            `postgresql.pg_hba` is not set.
                            """);

    static final SettingDefinition<Void> USERS =
            CATALOG.declare("bootstrap.users", SettingType.MAPPING)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies roles that are created in a new cluster. Each key is the name
                            of a role. The variables `PATRONI_<name>_PASSWORD` and
                            `PATRONI_<name>_OPTIONS` also define a role.
                            """);

    static final SettingDefinition<String> USER_PASSWORD =
            CATALOG.declare("bootstrap.users.*.password", SettingType.TEXT)
                    .secret()
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs("Specifies the password of the role.");

    static final SettingDefinition<List<String>> USER_OPTIONS =
            CATALOG.declare("bootstrap.users.*.options", SettingType.TEXT_LIST)
                    .withDefault(List.of())
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs("Lists options of `CREATE ROLE`, such as `createdb`.");

    static final SettingDefinition<String> METHOD_COMMAND =
            CATALOG.declare("bootstrap.*.command", SettingType.TEXT)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Specifies the command of a custom bootstrap method. The keys of the
                            mapping that are not listed here are passed to the command as options.
                            """);

    static final SettingDefinition<Void> METHOD_RECOVERY_CONF =
            CATALOG.declare("bootstrap.*.recovery_conf", SettingType.MAPPING)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Sets the recovery parameters for the first start after a custom
                            bootstrap method.
                            """);

    static final SettingDefinition<Boolean> METHOD_NO_PARAMS =
            CATALOG.declare("bootstrap.*.no_params", SettingType.BOOLEAN)
                    .withDefault(false)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Omits the arguments `--scope` and `--datadir` when the command of this
                            method runs.
                            """);

    static final SettingDefinition<Boolean> METHOD_KEEP_RECOVERY_CONF =
            CATALOG.declare("bootstrap.*.keep_existing_recovery_conf", SettingType.BOOLEAN)
                    .withDefault(false)
                    .takesEffect(SettingEffect.BOOTSTRAP)
                    .describedAs(
                            """
                            Keeps the recovery configuration that the command has left in the data
                            directory, if `recovery_conf` is not set.
                            """);

    private BootstrapSchema() {}
}
