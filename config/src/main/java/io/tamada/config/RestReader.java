package io.tamada.config;

import io.tamada.core.net.HostPort;
import io.tamada.rest.tls.CipherList;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads `restapi`.
final class RestReader {

    private RestReader() {}

    static RestSettings read(Section section) {
        HostPort listen = Addresses.listener(section, "listen");
        HostPort connect = Addresses.optional(section, "connect_address", listen.port());
        RestSettings settings =
                new RestSettings(
                        listen,
                        connect == null ? listen : connect,
                        tls(section),
                        credentials(section),
                        RestSettings.VerifyClient.valueOf(
                                section.choice(
                                                "verify_client",
                                                "none",
                                                "none",
                                                "optional",
                                                "required")
                                        .toUpperCase(Locale.ROOT)),
                        section.texts("allowlist"),
                        section.flag("allowlist_include_members", false),
                        headers(section, "http_extra_headers"),
                        headers(section, "https_extra_headers"));
        needsAuthorities(section, settings);
        section.ignore("request_queue_size", "server_tokens", "thread_pool_size");
        section.warnAboutTheRest();
        return settings;
    }

    private static RestSettings.@Nullable Tls tls(Section section) {
        String certfile = section.word("certfile");
        String keyfile = section.word("keyfile");
        Secret password = section.secret("keyfile_password");
        String cafile = section.word("cafile");
        String ciphers = section.text("ciphers");
        checkCiphers(section, ciphers);
        if (certfile == null || certfile.isEmpty()) {
            section.warn("keyfile", "has no effect without restapi.certfile");
            return null;
        }
        return new RestSettings.Tls(certfile, keyfile, password, cafile, ciphers);
    }

    private static void checkCiphers(Section section, @Nullable String ciphers) {
        if (ciphers == null) {
            return;
        }
        CipherList list = CipherList.of(ciphers);
        if (!list.unknown().isEmpty() || list.suites().isEmpty()) {
            section.warn(
                    "ciphers",
                    (list.unknown().isEmpty()
                                    ? "it names no suite"
                                    : "not understood: " + String.join(", ", list.unknown()))
                            + "; expected suites by their names, such as"
                            + " ECDHE-RSA-AES256-GCM-SHA384"
                            + (list.suites().isEmpty() ? "; the JVM's own choice is used" : ""));
        }
    }

    private static RestSettings.@Nullable Credentials credentials(Section section) {
        Secret together = section.secret("auth");
        if (!section.has("authentication")) {
            return together == null ? null : oldForm(section, together.reveal());
        }
        Section inner = section.section("authentication");
        String username = inner.requiredText("username", "a user name");
        Secret password = inner.secret("password");
        if (!inner.has("password")) {
            inner.missing("password", "a password");
        }
        inner.warnAboutTheRest();
        return new RestSettings.Credentials(username, password == null ? new Secret("") : password);
    }

    /// `user:password` in one, as older files have it.
    private static RestSettings.@Nullable Credentials oldForm(Section section, String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            section.missing(
                    "authentication", "a section with username and password; auth has none");
            return null;
        }
        return new RestSettings.Credentials(
                text.substring(0, colon), new Secret(text.substring(colon + 1)));
    }

    /// A client certificate cannot be verified without authorities, so nobody could be let in.
    private static void needsAuthorities(Section section, RestSettings settings) {
        YamlValue verify = section.value("verify_client");
        if (verify == null || settings.verifyClient() == RestSettings.VerifyClient.NONE) {
            return;
        }
        if (settings.tls() == null) {
            section.missing("certfile", "a certificate, because restapi.verify_client is set");
        } else if (settings.tls().cafile() == null) {
            section.missing("cafile", "a file of authorities, because verify_client is set");
        }
    }

    private static Map<String, String> headers(Section section, String name) {
        Map<String, String> headers = new LinkedHashMap<>();
        section.scalars(name).forEach((key, value) -> headers.put(key, value.text()));
        return headers;
    }
}
