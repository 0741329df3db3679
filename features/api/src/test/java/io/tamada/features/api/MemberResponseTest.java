package io.tamada.features.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberResponseTest {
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
