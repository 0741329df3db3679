package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.MemberApi.MemberApiResponse;
import io.tamada.features.api.Diagnosis;
import org.junit.jupiter.api.Test;

class StartChecksTest {

    @Test
    void eachAnswerGetsItsGrade() {
        Diagnosis diagnosis = new Diagnosis();
        StartChecks checks = new StartChecks(diagnosis);
        checks.report("a", new MemberApiResponse(200, "{\"problems\":[]}"));
        checks.report("b", new MemberApiResponse(200, "{\"problems\":[\"bad key\"]}"));
        checks.report("c", new MemberApiResponse(200, "{\"problems\":[],\"error\":\"disk full\"}"));
        checks.report("d", new MemberApiResponse(401, "no auth header received"));
        checks.report("older", new MemberApiResponse(404, "{\"error\":\"there is nothing\"}"));
        assertThat(diagnosis.text().lines())
                .containsExactly(
                        "OK    a, next start: the trial start found no problem",
                        "FAIL  b, next start: PostgreSQL would not start: bad key; fix this before the server stops",
                        "WARN  c, next start: not checked: disk full",
                        "WARN  d, next start: not checked: no auth header received; run tamada doctor on a node, or with the credentials of the REST API");
    }

    @Test
    void aParameterThatAMemberOmitsIsAWarning() {
        Diagnosis diagnosis = new Diagnosis();
        String body = "{\"problems\":[],\"ignored\":[\"unrecognized parameter work_men\"]}";
        new StartChecks(diagnosis).report("a", new MemberApiResponse(200, body));
        assertThat(diagnosis.text().lines().skip(1))
                .singleElement()
                .asString()
                .startsWith("WARN  a, parameters:")
                .contains("work_men", "tamada config edit");
    }
}
