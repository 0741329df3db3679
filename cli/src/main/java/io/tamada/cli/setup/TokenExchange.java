package io.tamada.cli.setup;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.JoinToken;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.core.text.Quoting;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Exchanges a join token for the secrets of the cluster.
final class TokenExchange {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private TokenExchange() {}

    /// Returns the environment, with the cluster's secrets added if it contains a token.
    static Map<String, String> environment(SetupOptions options, Map<String, String> given)
            throws CommandException {
        String text = given.getOrDefault(JoinToken.VARIABLE, "").strip();
        boolean isRegion = options.standbyOf != null || options.region != null;
        if (isRegion
                && (text.isEmpty()
                        || options.standbyOf == null
                        || options.region == null
                        || options.cluster == null)) {
            throw CommandException.invalid(
                    "--standby-of",
                    "an incomplete command, or no " + JoinToken.VARIABLE,
                    "the whole line that `tamada cluster region add` prints");
        } else if (text.isEmpty()) {
            return given;
        }
        JoinToken token = JoinToken.parse(text);
        if (token == null) {
            throw CommandException.invalid(
                    JoinToken.VARIABLE, text.length() + " characters", "64 hexadecimal digits");
        }
        String hosts = isRegion ? options.standbyOf : options.join;
        String subject =
                options.region == null
                        ? options.name
                        : JoinToken.ofRegion(options.region.strip().toLowerCase(Locale.ROOT));
        if (options.cluster == null || hosts == null || subject == null) {
            throw CommandException.invalid(
                    JoinToken.VARIABLE,
                    "no --cluster, no --join or no --name",
                    "the whole line that tamada expand join-command prints");
        }
        String host =
                SetupPrompts.host(
                        isRegion ? "--standby-of" : "--join", SetupPrompts.items(hosts).getFirst());
        SetupPrompts.requireInRange("--api-port", options.apiPort, 1, SetupPrompts.MAX_PORT);
        Map<String, String> environment = new HashMap<>(given);
        environment.remove(JoinToken.VARIABLE);
        environment.putAll(
                fetch(
                        token,
                        options.cluster.strip(),
                        subject.strip(),
                        new HostPort(host, options.apiPort),
                        isRegion));
        return environment;
    }

    private static Map<String, String> fetch(
            JoinToken token, String cluster, String node, HostPort address, boolean isRegion)
            throws CommandException {
        Member member = Member.at(new MemberName("member"), "https://" + address + "/patroni");
        WebRequests.WebResult result =
                new WebRequests(PeerTls.UNVERIFIED)
                        .post(
                                List.of(member),
                                isRegion ? JoinToken.REGION_PATH : JoinToken.PATH,
                                null,
                                ApiJson.text(token.request(cluster, node)),
                                TIMEOUT)
                        .getFirst();
        return switch (result) {
            case WebRequests.WebResult.NoResponse(String reason) ->
                    throw new CommandException(
                            1, "%s does not respond: %s".formatted(address, reason));
            case WebRequests.WebResult.Responded(int status, String body) -> {
                var response = new JoinToken.JoinResponse(field(body, "secrets"));
                Map<String, String> secrets = token.open(node, response);
                if (secrets != null) {
                    yield secrets;
                }
                throw status == 403
                        ? CommandException.invalid(
                                JoinToken.VARIABLE,
                                "a token that has been used, has expired, or is not for the %s of the cluster %s"
                                        .formatted(isRegion ? node : "node " + node, cluster),
                                "the line that `tamada %s` prints on a running node"
                                        .formatted(
                                                isRegion
                                                        ? "cluster region add"
                                                        : "expand join-command"))
                        : new CommandException(
                                1,
                                "%s has not accepted the token (HTTP status %d). %s"
                                        .formatted(
                                                address,
                                                status,
                                                status == 409
                                                        ? Quoting.printable(field(body, "detail"))
                                                        : "Try again."));
            }
        };
    }

    private static String field(String body, String name) {
        try {
            JsonNode json = ApiJson.MAPPER.readTree(body);
            return json.path(name).asString("");
        } catch (JacksonException _) {
            return "";
        }
    }
}
