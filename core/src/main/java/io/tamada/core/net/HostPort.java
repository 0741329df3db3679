package io.tamada.core.net;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A host name or address and a TCP port.
///
/// `java.net.URI` knows no host with an underscore in its name; container networks do.
///
/// @param host an IPv6 address without its brackets; `*` for every address of a machine.
/// @param port zero when none is named.
public record HostPort(String host, int port) {

    private static final int MAX_PORT = 65_535;

    private static final String NAME = "[0-9A-Za-z._-]{1,253}";

    /// With its zone, perhaps. `a:1` is none.
    private static final String IPV6 =
            "[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(?:%[0-9A-Za-z._-]+)?";

    private static final Pattern FORM =
            Pattern.compile(
                    "(?:\\[(%1$s|%2$s)]|(%1$s|\\*))(?::([0-9]{1,5}))?|(%2$s)"
                            .formatted(NAME, IPV6));

    private static final Pattern AUTHORITY =
            Pattern.compile("[^:/?#]+://(?:[^/?#]*@)?([^/?#@]*).*");

    /// Reads `host`, `host:port`, `[address]:port` or an IPv6 address alone; null for anything
    /// else.
    public static @Nullable HostPort parse(String text, int absentPort) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group(3) == null ? absentPort : Integer.parseInt(parts.group(3));
        if (port > MAX_PORT || (port == 0 && parts.group(3) != null)) {
            return null;
        }
        String host = parts.group(1) != null ? parts.group(1) : parts.group(2);
        return new HostPort(host != null ? host : parts.group(4), port);
    }

    /// The host and port of a URL such as `postgres://10.1.0.12:5432/postgres`; null when it has
    /// none.
    public static @Nullable HostPort ofUrl(String url, int absentPort) {
        Matcher authority = AUTHORITY.matcher(url);
        return authority.matches() ? parse(authority.group(1), absentPort) : null;
    }

    /// Whether nobody on another machine can mean this one by it.
    public boolean isLoopback() {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    /// The form that goes into URLs: an IPv6 address in brackets.
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
