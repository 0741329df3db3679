package io.tamada.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.JoinToken;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Exchanges a join token for the secrets of the cluster.
final class TokenExchange {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private TokenExchange() {}

    /// Returns the environment, with the cluster's secrets added if it contains a token.
    static Map<String, String> environment(SetupOptions options, Map<String, String> given)
            throws CommandException {
        String text = given.getOrDefault(JoinToken.VARIABLE, "").strip();
        if (text.isEmpty()) {
            return given;
        }
        JoinToken token = JoinToken.parse(text);
        if (token == null) {
            throw CommandException.invalid(
                    JoinToken.VARIABLE, text.length() + " characters", "64 hexadecimal digits");
        }
        if (options.cluster == null || options.join == null || options.name == null) {
            throw CommandException.invalid(
                    JoinToken.VARIABLE,
                    "no --cluster, no --join or no --name",
                    "the whole line that tamada expand join-command prints");
        }
        String host = SetupPrompts.host("--join", SetupPrompts.items(options.join).getFirst());
        SetupPrompts.requireInRange("--api-port", options.apiPort, 1, SetupPrompts.MAX_PORT);
        Map<String, String> environment = new HashMap<>(given);
        environment.remove(JoinToken.VARIABLE);
        environment.putAll(
                fetch(
                        token,
                        options.cluster.strip(),
                        options.name.strip(),
                        new HostPort(host, options.apiPort)));
        return environment;
    }

    private static Map<String, String> fetch(
            JoinToken token, String cluster, String node, HostPort address)
            throws CommandException {
        Member member = Member.at(new MemberName("member"), "https://" + address + "/patroni");
        WebRequests.WebResult result =
                new WebRequests(PeerTls.UNVERIFIED)
                        .post(
                                List.of(member),
                                JoinToken.PATH,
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
                                "a token that has been used, has expired, or is not for the node %s of the cluster %s"
                                        .formatted(node, cluster),
                                "the line that `tamada expand join-command` prints on a running node")
                        : new CommandException(
                                1,
                                "%s has not accepted the token (HTTP status %d). Try again."
                                        .formatted(address, status));
            }
        };
    }

    private static String field(String body, String name) {
        try {
            JsonNode json = ApiJson.MAPPER.readTree(body);
            return json.path(name).asText();
        } catch (IOException _) {
            return "";
        }
    }
}
