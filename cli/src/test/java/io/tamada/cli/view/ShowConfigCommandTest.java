package io.tamada.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.OperatorIdentity;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShowConfigCommandTest {

    private static List<String> lines(ChangedSetting... settings) {
        return ShowConfigCommand.lines(new ConfigChange("t", "b", "h", List.of(settings)));
    }

    @Test
    void eachSettingIsALineWithBothValues() {
        assertThat(
                        lines(
                                new ChangedSetting("ttl", "30", "20"),
                                new ChangedSetting("pause", null, "true"),
                                new ChangedSetting("slots.a", "{}", null),
                                new ChangedSetting("and 3 more", null, null)))
                .containsExactly(
                        "ttl: 30 -> 20",
                        "pause: none -> true",
                        "slots.a: {} -> none",
                        "and 3 more");
        assertThat(lines()).containsExactly("a secret setting, which is not shown");
        assertThat(lines(new ChangedSetting("", null, null))).containsExactly("unknown change");
    }

    @Test
    void theOperatorIsWhoCalledSudoAndFitsIntoAHeader() {
        assertThat(OperatorIdentity.name(Map.of(), "bob", "ops1")).isEqualTo("bob@ops1");
        assertThat(OperatorIdentity.name(Map.of("SUDO_USER", "alice"), "root", "ops1"))
                .isEqualTo("alice@ops1");
        assertThat(OperatorIdentity.name(Map.of(), "b\u00f6b\r\n", "ops1")).isEqualTo("b?b??@ops1");
    }
}
