package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.mapping.SettingsAsWritten;
import io.tamada.core.cluster.ClusterConfig.PostgresSection;
import io.tamada.core.cluster.ConfiguredRole;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleSettingsReaderTest {

    private static final String DYNAMIC =
            """
            {"postgresql": {
              "pg_hba": ["all"], "pg_hba_primary": ["primary"], "pg_hba_standby_leader": [],
              "pg_ident": ["all"], "pg_ident_replica": ["replica"],
              "parameters": {"a": 1, "b": 1},
              "parameters_primary": {"B": 2, "c": 2, "max_connections": 50, "wal_keep_size": "1GB"}}}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                         | PRIMARY        | [primary] [all] {a=1, b=2, c=2}
                    ''                         | REPLICA        | [all] [replica] {a=1, b=1}
                    ''                         | STANDBY_LEADER | [all] [all] {a=1, b=1}
                    pg_hba: [own]              | PRIMARY        | [primary] [all] {a=1, b=2, c=2}
                    pg_hba: [own]              | REPLICA        | [own] [replica] {a=1, b=1}
                    pg_hba_primary: [own]      | PRIMARY        | [own] [all] {a=1, b=2, c=2}
                    pg_hba_primary: []         | PRIMARY        | [all] [all] {a=1, b=2, c=2}
                    pg_ident_replica: [own]    | REPLICA        | [all] [own] {a=1, b=1}
                    parameters: {a: 3, b: 3}   | PRIMARY        | [primary] [all] {a=3, b=2, c=2}
                    parameters_primary: {A: 3} | PRIMARY        | [primary] [all] {a=3, b=1}
                    parameters_replica: {port: 1, c: on} | REPLICA | [all] [replica] {a=1, b=1, c=on}
                    """)
    void thePrecedenceIsThatOfPatroni(String inFile, ConfiguredRole role, String expected) {
        PostgresSection dynamic =
                Objects.requireNonNull(SettingsAsWritten.of(DYNAMIC).config()).postgres();
        PostgresSection own =
                SettingsText.loaded(SettingsText.LEAST + "  " + inFile + "\n")
                        .postgresql()
                        .over(dynamic, null)
                        .in(role);

        assertThat(own.hba() + " " + own.ident() + " " + new TreeMap<>(own.parameters()))
                .isEqualTo(expected);
    }

    @Test
    void aValueOfTheWrongTypeIsNamed() {
        assertThat(SettingsText.errors(SettingsText.LEAST + "  pg_hba_replica: local all all\n"))
                .singleElement()
                .asString()
                .contains("postgresql.pg_hba_replica", "a list of strings");
        assertThat(SettingsAsWritten.of("{\"postgresql\":{\"parameters_primary\":[1]}}").errors())
                .singleElement()
                .asString()
                .contains("postgresql.parameters_primary", "an object");
    }

    @Test
    void aParameterThatMustBeEqualCausesAWarning() {
        assertThat(
                        SettingsText.warnings(
                                SettingsText.LEAST
                                        + "  parameters_replica: {wal_level: logical}\n"))
                .singleElement()
                .asString()
                .contains("postgresql.parameters_replica.wal_level: ignored");
    }
}
