package io.tamada.rest.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;

/// What the dashboard asks of the agent that serves it, for somebody who is let in. A browser may
/// reach no other member.
///
/// @param inspection this member's logs and queries, as JSON.
public record PageRequests(
        SnapshotBoard snapshots, WebQuestions members, Supplier<String> inspection) {

    private static final Map<String, Duration> FORWARDED =
            Map.of(
                    "/restart",
                    Duration.ofMinutes(10),
                    "/reload",
                    Duration.ofSeconds(10),
                    "/reinitialize",
                    Duration.ofSeconds(30),
                    "/ui/inspect",
                    Duration.ofSeconds(15));

    Reply forward(Caller caller, ObjectNode body) {
        String path = body.path("path").asText();
        Duration patience = FORWARDED.get(path);
        if (patience == null) {
            return Reply.sentence(
                    400, "path: expected one of " + new TreeSet<>(FORWARDED.keySet()));
        }
        Snapshot now = snapshots.latest();
        Member member =
                now == null || now.view() == null
                        ? null
                        : now.view().member(body.path("member").asText());
        if (member == null) {
            return Reply.sentence(404, "there is no such member");
        }
        return switch (members.post(
                member.apiUrl(), path, caller.authorization(), caller.actor(), patience)) {
            case WebQuestions.Outcome.Said(int status, String text) -> Reply.sentence(status, text);
            case WebQuestions.Outcome.Nothing(String reason) ->
                    Reply.sentence(502, "the member does not answer: " + reason);
        };
    }
}
