package io.tamada.rest;

import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The settings of the REST API server, from the section `restapi`.
///
/// @param hosts the addresses to listen on; an empty list means all.
/// @param port zero selects any free port (for tests).
/// @param tls null means plain HTTP.
/// @param extraHeaders the headers of every response: `http_extra_headers`, overridden by
///     `https_extra_headers` if TLS is enabled.
/// @param login the user and password for requests that change something; null if none is required.
/// @param allowlist the names, addresses and networks that may change something; if it is empty,
///     addresses are not checked.
/// @param allowlistIncludesMembers whether the members are added to the allowlist.
/// @param site the member's site; null if it has none.
/// @param productVersion the version of Tamada.
/// @param patroniVersion the Patroni version whose API and rules the agent implements.
public record RestServerSettings(
        List<String> hosts,
        int port,
        @Nullable RestTls tls,
        SequencedMap<String, String> extraHeaders,
        @Nullable BasicAuth login,
        List<String> allowlist,
        boolean allowlistIncludesMembers,
        String scope,
        MemberName member,
        @Nullable String site,
        MemberTags tags,
        String productVersion,
        String patroniVersion) {

    /// Credentials of basic authentication; never printed.
    ///
    /// @param alsoAccepted another password that is valid during a rotation.
    public record BasicAuth(String user, String password, @Nullable String alsoAccepted) {

        public BasicAuth(String user, String password) {
            this(user, password, null);
        }

        /// Returns the credentials as they appear after `Basic ` in a header (RFC 7617).
        public String encoded() {
            return Base64.getEncoder()
                    .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }

    public RestServerSettings {
        hosts = List.copyOf(hosts);
        allowlist = List.copyOf(allowlist);
        extraHeaders = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(extraHeaders));
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the port must be between 0 and 65535, not " + port);
        }
    }
}
