package io.tamada.rest.control;

import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/// Handles the requests of an authorized dashboard user. The agent that serves the dashboard
/// forwards commands, because the browser may be unable to reach other members.
///
/// @param inspection this member's logs and queries, as JSON.
public record DashboardRequests(
        SnapshotHolder snapshots, WebRequests members, Supplier<String> inspection) {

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

    CommandResponse forward(Caller caller, ObjectNode body) {
        String path = body.path("path").asString("");
        Duration timeout = FORWARDED.get(path);
        if (timeout == null) {
            return CommandResponse.ofMessage(
                    400, "path: expected one of " + new TreeSet<>(FORWARDED.keySet()));
        }
        if (path.equals("/ui/inspect")) {
            caller.audit().omit();
        } else if (path.equals("/reinitialize")) {
            // A member that runs an earlier release may admit this member by its address.
            caller.account().require(AccessRole.ADMIN, "Reinitializing a member");
        }
        Snapshot now = snapshots.latest();
        Member member =
                now == null || now.view() == null
                        ? null
                        : now.view().member(body.path("member").asString(""));
        if (member == null) {
            return CommandResponse.ofMessage(404, "there is no such member");
        }
        return switch (members.post(
                member.apiUrl(), path, caller.authorization(), caller.actor(), timeout)) {
            case WebRequests.WebResult.Responded(int status, String text) ->
                    CommandResponse.ofMessage(status, text);
            case WebRequests.WebResult.NoResponse(String reason) ->
                    CommandResponse.ofMessage(502, "the member is unreachable: " + reason);
        };
    }
}
