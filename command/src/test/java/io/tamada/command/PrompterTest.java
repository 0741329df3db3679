package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class PrompterTest {

    private final StringWriter shown = new StringWriter();

    private Prompter typing(String typed) {
        return new Prompter(new PrintWriter(shown), new BufferedReader(new StringReader(typed)));
    }

    @Test
    void anEmptyLineIsNoAndWhatIsNeitherIsAskedAgain() throws Exception {
        Prompter dialogue = typing("\nperhaps\nYes\n");

        assertThat(dialogue.confirm("Apply these changes?")).isFalse();
        assertThat(dialogue.confirm("Sure?")).isTrue();
        assertThat(shown)
                .hasToString(
                        "Apply these changes? [y/N]: Sure? [y/N]: Error: invalid input; answer y or n\n"
                                + "Sure? [y/N]: ");
    }

    @Test
    void anEmptyLineStandsForTheUsualAnswerAndWithoutOneItIsAskedAgain() throws Exception {
        Prompter dialogue = typing("\n\nb\n");

        assertThat(dialogue.prompt("Candidate", "a")).isEqualTo("a");
        assertThat(dialogue.prompt("Name", null)).isEqualTo("b");
        assertThat(shown).hasToString("Candidate [a]: Name: Name: ");
    }

    @Test
    void theEndOfTheInputAborts() {
        assertThatThrownBy(() -> typing("").confirm("Sure?")).hasMessage("Aborted!");
    }
}
