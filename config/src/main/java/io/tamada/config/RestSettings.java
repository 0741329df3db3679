package io.tamada.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.net.HostPort;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The section `restapi`, which configures the REST API.
///
/// @param listen the listen address; `*` and `0.0.0.0` mean all addresses.
/// @param connectAddress the address that is published in the member key; `listen` by default.
/// @param tls null if there is no certificate, in which case the API uses plain HTTP.
/// @param authentication the credentials for unsafe HTTP methods; null if none are required.
/// @param allowlist the hosts, addresses or networks that may use unsafe methods; empty for all.
/// @param httpExtraHeaders headers that are added to every response.
/// @param httpsExtraHeaders further headers that are added if TLS is enabled.
@RecordBuilder
public record RestSettings(
        HostPort listen,
        HostPort connectAddress,
        @Nullable RestTlsFiles tls,
        @Nullable RestCredentials authentication,
        VerifyClient verifyClient,
        List<String> allowlist,
        boolean allowlistIncludesMembers,
        Map<String, String> httpExtraHeaders,
        Map<String, String> httpsExtraHeaders)
        implements RestSettingsBuilder.With {

    /// Specifies which requests need a client certificate.
    public enum VerifyClient {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /// The TLS settings. The files are in PEM format.
    public record RestTlsFiles(
            String certfile,
            @Nullable String keyfile,
            @Nullable Secret keyfilePassword,
            @Nullable String cafile,
            @Nullable String ciphers) {}

    /// A user and a password for basic authentication.
    public record RestCredentials(String username, Secret password) {}

    RestSettings reloadedInto(RestSettings running) {
        return with().listen(running.listen)
                // The connect address may be derived from the listen address.
                .connectAddress(
                        listen.equals(running.listen) ? connectAddress : running.connectAddress)
                .tls(running.tls)
                .verifyClient(running.verifyClient)
                .build();
    }

    public RestSettings {
        allowlist = List.copyOf(allowlist);
        httpExtraHeaders = Collections.unmodifiableMap(new LinkedHashMap<>(httpExtraHeaders));
        httpsExtraHeaders = Collections.unmodifiableMap(new LinkedHashMap<>(httpsExtraHeaders));
    }
}
