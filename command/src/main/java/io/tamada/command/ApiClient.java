package io.tamada.command;

import io.tamada.core.member.Member;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Calls the endpoints under `/v1` with typed request and response records.
public final class ApiClient {

    /// The code of the problem that the client reports when a response is neither the expected
    /// record nor a problem document. Patroni and earlier releases of Tamada respond in this way.
    public static final String UNSUPPORTED = "unsupported";

    private final MemberApi members;

    public ApiClient(MemberApi members) {
        this.members = members;
    }

    public <T> ApiResult<T> get(Member member, String path, Class<T> responseType) {
        return send(member, "GET", path, null, responseType);
    }

    /// @param request the record to send as the body, or null for no body.
    public <T> ApiResult<T> send(
            Member member,
            String method,
            String path,
            @Nullable Object request,
            Class<T> responseType) {
        String body =
                request == null ? "" : new String(ApiJson.bytes(request), StandardCharsets.UTF_8);
        MemberApi.MemberApiResponse answer = members.send(member, method, path, body);
        if (answer.status() == 0) {
            return new ApiResult.Unanswered<>(answer.text(), answer.mayBeDone());
        }
        ApiResult<T> result = decode(answer, responseType);
        return result != null
                ? result
                : new ApiResult.Rejected<>(
                        Problem.of(
                                answer.status(),
                                UNSUPPORTED,
                                "%s does not support %s %s (HTTP status %d). It may run Patroni or an earlier release of Tamada."
                                        .formatted(member.name(), method, path, answer.status())));
    }

    private static <T> @Nullable ApiResult<T> decode(
            MemberApi.MemberApiResponse answer, Class<T> type) {
        try {
            JsonNode json = ApiJson.MAPPER.readTree(answer.text());
            if (!answer.isSuccess()) {
                return json.path("code").isString() && json.path("detail").isString()
                        ? new ApiResult.Rejected<>(ApiJson.MAPPER.treeToValue(json, Problem.class))
                        : null;
            }
            // Patroni answers a GET request for an unknown path with its status document.
            return json.isContainer() && !json.path("patroni").has("scope")
                    ? new ApiResult.Succeeded<>(ApiJson.MAPPER.treeToValue(json, type))
                    : null;
        } catch (JacksonException _) {
            return null;
        }
    }
}
