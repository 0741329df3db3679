package io.tamada.features.pooler;

import io.tamada.core.member.Member;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Sends `POST /pooler` to members, all at once.
record PoolerPeers(Supplier<MemberClient> client) {

    /// @return the responses of the members that have completed the step.
    Map<Member, JsonNode> send(List<Member> members, ObjectNode request, Duration timeout) {
        Map<Member, JsonNode> answers = new HashMap<>();
        for (MemberResponse response :
                client.get().send(members, "POST", "/pooler", request.toString(), null, timeout)) {
            if (response.status() == 200) {
                answers.put(
                        response.member(),
                        Objects.requireNonNullElseGet(
                                JsonBody.parse(response.body()), JsonBody::empty));
            }
        }
        return answers;
    }
}
