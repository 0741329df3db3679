package io.tamada.features.pooler;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.RestSettings;
import io.tamada.rest.control.Body;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Sends `POST /pooler` to members, all at once.
record PoolerPeers(WebQuestions web, Supplier<RestSettings> rest) {

    /// @return the responses of the members that have completed the step.
    Map<Member, JsonNode> ask(List<Member> members, ObjectNode request, Duration patience) {
        var login = rest.get().login();
        List<WebQuestions.Outcome> said =
                web.post(
                        members,
                        "/pooler",
                        login == null ? null : "Basic " + login.encoded(),
                        request.toString(),
                        patience);
        Map<Member, JsonNode> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (said.get(i) instanceof WebQuestions.Outcome.Said(int status, String body)
                    && status == 200) {
                answers.put(
                        members.get(i),
                        Objects.requireNonNullElseGet(Body.parse(body), Body::empty));
            }
        }
        return answers;
    }
}
