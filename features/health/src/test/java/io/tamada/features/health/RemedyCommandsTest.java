package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemedyCommandsTest {

    static final RemedyCommands COMMANDS =
            new RemedyCommands(new HostPort("db1", 5432), "postgres", "postgres");

    @Test
    void aDatabaseNameCannotRedirectTheConnection() {
        assertThat(COMMANDS.psql("host=other ?x/y", List.of("SELECT 1")))
                .isEqualTo(
                        "psql -X postgresql://postgres@db1:5432/host%3Dother%20%3Fx%2Fy -c 'SELECT 1'");
    }

    @Test
    void aLaterStatementRunsOnlyAfterTheEarlierOnesHaveSucceeded() {
        assertThat(COMMANDS.psql("shop", List.of("REINDEX x", "ALTER y")))
                .contains("-v ON_ERROR_STOP=1");
    }

    @Test
    void theShellExpandsNothing() {
        assertThat(RemedyCommands.word("ROLLBACK PREPARED 'a'"))
                .isEqualTo("\"ROLLBACK PREPARED 'a'\"");
        assertThat(RemedyCommands.word("'$(a)'")).isEqualTo("''\\''$(a)'\\'''");
        assertThat(RemedyCommands.word("'a!'")).startsWith("'");
    }

    @Test
    void controlCharactersAreEscaped() {
        assertThat(RemedyCommands.identifier("a\"b", "c\u001b\\"))
                .isEqualTo("\"a\"\"b\".U&\"c\\+00001B\\\\\"");
        assertThat(RemedyCommands.literal("it's\n")).isEqualTo("U&'it''s\\+00000A'");
    }
}
