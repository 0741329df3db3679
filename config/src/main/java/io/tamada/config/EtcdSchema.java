package io.tamada.config;

import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.ValueShape;
import java.util.List;

/// Declares the settings of the section `etcd3`.
final class EtcdSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final String SECTION = "etcd3";

    static final SettingDefinition<String> PROXY =
            CATALOG.declare("etcd3.proxy", SettingType.TEXT)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_PROXY")
                    .describedAs(
                            """
                            Specifies the URL of a proxy in front of etcd. It takes precedence over
                            `url`, `hosts` and `host`, and implies `use_proxies`.
                            """);

    static final SettingDefinition<String> URL =
            CATALOG.declare("etcd3.url", SettingType.TEXT)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_URL")
                    .describedAs(
                            """
                            Specifies one endpoint of etcd as a URL, which may contain a user name
                            and a password. It takes precedence over `hosts`, `host` and `protocol`.
                            """);

    static final SettingDefinition<Integer> PORT =
            CATALOG.declare("etcd3.port", SettingType.integer(1, 65_535))
                    .withDefault(2379)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_PORT")
                    .describedAs(
                            """
                            Specifies the port of the entries of `hosts` that have none. It also
                            replaces the port in `host`.
                            """);

    static final SettingDefinition<Void> HOSTS =
            CATALOG.declare("etcd3.hosts", SettingType.custom("list of host:port", ValueShape.LIST))
                    .needsRestart()
                    .variable("PATRONI_ETCD3_HOSTS")
                    .describedAs(
                            """
                            Specifies the endpoints of etcd, as a list or separated by commas. One
                            of `hosts`, `host`, `url`, `proxy` and `srv` is required unless the node
                            has a managed etcd.
                            """);

    static final SettingDefinition<Void> HOST =
            CATALOG.declare("etcd3.host", SettingType.ADDRESS)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_HOST")
                    .describedAs(
                            """
                            Specifies one endpoint of etcd. It is ignored if `hosts` is set.
                            """);

    static final SettingDefinition<Boolean> USE_PROXIES =
            CATALOG.declare("etcd3.use_proxies", SettingType.BOOLEAN)
                    .withDefault(false)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_USE_PROXIES")
                    .describedAs(
                            """
                            Restricts the agent to the configured endpoints. Otherwise, the agent
                            also uses the endpoints that the members of etcd advertise.
                            """);

    static final SettingDefinition<String> SRV =
            CATALOG.declare("etcd3.srv", SettingType.TEXT)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_SRV")
                    .describedAs(
                            """
                            Specifies a domain whose DNS SRV records list the client endpoints of
                            etcd.
                            """);

    static final SettingDefinition<String> SRV_DOMAIN =
            CATALOG.add(SRV.underOlderName("srv_domain"));

    static final SettingDefinition<String> DISCOVERY_SRV =
            CATALOG.add(SRV.underOlderName("discovery_srv"));

    static final SettingDefinition<String> SRV_SUFFIX =
            CATALOG.declare("etcd3.srv_suffix", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_SRV_SUFFIX")
                    .describedAs("Specifies a suffix of the service name in the SRV query.");

    static final SettingDefinition<Etcd3Settings.UrlScheme> PROTOCOL =
            CATALOG.declare("etcd3.protocol", SettingType.choice(Etcd3Settings.UrlScheme.class))
                    .withDefault(Etcd3Settings.UrlScheme.HTTP)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_PROTOCOL")
                    .describedAs("Specifies whether connections to etcd use TLS.");

    static final SettingDefinition<String> USERNAME =
            CATALOG.declare("etcd3.username", SettingType.NAME)
                    .variable("PATRONI_ETCD3_USERNAME")
                    .describedAs(
                            """
                            Specifies the user name with which the agent authenticates to etcd.
                            """);

    static final SettingDefinition<String> PASSWORD =
            CATALOG.declare("etcd3.password", SettingType.TEXT)
                    .secret()
                    .variable("PATRONI_ETCD3_PASSWORD")
                    .describedAs("Specifies the password of the etcd user.");

    static final SettingDefinition<String> CACERT =
            CATALOG.declare("etcd3.cacert", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_CACERT")
                    .describedAs(
                            """
                            Specifies the PEM file with the CA certificates against which the
                            certificate of etcd is verified.
                            """);

    static final SettingDefinition<String> CERT =
            CATALOG.declare("etcd3.cert", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_ETCD3_CERT")
                    .describedAs("Specifies the PEM file with the client certificate for etcd.");

    static final SettingDefinition<String> KEY =
            CATALOG.declare("etcd3.key", SettingType.NAME)
                    .withDerivedDefault("`etcd3.cert`")
                    .needsRestart()
                    .variable("PATRONI_ETCD3_KEY")
                    .describedAs(
                            """
                            Specifies the PEM file with the private key of the client certificate.
                            """);

    static final SettingDefinition<Void> OLDER_SECTION =
            CATALOG.declare("etcd", SettingType.MAPPING)
                    .needsRestart()
                    .describedAs(
                            """
                            This section is read in place of `etcd3` if that is absent, and the
                            variables `PATRONI_ETCD_*` set its keys. Tamada always uses version 3 of
                            etcd's API, and `patronictl` needs the name `etcd3`.
                            """);

    /// The other distributed configuration stores that Patroni supports.
    static final List<String> OTHER_STORES =
            List.of("consul", "zookeeper", "exhibitor", "kubernetes", "raft");

    static {
        for (String store : OTHER_STORES) {
            CATALOG.declare(store, SettingType.MAPPING)
                    .takesEffect(SettingEffect.NONE)
                    .describedAs(
                            "Tamada supports only etcd. This section is an error if etcd is not configured.");
        }
    }

    private EtcdSchema() {}
}
