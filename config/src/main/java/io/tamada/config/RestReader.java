package io.tamada.config;

import io.tamada.core.net.HostPort;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.rest.tls.CipherList;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads `restapi`.
final class RestReader {

    private RestReader() {}

    static RestSettings read(Section section) {
        HostPort listen = Addresses.listener(section, RestSchema.LISTEN);
        HostPort connect = Addresses.optional(section, RestSchema.CONNECT_ADDRESS, listen.port());
        RestSettings settings =
                new RestSettings(
                        listen,
                        connect == null ? listen : connect,
                        tls(section),
                        credentials(section),
                        section.get(RestSchema.VERIFY_CLIENT),
                        section.texts(RestSchema.ALLOWLIST),
                        section.get(RestSchema.ALLOWLIST_INCLUDE_MEMBERS),
                        headers(section, RestSchema.HTTP_EXTRA_HEADERS),
                        headers(section, RestSchema.HTTPS_EXTRA_HEADERS));
        needsCaFile(section, settings);
        section.warnAboutTheRest();
        return settings;
    }

    private static RestSettings.@Nullable RestTlsFiles tls(Section section) {
        String certfile = section.find(RestSchema.CERTFILE);
        String keyfile = section.find(RestSchema.KEYFILE);
        Secret password = section.secret(RestSchema.KEYFILE_PASSWORD);
        String cafile = section.find(RestSchema.CAFILE);
        String ciphers = section.find(RestSchema.CIPHERS);
        checkCiphers(section, ciphers);
        if (certfile == null || certfile.isEmpty()) {
            section.warn(RestSchema.KEYFILE, "has no effect without restapi.certfile");
            return null;
        }
        return new RestSettings.RestTlsFiles(certfile, keyfile, password, cafile, ciphers);
    }

    private static void checkCiphers(Section section, @Nullable String ciphers) {
        if (ciphers == null) {
            return;
        }
        CipherList list = CipherList.of(ciphers);
        if (!list.unknown().isEmpty() || list.suites().isEmpty()) {
            section.warn(
                    RestSchema.CIPHERS,
                    (list.unknown().isEmpty()
                                    ? "found no cipher suite"
                                    : "unknown cipher suites: " + String.join(", ", list.unknown()))
                            + "; expected names of cipher suites, such as ECDHE-RSA-AES256-GCM-SHA384"
                            + (list.suites().isEmpty()
                                    ? "; the default cipher suites of the JVM are used"
                                    : ""));
        }
    }

    private static RestSettings.@Nullable RestCredentials credentials(Section section) {
        Secret together = section.secret(RestSchema.AUTH);
        if (!section.has("authentication")) {
            return together == null ? null : oldForm(section, together.reveal());
        }
        Section inner = section.section("authentication");
        String username = inner.required(RestSchema.USERNAME, "a user name");
        Secret password = inner.secret(RestSchema.PASSWORD);
        if (!inner.has(RestSchema.PASSWORD)) {
            inner.missing(RestSchema.PASSWORD, "a password");
        }
        inner.warnAboutTheRest();
        return new RestSettings.RestCredentials(
                username, password == null ? new Secret("") : password);
    }

    /// Parses the older form `user:password`.
    private static RestSettings.@Nullable RestCredentials oldForm(Section section, String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            section.missing(
                    "authentication",
                    "a section with username and password, because restapi.auth is not of the"
                            + " form user:password");
            return null;
        }
        return new RestSettings.RestCredentials(
                text.substring(0, colon), new Secret(text.substring(colon + 1)));
    }

    /// Without CA certificates, no client certificate could be verified and no client be accepted.
    private static void needsCaFile(Section section, RestSettings settings) {
        YamlValue verify = section.value(RestSchema.VERIFY_CLIENT);
        if (verify == null || settings.verifyClient() == RestSettings.VerifyClient.NONE) {
            return;
        }
        if (settings.tls() == null) {
            section.missing(
                    RestSchema.CERTFILE, "a certificate, because restapi.verify_client is set");
        } else if (settings.tls().cafile() == null) {
            section.missing(
                    RestSchema.CAFILE,
                    "a file with CA certificates, because restapi.verify_client is set");
        }
    }

    private static Map<String, String> headers(Section section, SettingDefinition<?> setting) {
        Map<String, String> headers = new LinkedHashMap<>();
        section.scalars(setting).forEach((key, value) -> headers.put(key, value.text()));
        return headers;
    }
}
