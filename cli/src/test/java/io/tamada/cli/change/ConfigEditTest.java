package io.tamada.cli.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.DcsOptions;
import io.tamada.rest.control.JsonBody;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class ConfigEditTest {

    private static ObjectNode document(String json) {
        return Objects.requireNonNull(JsonBody.parse(json));
    }

    private static String set(String json, String... pairs) throws DcsOptions.CommandException {
        return JsonBody.write(ConfigEdit.set(document(json), List.of(pairs)));
    }

    @Test
    void aPathGoesDownByItsDotsAndAValueIsYaml() throws Exception {
        assertThat(set("{}", "ttl=20", "postgresql.use_slots=off", "slots.a={type: physical}"))
                .isEqualTo(
                        "{\"ttl\":20,\"postgresql\":{\"use_slots\":false},"
                                + "\"slots\":{\"a\":{\"type\":\"physical\"}}}");
    }

    @Test
    void theNameOfAParameterMayHaveDots() throws Exception {
        assertThat(set("{}", "postgresql.parameters.auto_explain.log_analyze=true"))
                .isEqualTo("{\"postgresql\":{\"parameters\":{\"auto_explain.log_analyze\":true}}}");
    }

    @Test
    void nullOrNothingTakesASettingAwayAndItsEmptyMappingWithIt() throws Exception {
        String before = "{\"ttl\":20,\"postgresql\":{\"parameters\":{\"work_mem\":\"8MB\"}}}";

        assertThat(set(before, "postgresql.parameters.work_mem=null")).isEqualTo("{\"ttl\":20}");
        assertThat(set(before, "postgresql.parameters.work_mem=", "ttl=")).isEqualTo("{}");
    }

    @Test
    void aPairWithoutAValueIsRefused() {
        assertThatThrownBy(() -> set("{}", "ttl")).hasMessage("Invalid parameter setting ttl");
    }

    @Test
    void aFileLaidOverTakesAwayWhatItSaysIsNull() throws Exception {
        ObjectNode patch = ConfigEdit.read("ttl: 20\npause: null\n", "f");

        assertThat(JsonBody.write(ConfigEdit.merged(document("{\"pause\":true,\"a\":1}"), patch)))
                .isEqualTo("{\"a\":1,\"ttl\":20}");
    }

    @Test
    void theSameSettingsReadFromYamlAreTheSame() throws Exception {
        ObjectNode stored = document("{\"ttl\":30,\"x\":1.50,\"l\":[1,\"a\"],\"b\":true}");

        assertThat(ConfigEdit.read(ConfigEdit.text(document("{\"ttl\":30,\"b\":true}")), "f"))
                .isEqualTo(document("{\"b\":true,\"ttl\":30}"));
        assertThat(ConfigEdit.text(stored)).isEqualTo("b: true\nl:\n- 1\n- a\nttl: 30\nx: 1.50\n");
    }

    @Test
    void textThatIsNoYamlIsRefusedWithItsLine() {
        assertThatThrownBy(() -> ConfigEdit.read("ttl: 20\n x: [", "f.yml"))
                .hasMessageContaining("f.yml:2")
                .hasMessageContaining("indentation");
        assertThatThrownBy(() -> ConfigEdit.read("- 1\n", "f.yml"))
                .hasMessageContaining("expected a mapping");
    }

    @Test
    void theTextKeepsTheDigitsOfNumbersAndEveryKindOfValue() {
        String json =
                """
                {"a": 0.90, "b": 12345678901234567890123, "c": 0.1234567890123456789012,
                 "d": null, "e": [true, "1", 5000000000], "f": {}}
                """;

        assertThat(ConfigEdit.text(document(json)))
                .isEqualTo(
                        """
                        a: 0.90
                        b: 12345678901234567890123
                        c: 0.1234567890123456789012
                        d: null
                        e:
                        - true
                        - '1'
                        - 5000000000
                        f: {}
                        """);
    }
}
