package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Only parses command lines; no command is run.
class MemberArgumentAliasTest {

    private static @Nullable Object argument(String line) {
        ParseResult command = CommandLines.all().parseArgs(line.split(" ", -1)).subcommand();
        MemberArgumentAlias.apply(command);
        return command.commandSpec().positionalParameters().getFirst().getValue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "why db2",
                "why --member db2",
                "why -m db2",
                "leave db2",
                "leave --member db2"
            })
    void theOptionIsEquivalentToTheArgument(String line) {
        assertThat(argument(line)).isEqualTo("db2");
    }

    @Test
    void severalMembersAreCombined() {
        assertThat(argument("events --member db2 db1 --member db3"))
                .isEqualTo(List.of("db1", "db2", "db3"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"leave db1 --member db2", "leave --member db1 --member db2"})
    void aCommandForOneMemberRejectsTwo(String line) {
        assertThatThrownBy(() -> argument(line))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("--member");
    }

    @Test
    void aMemberDoesNotBecomeTheNameOfTheCluster() {
        assertThat(argument("dsn --member db2")).isNull();
        assertThat(argument("restart --member db2")).isEqualTo(List.of());
    }
}
