package io.tamada.config;

import io.tamada.core.net.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads `etcd3`.
final class EtcdReader {

    private static final int CLIENT_PORT = EtcdSchema.PORT.requireDefault();

    private EtcdReader() {}

    static Etcd3Settings read(Section root) {
        boolean byOlderName = !root.has(EtcdSchema.SECTION) && root.has(EtcdSchema.OLDER_SECTION);
        boolean given = byOlderName || root.has(EtcdSchema.SECTION);
        Section section =
                root.section(byOlderName ? EtcdSchema.OLDER_SECTION.name() : EtcdSchema.SECTION)
                        .describedBy(NodeSchema.schema(), EtcdSchema.SECTION);
        if (byOlderName) {
            root.warn(
                    EtcdSchema.OLDER_SECTION,
                    "read as etcd3, because Tamada uses the v3 API of etcd; patronictl needs"
                            + " the name etcd3 to see this cluster");
            section.refuse(EtcdSchema.SRV.name(), "rename the section to etcd3");
        }
        Url url = url(section);
        List<HostPort> hosts = url == null ? hosts(section) : List.of(url.address());
        Etcd3Settings.SearchSettings search = search(section);
        if (hosts.isEmpty() && search.domain() == null) {
            reportMissing(root, section, given);
        }
        Etcd3Settings settings =
                new Etcd3Settings(
                        hosts,
                        url == null
                                ? section.get(EtcdSchema.PROTOCOL)
                                : Etcd3Settings.UrlScheme.valueOf(
                                        url.scheme().toUpperCase(Locale.ROOT)),
                        url == null || url.username() == null
                                ? section.find(EtcdSchema.USERNAME)
                                : url.username(),
                        url == null || url.password() == null
                                ? section.secret(EtcdSchema.PASSWORD)
                                : url.password(),
                        section.find(EtcdSchema.CACERT),
                        section.find(EtcdSchema.CERT),
                        section.find(EtcdSchema.KEY),
                        search,
                        byOlderName);
        if (settings.password() != null && settings.username() == null) {
            section.missing(EtcdSchema.USERNAME, "a user name, because the password is set");
        }
        if (settings.key() != null && settings.cert() == null) {
            section.missing(EtcdSchema.CERT, "a client certificate, because the key is set");
        }
        section.warnAboutTheRest();
        return settings;
    }

    /// Behind proxies, the members of etcd are not discovered, because they may be unreachable.
    private static Etcd3Settings.SearchSettings search(Section section) {
        boolean behindProxies =
                section.get(EtcdSchema.USE_PROXIES) || section.has(EtcdSchema.PROXY);
        String domain = null;
        for (var setting :
                List.of(EtcdSchema.SRV, EtcdSchema.SRV_DOMAIN, EtcdSchema.DISCOVERY_SRV)) {
            String text = section.find(setting);
            if (domain == null && text != null && !text.isBlank()) {
                domain = text.strip();
            }
        }
        String suffix = section.find(EtcdSchema.SRV_SUFFIX);
        return new Etcd3Settings.SearchSettings(
                domain, suffix == null || suffix.isBlank() ? null : suffix, !behindProxies);
    }

    private record Url(
            String scheme,
            HostPort address,
            @Nullable String username,
            @Nullable Secret password) {}

    /// Reads `proxy`, or else `url`. This one endpoint, with its protocol and user, takes
    /// precedence over `hosts` and `host`.
    private static @Nullable Url url(Section section) {
        var setting = section.has(EtcdSchema.PROXY) ? EtcdSchema.PROXY : EtcdSchema.URL;
        String text = section.find(setting);
        YamlValue value = section.value(setting);
        if (text == null || value == null) {
            return null;
        }
        try {
            URI uri = new URI(text.strip());
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            HostPort address =
                    uri.getHost() == null ? null : HostPort.ofUrl(text.strip(), CLIENT_PORT);
            if (address != null && (scheme.equals("http") || scheme.equals("https"))) {
                String[] user = String.valueOf(uri.getUserInfo()).split(":", 2);
                boolean named = uri.getUserInfo() != null;
                return new Url(
                        scheme,
                        address,
                        named ? user[0] : null,
                        named && user.length > 1 ? new Secret(user[1]) : null);
            }
        } catch (URISyntaxException notOne) {
            // The error below omits the text, which may contain a password.
        }
        section.problems()
                .error(
                        value.origin(),
                        section.key(setting.name()),
                        "an invalid URL",
                        "http://host:port or https://host:port");
        return new Url("http", new HostPort("localhost", CLIENT_PORT), null, null);
    }

    /// Reports missing endpoints, unless another DCS or an invalid host has been reported.
    private static void reportMissing(Section root, Section section, boolean given) {
        boolean otherStore = !given && EtcdSchema.OTHER_STORES.stream().anyMatch(root::has);
        boolean badHosts = section.has(EtcdSchema.HOST) || section.has(EtcdSchema.HOSTS);
        if (!otherStore && !badHosts) {
            if (given) {
                section.missing(EtcdSchema.HOSTS, "the etcd endpoints: host1:2379,host2:2379");
            } else {
                root.missing(EtcdSchema.SECTION, "the etcd endpoints (etcd3: {hosts: host1:2379})");
            }
        }
    }

    /// Reads `hosts`, or else `host`. `hosts` is a list, or one text with commas whose entries may
    /// be quoted. As in Patroni, `port` is the default port of `hosts`, and overrides the port in
    /// `host`.
    private static List<HostPort> hosts(Section section) {
        int port = section.get(EtcdSchema.PORT);
        YamlValue several = section.value(EtcdSchema.HOSTS);
        String name = (several == null ? EtcdSchema.HOST : EtcdSchema.HOSTS).name();
        YamlValue value = several == null ? section.value(EtcdSchema.HOST) : several;
        List<YamlValue> items =
                switch (value) {
                    case null -> List.of();
                    case YamlValue.Listing list -> list.items();
                    case YamlValue.Scalar scalar -> split(scalar);
                    case YamlValue.Mapping mapping -> List.of(mapping);
                };
        if (value != null && items.isEmpty()) {
            section.wrong(name, value, "host1:2379,host2:2379");
        }
        List<HostPort> hosts = new ArrayList<>();
        for (YamlValue item : items) {
            HostPort host = Addresses.of(item, port);
            if (host == null) {
                boolean url = item instanceof YamlValue.Scalar one && one.text().contains("://");
                section.problems()
                        .error(
                                item.origin(),
                                section.key(name),
                                item,
                                "host:port with a port from 1 to 65535"
                                        + (url ? ", without http:// (see protocol)" : ""));
            } else {
                hosts.add(
                        several == null && section.has(EtcdSchema.PORT)
                                ? new HostPort(host.host(), port)
                                : host);
            }
        }
        return hosts;
    }

    /// Splits a text at commas, and skips empty parts.
    private static List<YamlValue> split(YamlValue.Scalar scalar) {
        List<YamlValue> items = new ArrayList<>();
        for (String part : scalar.text().split(",", -1)) {
            String bare = part.strip().replaceAll("^['\"]|['\"]$", "");
            if (!bare.isBlank()) {
                items.add(new YamlValue.Scalar(scalar.origin(), bare, bare));
            }
        }
        return items;
    }
}
