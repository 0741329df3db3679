package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CalledProgramTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POSTGRESQL | postgres (PostgreSQL) 14.3 (Ubuntu 14.3-0ubuntu0.22.04.1) | version 14.3 can silently
                    POSTGRESQL | postgres (PostgreSQL) 14.10        | nothing
                    POSTGRESQL | postgres (PostgreSQL) 19.2         | nothing
                    POSTGRESQL | postgres (PostgreSQL) 20beta1      | version 20 is newer than 19
                    ETCD       | etcd Version: 3.4.23               | nothing
                    ETCD       | etcd Version: 3.5.5                | version 3.5.5 can leave
                    ETCD       | etcd Version: 3.5.16               | nothing
                    ETCD       | etcd Version: 3.6.1                | version 3.6.1 is newer than 3.5
                    HAPROXY    | HAProxy version 3.4.7-1 2026/10/01 | nothing
                    PGBOUNCER  | PgBouncer 1.26.0                   | version 1.26.0 can be crashed
                    PGBOUNCER  | PgBouncer 1.26.1                   | nothing
                    PGBACKREST | pgBackRest 2.100.0                 | version 2.100.0 is newer
                    PGBACKREST | ''                                 | nothing
                    """)
    void judgesARelease(CalledProgram program, String printed, String expected) {
        CalledProgram.ReleaseWarning warning = program.warning(printed);

        assertThat(warning == null ? "nothing" : warning.finding()).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1.18.0-1+deb12u1, false",
        "1.18.0-1+deb12u2, true",
        "1.24.1-1+deb13u10, true",
        "1.22.0-1build4, false"
    })
    void knowsTheCorrectionsOfDebian(String version, boolean expected) {
        assertThat(CalledProgram.isCorrectedByDebian(version)).isEqualTo(expected);
    }
}
