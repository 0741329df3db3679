package io.tamada.node.discovery;

import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.DiscoveryResult.Listed;
import io.tamada.core.membership.DiscoveryResult.Location;
import io.tamada.core.membership.DiscoveryResult.Unusable;
import io.tamada.core.port.NodeDiscovery;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.runtime.Deadline;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/// Queries all configured sources of node discovery. The results are ordered: location APIs, then
/// DNS names, then the seed list.
public final class DiscoverySources implements NodeDiscovery {

    private static final int OK = 200;

    private final String application;
    private final List<URI> apis;
    private final List<AddressLookup> names;
    private final List<String> hosts;
    private final WebRequests web = new WebRequests();
    private final RandomGenerator random = new SecureRandom();

    /// @param apis the base URLs of the location APIs. Credentials in a URL are sent but never
    ///     shown.
    /// @param names DNS names, each of which resolves to addresses of nodes.
    /// @param hosts a fixed list of hosts, which counts as one source.
    public DiscoverySources(
            String application, List<URI> apis, List<String> names, List<String> hosts) {
        this.application = application;
        this.apis = List.copyOf(apis);
        this.names = names.stream().map(AddressLookup::new).toList();
        this.hosts = List.copyOf(hosts);
    }

    @Override
    public List<DiscoveryResult> discover(Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        names.forEach(AddressLookup::begin);
        List<DiscoveryResult> answers = new ArrayList<>();
        if (!apis.isEmpty()) {
            List<WebRequests.WebResult> results =
                    web.get(apis.stream().map(this::request).toList(), timeout);
            for (int i = 0; i < apis.size(); i++) {
                answers.add(answer(shown(apis.get(i)), results.get(i)));
            }
        }
        for (AddressLookup name : names) {
            answers.add(name.answerBy(deadline));
        }
        if (!hosts.isEmpty()) {
            answers.add(
                    new Listed(
                            "the seed list",
                            hosts.stream().map(host -> new Location(host, 0)).toList()));
        }
        return answers;
    }

    /// Builds the request URL. The API treats the name as a regular expression, so the name is
    /// escaped. The API also caches each URL for 30 seconds, which a random query parameter avoids.
    private String request(URI base) {
        String pattern = application.replaceAll("[.+*?^$(){}|\\[\\]\\\\]", "\\\\$0");
        byte[] fresh = new byte[8];
        random.nextBytes(fresh);
        return base.toString().replaceAll("/+$", "")
                + "/apps/location/"
                + URLEncoder.encode(pattern, StandardCharsets.UTF_8)
                + "?fresh="
                + HexFormat.of().formatHex(fresh);
    }

    private DiscoveryResult answer(String source, WebRequests.WebResult result) {
        return switch (result) {
            case WebRequests.WebResult.NoResponse(String reason) -> new Unusable(source, reason);
            case WebRequests.WebResult.Responded(int status, _) when status != OK ->
                    new Unusable(source, "HTTP status " + status);
            case WebRequests.WebResult.Responded(_, String body) -> {
                try {
                    yield new Listed(source, LocationDocument.parse(body, application));
                } catch (LocationDocument.UnusableResponseException why) {
                    yield new Unusable(source, String.valueOf(why.getMessage()));
                }
            }
        };
    }

    private static String shown(URI api) {
        return api.toString().replaceAll("//[^/@]*@", "//");
    }
}
