package io.tamada.rest.control;

import io.tamada.rest.RestServerSettings;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The headers by which a browser reports which page has sent a request. They protect against
/// cross-site request forgery: a browser sends a plain `POST` for any page, from an address that
/// the API may trust and with credentials that the browser has cached. Other clients send neither
/// `Origin` nor `Sec-Fetch-Site`, and are never refused here.
///
/// @param forwardedHost `X-Forwarded-Host`, in which a reverse proxy preserves the original `Host`.
public record RequestOrigin(
        @Nullable String origin,
        @Nullable String fetchSite,
        @Nullable String host,
        @Nullable String forwardedHost) {

    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

    /// Hosts that nobody can register in the public DNS: IP addresses, names without a domain, and
    /// the domains that are reserved for private use.
    private static final Pattern PRIVATE_HOST =
            Pattern.compile("\\[.*]|[0-9.]+|[^.]+|.*\\.(localhost|local|internal|home\\.arpa)");

    /// Why the request must be refused; null if it may proceed to authentication.
    ///
    /// @param memberUrls the API URLs of the members.
    @Nullable String refusal(RestServerSettings settings, Collection<String> memberUrls) {
        if (isAllowedBy(settings)) {
            return null;
        }
        if (!isSameOrigin()) {
            return "The request was sent by a web page of another origin, and such pages may not"
                    + " change the cluster. If this is the dashboard behind a reverse proxy, make the"
                    + " proxy pass on the Host header.";
        }
        if (settings.login() == null && isOpenToDnsRebinding(memberUrls)) {
            return "The request was sent by a web page under a host name that is not known to belong"
                    + " to this cluster. Open the dashboard by the node's address or host name, or"
                    + " configure restapi.authentication.";
        }
        return null;
    }

    /// The wildcard `*` does not count: it is commonly set to let any page read the status.
    private boolean isAllowedBy(RestServerSettings settings) {
        return origin != null
                && !origin.equals("null")
                && settings.extraHeaders().entrySet().stream()
                        .anyMatch(header ->
                                header.getKey().equalsIgnoreCase(ALLOW_ORIGIN)
                                        && header.getValue().equalsIgnoreCase(origin));
    }

    /// Browsers send `Sec-Fetch-Site` only over HTTPS and to the local machine.
    private boolean isSameOrigin() {
        if (fetchSite != null) {
            return fetchSite.equals("same-origin") || fetchSite.equals("none");
        }
        return origin == null || isOriginAt(origin, host) || isOriginAt(origin, forwardedHost);
    }

    private static boolean isOriginAt(String origin, @Nullable String host) {
        return host != null
                && (origin.equalsIgnoreCase("http://" + host.replaceFirst(":80$", ""))
                        || origin.equalsIgnoreCase("https://" + host.replaceFirst(":443$", "")));
    }

    /// The owner of a domain can point it to this node after the page has loaded. The browser then
    /// takes the API for the page's own origin. With HTTPS the certificate prevents this.
    private boolean isOpenToDnsRebinding(Collection<String> memberUrls) {
        if (origin == null || origin.startsWith("https://")) {
            return false;
        }
        String name = hostOf(origin);
        return name.isEmpty()
                || !(PRIVATE_HOST.matcher(name).matches()
                        || memberUrls.stream().anyMatch(url -> hostOf(url).equals(name))
                        || isNameOfThisMachine(name));
    }

    private static boolean isNameOfThisMachine(String name) {
        try {
            InetAddress local = InetAddress.getLocalHost();
            return name.equalsIgnoreCase(local.getHostName())
                    || name.equalsIgnoreCase(local.getCanonicalHostName());
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /// `URI.getHost()` is not used, because it rejects host names with an underscore.
    private static String hostOf(String url) {
        try {
            String authority = new URI(url).getRawAuthority();
            return authority == null
                    ? ""
                    : authority.replaceFirst(":[0-9]+$", "").toLowerCase(Locale.ROOT);
        } catch (URISyntaxException _) {
            return "";
        }
    }
}
