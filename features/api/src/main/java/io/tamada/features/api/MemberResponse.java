package io.tamada.features.api;

import io.tamada.command.ApiClient;
import io.tamada.core.member.Member;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The response of a member to a request of [MemberClient].
///
/// @param status zero if the member has not responded; `body` then has the reason.
public record MemberResponse(Member member, int status, String body) {
    /// Whether the member has not responded, or cannot serve the request at the moment.
    public boolean isUnavailable() {
        return status == 0 || (status == 503 && !isStatusDocument(ApiJson.parse(body)));
    }

    /// Returns null unless the member knows the endpoint and has served the request.
    public <T> @Nullable T as(Class<T> type) {
        JsonNode json = ApiJson.parse(body);
        return status / 100 == 2 && json.isObject() && !isStatusDocument(json)
                ? ApiJson.convert(json, type)
                : null;
    }

    /// Describes why [#as] has returned null.
    public ProblemException problem() {
        JsonNode json = ApiJson.parse(body);
        String code = json.path("code").asString("");
        if (status == 0) {
            return ProblemException.unavailable(
                    "%s is not responding: %s".formatted(member.name(), body));
        }
        return status >= 400 && json.has("detail") && !code.equals("not_found")
                ? new ProblemException(status, code, json.path("detail").asString(""))
                : unsupported(member);
    }

    static ProblemException unsupported(Member member) {
        return new ProblemException(
                501,
                ApiClient.UNSUPPORTED,
                "%s runs Patroni, or a release of Tamada that does not serve this request. Upgrade it."
                        .formatted(member.name()));
    }

    /// Omits the body, which may contain credentials.
    @Override
    public String toString() {
        return member.name() + " " + status;
    }

    /// Patroni answers a read of an unknown path with its status.
    private static boolean isStatusDocument(JsonNode json) {
        return json.path("patroni").has("scope");
    }
}
