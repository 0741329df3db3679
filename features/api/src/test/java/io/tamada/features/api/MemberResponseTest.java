package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micronaut.http.HttpRequest;
import io.tamada.core.member.Member;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.AuditNote;
import io.tamada.rest.api.Caller;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class MemberResponseTest {
    @Test
    void aClientsRequestIsNotRelayedToPatroni() {
        var client =
                new MemberClient(
                        (_, _, _) -> {
                            throw new AssertionError("The request was sent.");
                        },
                        null);
        var caller =
                new Caller(
                        InetAddress.getLoopbackAddress(),
                        Account.ANONYMOUS,
                        null,
                        "Bearer token",
                        "GET /v1/queries",
                        new AuditNote(),
                        () -> true);
        Member patroni = ClusterScene.standby("b").withIdentity(null);

        assertThatThrownBy(() ->
                        client.relay(
                                patroni,
                                caller,
                                HttpRequest.GET("/v1/queries"),
                                null,
                                JsonNode.class,
                                Duration.ZERO))
                .hasMessageContaining("b runs Patroni");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0   | connection refused                        | true  | 503
                    503 | {"code": "unavailable", "detail": "x"}    | true  | 503
                    409 | {"code": "conflict", "detail": "x"}       | false | 409
                    200 | {"patroni": {"scope": "shop"}}            | false | 501
                    503 | {"patroni": {"scope": "shop"}}            | false | 501
                    404 | {"code": "not_found", "detail": "x"}      | false | 501
                    200 | <html>                                    | false | 501
                    """)
    void separatesAnOutageFromARefusalAndFromAnUnknownEndpoint(
            int status, String body, boolean isUnavailable, int reported) {
        var response = new MemberResponse(ClusterScene.standby("b"), status, body);
        assertThat(response.as(JsonNode.class)).isNull();
        assertThat(response.isUnavailable()).isEqualTo(isUnavailable);
        assertThat(response.problem().problem().status()).isEqualTo(reported);
    }
}
