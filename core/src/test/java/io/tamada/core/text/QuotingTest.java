package io.tamada.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuotingTest {

    private static final String TEXT = "a'b\"c\\d\ne";

    @Test
    void eachSyntaxEscapesOnlyItsOwnCharacters() {
        assertThat(Quoting.identifier(TEXT)).isEqualTo("\"a'b\"\"c\\d\ne\"");
        assertThat(Quoting.standardString(TEXT)).isEqualTo("'a''b\"c\\d\ne'");
        assertThat(Quoting.escapeString(TEXT)).isEqualTo("E'a''b\"c\\\\d\ne'");
        assertThat(Quoting.parameterValue(TEXT)).isEqualTo("'a''b\"c\\\\d\\ne'");
        assertThat(Quoting.shellWord(TEXT)).isEqualTo("'a'\\''b\"c\\d\ne'");
    }
}
