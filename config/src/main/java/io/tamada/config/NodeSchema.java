package io.tamada.config;

import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;

/// The schema of a node's configuration file. This class declares the settings at the top level and
/// those of the small sections `ctl` and `watchdog`. Every other section has a class of its own.
public final class NodeSchema {

    private static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<String> SCOPE =
            CATALOG.declare("scope", SettingType.NAME)
                    .required()
                    .needsRestart()
                    .variable("PATRONI_SCOPE")
                    .describedAs(
                            """
                            Specifies the name of the cluster. It must not contain a slash.
                            """);

    static final SettingDefinition<String> NAME =
            CATALOG.declare("name", SettingType.NAME)
                    .required()
                    .needsRestart()
                    .variable("PATRONI_NAME")
                    .describedAs(
                            """
                            Specifies the name of this member. It must be unique in the cluster and
                            must not contain a slash. A synchronous standby needs a name of at most
                            63 ASCII characters.
                            """);

    static final SettingDefinition<String> NAMESPACE =
            CATALOG.declare("namespace", SettingType.NAME)
                    .withDefault("/service")
                    .needsRestart()
                    .variable("PATRONI_NAMESPACE")
                    .describedAs("Specifies the prefix of the cluster's keys in etcd.");

    static final SettingDefinition<String> SITE =
            CATALOG.declare("site", SettingType.TEXT)
                    .needsRestart()
                    .variable("PATRONI_SITE")
                    .describedAs(
                            "Specifies the [site](../concepts/sites.md) of this node, such as its data center, availability zone or region.");

    static {
        CATALOG.declare("thread_pool_size", SettingType.integerFrom(0))
                .takesEffect(SettingEffect.NONE)
                .describedAs("Tamada accepts and ignores this setting of Patroni.");
        CATALOG.declare("thread_stack_size", SettingType.integerFrom(0))
                .takesEffect(SettingEffect.NONE)
                .describedAs("Tamada accepts and ignores this setting of Patroni.");
    }

    static final SettingDefinition<Void> CITUS =
            CATALOG.declare("citus", SettingType.MAPPING)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs("Tamada does not support Citus. This section is an error.");

    static final SettingDefinition<String> CTL_CACERT =
            CATALOG.declare("ctl.cacert", SettingType.NAME)
                    .withDerivedDefault("`restapi.cafile`")
                    .needsRestart()
                    .variable("PATRONI_CTL_CACERT")
                    .describedAs(
                            """
                            Specifies the PEM file with the CA certificates against which the agent
                            and the commands verify the REST API of a member.
                            """);

    static final SettingDefinition<String> CTL_CERTFILE =
            CATALOG.declare("ctl.certfile", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_CTL_CERTFILE")
                    .describedAs(
                            """
                            Specifies the PEM file with the client certificate for requests to the
                            REST API of a member. If it is not set and a client certificate is
                            needed, `restapi.certfile` is used.
                            """);

    static final SettingDefinition<String> CTL_KEYFILE =
            CATALOG.declare("ctl.keyfile", SettingType.NAME)
                    .withDerivedDefault("`ctl.certfile`")
                    .needsRestart()
                    .variable("PATRONI_CTL_KEYFILE")
                    .describedAs(
                            """
                            Specifies the PEM file with the private key of the client certificate.
                            """);

    static final SettingDefinition<String> CTL_KEYFILE_PASSWORD =
            CATALOG.declare("ctl.keyfile_password", SettingType.TEXT)
                    .secret()
                    .needsRestart()
                    .variable("PATRONI_CTL_KEYFILE_PASSWORD")
                    .describedAs("Specifies the password that decrypts the private key.");

    static final SettingDefinition<Boolean> CTL_INSECURE =
            CATALOG.declare("ctl.insecure", SettingType.BOOLEAN)
                    .withDefault(false)
                    .takesEffect(SettingEffect.COMMAND)
                    .variable("PATRONI_CTL_INSECURE")
                    .describedAs(
                            """
                            Disables the verification of the members' certificates in commands. The
                            agent ignores this setting.
                            """);

    static {
        CATALOG.declare("ctl.auth", SettingType.TEXT)
                .secret()
                .takesEffect(SettingEffect.NONE)
                .describedAs(
                        """
                        Tamada accepts and ignores this setting of Patroni. Use
                        `ctl.authentication`.
                        """);
        CATALOG.declare("ctl.authentication.username", SettingType.NAME)
                .withDerivedDefault("`restapi.authentication.username`")
                .takesEffect(SettingEffect.COMMAND)
                .variable("PATRONI_CTL_USERNAME")
                .describedAs("Specifies the user name that commands send to the REST API.");
        CATALOG.declare("ctl.authentication.password", SettingType.TEXT)
                .withDerivedDefault("`restapi.authentication.password`")
                .secret()
                .takesEffect(SettingEffect.COMMAND)
                .variable("PATRONI_CTL_PASSWORD")
                .describedAs("Specifies the password that commands send to the REST API.");
    }

    static final SettingDefinition<FencingMode> WATCHDOG_MODE =
            CATALOG.declare(
                            "watchdog.mode",
                            SettingType.choice(FencingMode.class)
                                    .or("auto", FencingMode.AUTOMATIC)
                                    .or("require", FencingMode.REQUIRED)
                                    .or("disable", FencingMode.OFF)
                                    .or("disabled", FencingMode.OFF))
                    .withDefault(FencingMode.AUTOMATIC)
                    .needsRestart()
                    .describedAs(
                            """
                            Controls the use of [the kernel watchdog](../concepts/fencing.md). With
                            `automatic`, it is used if it is available. With `required`, this member
                            cannot be the leader without it.
                            """);

    static final SettingDefinition<WatchdogSettings.Driver> WATCHDOG_DRIVER =
            CATALOG.declare("watchdog.driver", SettingType.choice(WatchdogSettings.Driver.class))
                    .withDefault(WatchdogSettings.Driver.DEFAULT)
                    .needsRestart()
                    .describedAs(
                            """
                            With `testing`, the device is a named pipe that receives the commands,
                            and the machine is never reset.
                            """);

    static final SettingDefinition<String> WATCHDOG_DEVICE =
            CATALOG.declare("watchdog.device", SettingType.NAME)
                    .withDefault("/dev/watchdog")
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies the watchdog device. The owner of the data directory must be
                            able to write to it.
                            """);

    static final SettingDefinition<Integer> WATCHDOG_SAFETY_MARGIN =
            CATALOG.declare("watchdog.safety_margin", SettingType.integerFrom(-1))
                    .withDefault(5)
                    .needsRestart()
                    .describedAs(
                            """
                            Sets how many seconds before the leader lock expires the watchdog resets
                            the machine. The value -1 means half of `ttl`.
                            """);

    private static final SettingsSchema SCHEMA =
            SettingsSchema.withFeatures(
                    SettingScope.NODE,
                    CATALOG,
                    RestSchema.CATALOG,
                    EtcdSchema.CATALOG,
                    BootstrapSchema.CATALOG,
                    PostgresqlSchema.CATALOG,
                    TagSchema.CATALOG,
                    LogSchema.CATALOG,
                    TamadaSchema.CATALOG);

    private NodeSchema() {}

    /// Returns all settings of the file, including those of the installed features.
    public static SettingsSchema schema() {
        return SCHEMA;
    }
}
