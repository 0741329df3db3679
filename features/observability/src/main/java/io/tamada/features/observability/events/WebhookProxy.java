package io.tamada.features.observability.events;

import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import io.tamada.platform.http.WebProxy;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HTTP proxy that `https_proxy`, `http_proxy` and `no_proxy` select for a webhook.
///
/// @param user empty if the proxy needs no login.
record WebhookProxy(String host, int port, String user, Secret password) {

    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?i)(?:http://)?(?:(?<user>[^:/]*)(?::(?!//)(?<password>.*))?@)?"
                            + "(?<host>\\[[0-9a-f:.]+]|[\\w.-]+)(?::(?<port>\\d{1,5}))?/?");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");
    private static final Pattern NETWORK = Pattern.compile("(.+)/(\\d{1,3})");
    private static final int MAX_PORT = 65_535;

    /// Returns null if the receiver is to be contacted directly.
    ///
    /// @throws IOException if the variable is malformed. The message does not contain its value,
    ///     which may include a password.
    static @Nullable WebhookProxy select(URL url, Map<String, String> environment)
            throws IOException {
        String name = url.getProtocol() + "_proxy";
        String value = variable(environment, name);
        String target = url.getHost().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        int targetPort = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        if (value.isEmpty()
                || Stream.of(variable(environment, "no_proxy").split("[,\\s]+"))
                        .anyMatch(entry -> excludes(entry, target, targetPort))) {
            return null;
        }
        WebhookProxy proxy = parse(value);
        // A proxy on another machine cannot reach a receiver on this machine's loopback interface.
        if (isLoopback(target) && (proxy == null || !isLoopback(proxy.host()))) {
            return null;
        }
        if (proxy == null) {
            throw new IOException(
                    "the environment variable %s is invalid; expected http://[USER:PASSWORD@]HOST:PORT"
                            .formatted(name));
        }
        return proxy;
    }

    WebProxy toWebProxy() {
        byte[] login = (user + ":" + password.reveal()).getBytes(StandardCharsets.UTF_8);
        return new WebProxy(
                new HostPort(host.replaceAll("[\\[\\]]", ""), port),
                user.isEmpty() ? null : "Basic " + Base64.getEncoder().encodeToString(login));
    }

    /// The lowercase name takes precedence, as it does in curl.
    private static String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty()
                ? environment.getOrDefault(name.toUpperCase(Locale.ROOT), "").strip()
                : value;
    }

    private static @Nullable WebhookProxy parse(String value) {
        Matcher parts = ADDRESS.matcher(value);
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group("port") == null ? 80 : Integer.parseInt(parts.group("port"));
        return port < 1 || port > MAX_PORT
                ? null
                : new WebhookProxy(
                        parts.group("host"),
                        port,
                        decoded(parts.group("user")),
                        new Secret(decoded(parts.group("password"))));
    }

    /// A percent sign that starts no escape sequence is taken literally.
    private static String decoded(@Nullable String text) {
        return text == null
                ? ""
                : URLDecoder.decode(
                        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"),
                        StandardCharsets.UTF_8);
    }

    /// Whether one entry of `no_proxy` matches the receiver.
    private static boolean excludes(String entry, String host, int port) {
        Matcher withPort = WITH_PORT.matcher(entry);
        if (withPort.matches()) {
            return Integer.parseInt(withPort.group(2)) == port
                    && excludes(withPort.group(1), host, port);
        }
        if (entry.equals("*")) {
            return true;
        }
        InetAddress address = literal(host);
        if (address != null) {
            Matcher network = NETWORK.matcher(entry);
            return network.matches()
                    ? contains(
                            literal(network.group(1)), Integer.parseInt(network.group(2)), address)
                    : address.equals(literal(entry));
        }
        String domain = entry.toLowerCase(Locale.ROOT).replaceAll("^\\*?\\.|\\.$", "");
        return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
    }

    private static boolean contains(
            @Nullable InetAddress network, int prefixBits, InetAddress address) {
        byte[] bytes = address.getAddress();
        int hostBits = bytes.length * Byte.SIZE - prefixBits;
        return network != null
                && network.getAddress().length == bytes.length
                && new BigInteger(1, bytes).xor(new BigInteger(1, network.getAddress())).bitLength()
                        <= hostBits;
    }

    private static boolean isLoopback(String host) {
        InetAddress address = literal(host);
        return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
    }

    /// Returns null if the text is not an IP address. No name is resolved.
    private static @Nullable InetAddress literal(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
