package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.MemberApi;
import io.tamada.features.api.Diagnosis;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureChecksTest {

    private static String lines(int status, String body) {
        Diagnosis diagnosis = new Diagnosis();
        FeatureChecks.member("db1", new MemberApi.MemberApiResponse(status, body), diagnosis);
        return diagnosis.text();
    }

    @Test
    void theChecksOfEachFeatureArePrefixedWithTheMember() {
        String body =
                """
                {"features": [
                  {"name": "backup", "state": "running", "healthy": false, "checks": [
                    {"grade": "FAIL", "subject": "feature backup", "message": "observe failed", "hint": "see the log"}]},
                  {"name": "pooler", "state": "running", "healthy": true, "checks": []},
                  {"name": "slow", "state": "starting", "healthy": false, "checks": []}]}
                """;
        assertThat(lines(200, body))
                .isEqualTo(
                        """
                        OK    db1 features: running: pooler
                        FAIL  db1 feature backup: observe failed; see the log
                        WARN  db1 feature slow: has not started yet; run tamada doctor again in a few seconds
                        """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "404|{\"error\": \"there is nothing at /v1/features\"}",
                "200|{\"state\": \"running\", \"patroni\": {\"scope\": \"shop\"}}",
                "200|<html>",
                "0|connection refused"
            })
    void aMemberWithoutTheEndpointAddsNoLine(int status, String body) {
        assertThat(lines(status, body)).isEmpty();
    }
}
