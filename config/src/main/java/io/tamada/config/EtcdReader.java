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

    /// To Patroni this section means etcd's API of version 2, which etcd has no longer. Its
    /// endpoints are good for version 3 as well.
    static final String OLDER_NAME = "etcd";

    /// Stores that Patroni can use and Tamada cannot.
    static final List<String> OTHER_STORES =
            List.of("consul", "zookeeper", "exhibitor", "kubernetes", "raft");

    private static final int CLIENT_PORT = 2379;

    private EtcdReader() {}

    static Etcd3Settings read(Section root) {
        boolean byOlderName = !root.has("etcd3") && root.has(OLDER_NAME);
        boolean given = byOlderName || root.has("etcd3");
        Section section = root.section(byOlderName ? OLDER_NAME : "etcd3");
        if (byOlderName) {
            root.warn(
                    OLDER_NAME,
                    "read as etcd3, because Tamada speaks etcd's v3 API; patronictl needs the name"
                            + " etcd3 to see this cluster");
            section.refuse("srv", "name the section etcd3");
        }
        root.ignore(OLDER_NAME);
        Url url = url(section);
        List<HostPort> hosts = url == null ? hosts(section) : List.of(url.address());
        Etcd3Settings.Search search = search(section);
        if (hosts.isEmpty() && search.domain() == null) {
            reportMissing(root, section, given);
        }
        Etcd3Settings settings =
                new Etcd3Settings(
                        hosts,
                        Etcd3Settings.Protocol.valueOf(
                                (url == null
                                                ? section.choice(
                                                        "protocol", "http", "http", "https")
                                                : url.scheme())
                                        .toUpperCase(Locale.ROOT)),
                        url == null || url.username() == null
                                ? section.word("username")
                                : url.username(),
                        url == null || url.password() == null
                                ? section.secret("password")
                                : url.password(),
                        section.word("cacert"),
                        section.word("cert"),
                        section.word("key"),
                        search,
                        byOlderName);
        if (settings.password() != null && settings.username() == null) {
            section.missing("username", "a user name, because the password is set");
        }
        if (settings.key() != null && settings.cert() == null) {
            section.missing("cert", "a client certificate, because the key is set");
        }
        section.ignore("host", "hosts", "port", "protocol", "username", "password");
        section.warnAboutTheRest();
        return settings;
    }

    /// Behind proxies nobody looks for etcd's members: they may be out of reach.
    private static Etcd3Settings.Search search(Section section) {
        boolean behindProxies = section.flag("use_proxies", false) || section.has("proxy");
        String domain = null;
        for (String name : List.of("srv", "srv_domain", "discovery_srv")) {
            String text = section.text(name);
            if (domain == null && text != null && !text.isBlank()) {
                domain = text.strip();
            }
        }
        String suffix = section.word("srv_suffix");
        return new Etcd3Settings.Search(
                domain, suffix == null || suffix.isBlank() ? null : suffix, !behindProxies);
    }

    private record Url(
            String scheme,
            HostPort address,
            @Nullable String username,
            @Nullable Secret password) {}

    /// `proxy`, or else `url`: one endpoint, which counts before `hosts` and `host`, with the
    /// protocol and the user that it names.
    private static @Nullable Url url(Section section) {
        String name = section.has("proxy") ? "proxy" : "url";
        String text = section.text(name);
        section.ignore("proxy", "url");
        YamlValue value = section.value(name);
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
            // Reported below, without the text: it may have a password in it.
        }
        section.problems()
                .error(
                        value.origin(),
                        section.key(name),
                        "another text",
                        "http://host:port or https://host:port");
        return new Url("http", new HostPort("localhost", CLIENT_PORT), null, null);
    }

    /// One report a mistake: where another store is named, that was the mistake.
    private static void reportMissing(Section root, Section section, boolean given) {
        boolean otherStore = !given && OTHER_STORES.stream().anyMatch(root::has);
        boolean badHosts = section.has("host") || section.has("hosts");
        if (!otherStore && !badHosts) {
            if (given) {
                section.missing("hosts", "the etcd endpoints: host1:2379,host2:2379");
            } else {
                root.missing("etcd3", "the etcd endpoints (etcd3: {hosts: host1:2379})");
            }
        }
    }

    /// `hosts` as a list or as one comma-separated text, whose entries may be in quotes of their
    /// own; or `host`. `port` is that of the hosts that name none, and before all others of `host`,
    /// as in Patroni.
    private static List<HostPort> hosts(Section section) {
        int port = section.integer("port", CLIENT_PORT, 1, 65_535);
        YamlValue several = section.value("hosts");
        String name = several == null ? "host" : "hosts";
        YamlValue value = several == null ? section.value("host") : several;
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
                        several == null && section.has("port")
                                ? new HostPort(host.host(), port)
                                : host);
            }
        }
        return hosts;
    }

    /// A comma too many separates nothing.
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
