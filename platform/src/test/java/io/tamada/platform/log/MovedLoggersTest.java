package io.tamada.platform.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// `MovedLoggerTargetsTest` checks that every current name in the table exists.
class MovedLoggersTest {

    @Test
    void theNameOfAClassInAnEarlierReleaseSelectsThatClass() {
        assertThat(MovedLoggers.namesOf("io.tamada.agent.postgres.Rewind"))
                .containsExactly(
                        "io.tamada.agent.postgres.Rewind", "io.tamada.postgres.copy.PgRewind");
        assertThat(MovedLoggers.namesOf("io.tamada.agent.pooler.Pool"))
                .containsExactly("io.tamada.agent.pooler.Pool", "io.tamada.features.pooler.Pool");
    }

    @Test
    void theNameOfAPackageSelectsEverythingThatWasInIt() {
        assertThat(MovedLoggers.namesOf("io.tamada.agent.postgres"))
                .startsWith("io.tamada.agent.postgres", "io.tamada.postgres")
                .doesNotContain("io.tamada.postgres.copy.PgRewind", "io.tamada.features.pooler");
        assertThat(MovedLoggers.namesOf("io.tamada.agent"))
                .contains(
                        "io.tamada.postgres",
                        "io.tamada.cli",
                        "io.tamada.node",
                        "io.tamada.features.pooler");
    }

    @Test
    void otherNamesSelectOnlyThemselves() {
        assertThat(MovedLoggers.namesOf("io.tamada")).containsExactly("io.tamada");
        assertThat(MovedLoggers.namesOf("io.netty")).containsExactly("io.netty");
    }
}
