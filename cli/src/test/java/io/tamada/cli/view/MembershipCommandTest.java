package io.tamada.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.json.Json;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class MembershipCommandTest {

    private static JsonNode report(String code) {
        return Json.MAPPER.readTree("{\"rule\": {\"code\": \"%s\"}}".formatted(code));
    }

    @Test
    void theTableComesFromTheNodeThatChangesTheMembership() {
        var reported = new TreeMap<>(Map.of("a", report("D610"), "b", report("D010")));
        assertThat(MembershipCommand.mostRecent(reported)).isSameAs(reported.get("b"));
    }

    @Test
    void withoutSuchANodeItComesFromTheFirst() {
        var reported = new TreeMap<>(Map.of("a", report("D610"), "b", report("D615")));
        assertThat(MembershipCommand.mostRecent(reported)).isSameAs(reported.get("a"));
    }
}
