package io.tamada.config;

import io.tamada.core.net.HostPort;
import io.tamada.platform.settings.SettingDefinition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads `host:port` in the forms Patroni accepts: IPv6 in brackets, and for PostgreSQL several
/// comma-separated hosts before one port.
final class Addresses {

    private static final String EVERYWHERE = "\\*|0\\.0\\.0\\.0|::|";

    /// This placeholder is returned after an error, so no agent starts with it.
    private static final HostPort UNUSABLE = new HostPort("", 0);

    private Addresses() {}

    static HostPort required(Section section, SettingDefinition<?> setting, int defaultPort) {
        HostPort address = optional(section, setting, defaultPort);
        if (address == null) {
            section.missing(setting, form(defaultPort));
            return UNUSABLE;
        }
        return address;
    }

    static @Nullable HostPort optional(
            Section section, SettingDefinition<?> setting, int defaultPort) {
        YamlValue value = section.value(setting);
        if (value == null) {
            return null;
        }
        HostPort address = of(value, defaultPort);
        if (address == null) {
            section.wrong(setting.name(), value, form(defaultPort));
            return UNUSABLE;
        }
        return address;
    }

    /// Whether the host is a wildcard, to which no other machine can connect.
    static boolean isEverywhere(HostPort address) {
        return !address.host().isEmpty() && address.host().matches(EVERYWHERE);
    }

    /// Reads `restapi.listen`, in which a port without a host means all addresses.
    static HostPort listener(Section section, SettingDefinition<?> setting) {
        if (section.value(setting) instanceof YamlValue.Scalar(var origin, var value, String text)
                && text.strip().matches(":\\d+")) {
            HostPort every = of(new YamlValue.Scalar(origin, value, "*" + text.strip()), 0);
            if (every != null) {
                return every;
            }
        }
        return required(section, setting, 0);
    }

    static @Nullable HostPort of(YamlValue value, int defaultPort) {
        HostPort address =
                value instanceof YamlValue.Scalar s ? HostPort.parse(s.text(), defaultPort) : null;
        return address == null || address.port() == 0 ? null : address;
    }

    /// Reads `postgresql.listen`, which consists of one or more hosts and an optional port.
    static PostgresqlSettings.ListenAddresses listen(
            Section section, SettingDefinition<?> setting, int defaultPort) {
        String expected =
                "host:port, or host1,host2:port with one port, at the end (127.0.0.1,10.0.0.5:5432)";
        YamlValue value = section.value(setting);
        if (value == null) {
            section.missing(setting, expected);
            return new PostgresqlSettings.ListenAddresses(List.of(), 0);
        }
        PostgresqlSettings.ListenAddresses listen =
                value instanceof YamlValue.Scalar s ? listen(s.text(), defaultPort) : null;
        if (listen == null) {
            section.wrong(setting.name(), value, expected);
            return new PostgresqlSettings.ListenAddresses(List.of(), 0);
        }
        return listen;
    }

    /// Warns if other machines cannot connect to the published address. A wildcard or a loopback
    /// address works only on this machine. A loopback address is accepted if etcd is on this
    /// machine too.
    ///
    /// @param listensOn the first address on which the server listens.
    static void warnAboutUnreachable(
            Section section, String listensOn, HostPort published, List<HostPort> etcd) {
        boolean given = section.has("connect_address");
        YamlValue value = section.value(given ? "connect_address" : "listen");
        boolean everywhere = (given ? published.host() : listensOn).matches(EVERYWHERE);
        boolean elsewhere = etcd.stream().anyMatch(host -> !host.isLoopback());
        if (value != null && (everywhere || (elsewhere && published.isLoopback()))) {
            section.problems()
                    .warning(
                            value.origin(),
                            section.key("connect_address"),
                            (given ? "" : "found nothing, so ")
                                    + published
                                    + " is published, which other machines cannot connect to; expected the"
                                    + " address of this machine");
        }
    }

    private static PostgresqlSettings.@Nullable ListenAddresses listen(
            String text, int defaultPort) {
        String[] parts = text.strip().split(",", -1);
        int last = parts.length - 1;
        if (last > 0) {
            // If there are several hosts, the last colon always separates the port, even after an
            // IPv6 address.
            parts[last] = parts[last].replaceFirst("^([^\\[]*:.*):(\\d+)$", "[$1]:$2");
        }
        List<String> hosts = new ArrayList<>();
        int port = 0;
        for (int i = 0; i <= last; i++) {
            HostPort host = HostPort.parse(parts[i], i == last ? defaultPort : 0);
            if (host == null || (host.port() == 0) == (i == last)) {
                return null;
            }
            hosts.add(host.host());
            port = host.port();
        }
        return new PostgresqlSettings.ListenAddresses(hosts, port);
    }

    private static String form(int defaultPort) {
        return defaultPort > 0
                ? "host or host:port with a port from 1 to 65535"
                : "host:port with a port from 1 to 65535";
    }
}
