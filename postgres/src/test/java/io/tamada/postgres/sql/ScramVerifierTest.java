package io.tamada.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScramVerifierTest {

    @Test
    void aVerifierMatchesOnlyItsOwnPassword() {
        String stored = SqlSession.scramVerifier("it's ä");

        assertThat(SqlSession.isScramVerifierOf(stored, "it's ä")).isTrue();
        assertThat(SqlSession.isScramVerifierOf(stored, "other")).isFalse();
        assertThat(SqlSession.isScramVerifierOf("md5abc", "other")).isFalse();
    }
}
