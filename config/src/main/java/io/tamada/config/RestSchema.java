package io.tamada.config;

import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import java.util.List;

/// Declares the settings of the section `restapi`.
final class RestSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<Void> LISTEN =
            CATALOG.declare("restapi.listen", SettingType.ADDRESS)
                    .required()
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_LISTEN")
                    .describedAs(
                            """
                            Specifies the address and the port on which the REST API listens. The
                            host `*` or `0.0.0.0` means all addresses.
                            """);

    static final SettingDefinition<Void> CONNECT_ADDRESS =
            CATALOG.declare("restapi.connect_address", SettingType.ADDRESS)
                    .withDerivedDefault("`restapi.listen`")
                    .variable("PATRONI_RESTAPI_CONNECT_ADDRESS")
                    .describedAs(
                            """
                            Specifies the address at which other members and commands reach the REST
                            API of this member.
                            """);

    static final SettingDefinition<String> CERTFILE =
            CATALOG.declare("restapi.certfile", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_CERTFILE")
                    .describedAs(
                            """
                            Specifies the PEM file with the certificate of the REST API, and enables
                            TLS. A renewed certificate in the same file is used without a restart.
                            """);

    static final SettingDefinition<String> KEYFILE =
            CATALOG.declare("restapi.keyfile", SettingType.NAME)
                    .withDerivedDefault("`restapi.certfile`")
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_KEYFILE")
                    .describedAs("Specifies the PEM file with the private key of the REST API.");

    static final SettingDefinition<String> KEYFILE_PASSWORD =
            CATALOG.declare("restapi.keyfile_password", SettingType.TEXT)
                    .secret()
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_KEYFILE_PASSWORD")
                    .describedAs("Specifies the password that decrypts the private key.");

    static final SettingDefinition<String> CAFILE =
            CATALOG.declare("restapi.cafile", SettingType.NAME)
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_CAFILE")
                    .describedAs(
                            """
                            Specifies the PEM file with the CA certificates against which client
                            certificates are verified.
                            """);

    static final SettingDefinition<String> CIPHERS =
            CATALOG.declare("restapi.ciphers", SettingType.TEXT)
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_CIPHERS")
                    .describedAs(
                            """
                            Lists the permitted cipher suites by their OpenSSL names, separated by
                            colons. Groups such as `HIGH` are not supported.
                            """);

    static final SettingDefinition<String> AUTH =
            CATALOG.declare("restapi.auth", SettingType.TEXT)
                    .secret()
                    .describedAs(
                            """
                            Specifies the credentials in the older form `user:password`. It is
                            ignored if `restapi.authentication` is set.
                            """);

    static final SettingDefinition<String> USERNAME =
            CATALOG.declare("restapi.authentication.username", SettingType.NAME)
                    .variable("PATRONI_RESTAPI_USERNAME")
                    .describedAs(
                            """
                            Specifies the user name for HTTP basic authentication of [requests that
                            change something](../how-to/passwords-and-certificates.md).
                            """);

    static final SettingDefinition<String> PASSWORD =
            CATALOG.declare("restapi.authentication.password", SettingType.TEXT)
                    .secret()
                    .variable("PATRONI_RESTAPI_PASSWORD")
                    .describedAs(
                            """
                            Specifies the password for HTTP basic authentication. With
                            `tamada.node`, an omitted password is derived from the cluster secret.
                            """);

    static final SettingDefinition<RestSettings.VerifyClient> VERIFY_CLIENT =
            CATALOG.declare(
                            "restapi.verify_client",
                            SettingType.choice(RestSettings.VerifyClient.class))
                    .withDefault(RestSettings.VerifyClient.NONE)
                    .needsRestart()
                    .variable("PATRONI_RESTAPI_VERIFY_CLIENT")
                    .describedAs(
                            """
                            Specifies which requests need a client certificate. With `optional`,
                            requests that change something need one. With `required`, all requests
                            do.
                            """);

    static final SettingDefinition<List<String>> ALLOWLIST =
            CATALOG.declare("restapi.allowlist", SettingType.TEXT_LIST)
                    .withDefault(List.of())
                    .variable("PATRONI_RESTAPI_ALLOWLIST")
                    .describedAs(
                            """
                            Lists the host names, addresses and networks from which requests that
                            change something are accepted.
                            """);

    static final SettingDefinition<Boolean> ALLOWLIST_INCLUDE_MEMBERS =
            CATALOG.declare("restapi.allowlist_include_members", SettingType.BOOLEAN)
                    .withDefault(false)
                    .variable("PATRONI_RESTAPI_ALLOWLIST_INCLUDE_MEMBERS")
                    .describedAs(
                            """
                            Adds the addresses of the cluster members to `restapi.allowlist`.
                            """);

    static final SettingDefinition<Void> HTTP_EXTRA_HEADERS =
            CATALOG.declare("restapi.http_extra_headers", SettingType.MAPPING)
                    .variable("PATRONI_RESTAPI_HTTP_EXTRA_HEADERS")
                    .describedAs("Specifies headers that are added to every response.");

    static final SettingDefinition<Void> HTTPS_EXTRA_HEADERS =
            CATALOG.declare("restapi.https_extra_headers", SettingType.MAPPING)
                    .variable("PATRONI_RESTAPI_HTTPS_EXTRA_HEADERS")
                    .describedAs(
                            """
                            Specifies further headers that are added to every response if TLS is
                            enabled.
                            """);

    static {
        CATALOG.declare("restapi.request_queue_size", SettingType.integerFrom(0))
                .takesEffect(SettingEffect.NONE)
                .variable("PATRONI_RESTAPI_REQUEST_QUEUE_SIZE")
                .describedAs("Tamada accepts and ignores this setting of Patroni.");
        CATALOG.declare("restapi.server_tokens", SettingType.TEXT)
                .takesEffect(SettingEffect.NONE)
                .variable("PATRONI_RESTAPI_SERVER_TOKENS")
                .describedAs(
                        """
                        Tamada accepts and ignores this setting of Patroni. Responses have no
                        `Server` header.
                        """);
        CATALOG.declare("restapi.thread_pool_size", SettingType.integerFrom(0))
                .takesEffect(SettingEffect.NONE)
                .describedAs("Tamada accepts and ignores this setting of Patroni.");
    }

    private RestSchema() {}
}
