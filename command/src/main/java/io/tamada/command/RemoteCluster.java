package io.tamada.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.config.DcsSettings;
import io.tamada.config.RestSettings;
import io.tamada.config.Secret;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.rest.api.AccessAuthority;
import io.tamada.rest.api.Problem;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The cluster that the environment names on a machine that is not a node. A command then uses only
/// the REST API, and has the role of its token.
public final class RemoteCluster {

    public static final String URL = "TAMADA_URL";
    public static final String TOKEN = "TAMADA_TOKEN";
    public static final String CA_FILE = "TAMADA_CA_FILE";

    /// What a member knows about its client and its cluster.
    ///
    /// @param name the name of the token or of the shared login; empty for a client certificate.
    /// @param role `viewer`, `operator` or `admin`.
    /// @param scope the name of the cluster.
    public record ClientDescription(String name, String role, String scope, String namespace) {
        public static final String PATH = "/v1/access/self";
    }

    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?i)(?:(https?)://)?(\\[[0-9a-f:.]+]|[a-z0-9.-]+)(:\\d{1,5})?(/(ui/?)?)?");

    private RemoteCluster() {}

    static boolean isNamedIn(Map<String, String> environment) {
        return !environment.getOrDefault(URL, "").isBlank();
    }

    /// Returns the failure of a command that needs etcd or the files of a node.
    public static CommandException needsNode() {
        return CommandException.usage(
                URL
                        + " is set, but this command works only on a node of the cluster. Run it there, without that variable.");
    }

    /// Asks a member for the name of the cluster, which also verifies the token.
    static DcsSettings settings(Map<String, String> environment, boolean isInsecure)
            throws CommandException {
        String caFile = environment.getOrDefault(CA_FILE, "");
        if (!caFile.isEmpty() && !Files.isReadable(Path.of(caFile))) {
            throw CommandException.usage(
                    "%s: found no readable file at %.200s, expected what tamada access ca-certificate prints on a node"
                            .formatted(CA_FILE, caFile));
        }
        var tls =
                new DcsSettings.CtlTlsFiles(
                        caFile.isEmpty() ? null : caFile, null, null, null, isInsecure);
        DcsSettings settings =
                DcsSettings.remote(
                        urls(environment.getOrDefault(URL, "")),
                        credentials(token(environment)),
                        tls);
        ClientDescription self =
                send(settings, "GET", ClientDescription.PATH, null, ClientDescription.class);
        return settings.with().scope(self.scope()).namespace(self.namespace()).build();
    }

    /// The agent accepts a token as the password of any user.
    public static RestSettings.RestCredentials credentials(String token) {
        return new RestSettings.RestCredentials("token", new Secret(token));
    }

    private static String token(Map<String, String> environment) throws CommandException {
        String token = environment.getOrDefault(TOKEN, "").strip();
        if (!token.matches(AccessAuthority.TOKEN_PREFIX + "\\w{1,100}")) {
            throw CommandException.usage(
                    "%s: found %s, expected a token from tamada access create, because %s is set"
                            .formatted(TOKEN, token.isEmpty() ? "nothing" : "other text", URL));
        }
        return token;
    }

    /// An address without a scheme means HTTPS on port 8008.
    static List<String> urls(String text) throws CommandException {
        List<String> urls = new ArrayList<>();
        for (String one : text.strip().split("[,\\s]+", -1)) {
            Matcher address = ADDRESS.matcher(one);
            String url = address.matches() ? url(address) : null;
            if (url == null) {
                // The value is not shown, because it may contain a password.
                throw CommandException.usage(
                        URL
                                + ": found other text, expected addresses of members, such as https://db1:8008,https://db2:8008");
            }
            urls.add(url);
        }
        return urls;
    }

    private static @Nullable String url(Matcher address) {
        String scheme = address.group(1);
        String port = Objects.requireNonNullElse(address.group(3), scheme == null ? ":8008" : "");
        try {
            URI url =
                    new URI(
                            (scheme == null ? "https" : scheme.toLowerCase(Locale.ROOT))
                                    + "://"
                                    + address.group(2)
                                    + port);
            return url.getHost() == null || url.getPort() > 65_535 ? null : url.toString();
        } catch (URISyntaxException _) {
            return null;
        }
    }

    /// Sends a request, and fails with the member's explanation unless it succeeds.
    public static <T> T send(
            DcsSettings settings, String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        return valueOf(attempt(settings, method, path, body, type));
    }

    public static <T> T valueOf(ApiResult<T> result) throws CommandException {
        return switch (result) {
            case ApiResult.Succeeded<T>(T value) -> value;
            case ApiResult.Rejected<T>(Problem problem) -> throw CommandException.of(problem);
            case ApiResult.Unanswered<T>(String reason, _) -> throw new CommandException(1, reason);
        };
    }

    /// Tries the members in [#URL] in their order. A change that may have been carried out is not
    /// sent again.
    public static <T> ApiResult<T> attempt(
            DcsSettings settings, String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        var api = new ApiClient(new MemberApi(settings));
        boolean isRead = method.equals("GET") || path.equals(RemoteStore.PATH);
        List<String> reasons = new ArrayList<>();
        boolean mayBeDone = false;
        for (Member member : members(settings)) {
            ApiResult<T> result = api.send(member, method, path, body, type);
            if (result instanceof ApiResult.Unanswered<T> lost) {
                reasons.add("%s does not respond: %s".formatted(member.apiUrl(), lost.reason()));
                mayBeDone = lost.mayBeDone() && !isRead;
            } else if (isRead
                    && result instanceof ApiResult.Rejected<T>(Problem problem)
                    && problem.status() == 503) {
                reasons.add("%s: %s".formatted(member.apiUrl(), problem.detail()));
            } else {
                RESPONSIVE.set(member.apiUrl());
                return result;
            }
            if (mayBeDone) {
                break;
            }
        }
        String text = String.join("\n", reasons);
        boolean needsCa = settings.tls().caFile() == null && text.contains("certificat");
        return new ApiResult.Unanswered<>(
                needsCa
                        ? "%s\nSet %s to a file with the output of tamada access ca-certificate."
                                .formatted(text, CA_FILE)
                        : text,
                mayBeDone);
    }

    /// The member that has responded last is asked first, so that a failed one costs one timeout.
    private static final AtomicReference<String> RESPONSIVE = new AtomicReference<>("");

    public static List<Member> members(DcsSettings settings) {
        return settings.remoteUrls().stream()
                .sorted(Comparator.comparing(url -> !url.equals(RESPONSIVE.get())))
                .map(url -> Member.at(new MemberName("member"), url))
                .toList();
    }
}
