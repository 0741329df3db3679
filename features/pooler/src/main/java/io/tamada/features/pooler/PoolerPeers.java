package io.tamada.features.pooler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Sends `POST /pooler` to members, all at once.
record PoolerPeers(WebRequests web, Supplier<RestServerSettings> rest) {

    /// @return the responses of the members that have completed the step.
    Map<Member, JsonNode> send(List<Member> members, ObjectNode request, Duration timeout) {
        var login = rest.get().login();
        List<WebRequests.WebResult> reported =
                web.post(
                        members,
                        "/pooler",
                        login == null ? null : "Basic " + login.encoded(),
                        request.toString(),
                        timeout);
        Map<Member, JsonNode> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (reported.get(i) instanceof WebRequests.WebResult.Responded(int status, String body)
                    && status == 200) {
                answers.put(
                        members.get(i),
                        Objects.requireNonNullElseGet(JsonBody.parse(body), JsonBody::empty));
            }
        }
        return answers;
    }
}
