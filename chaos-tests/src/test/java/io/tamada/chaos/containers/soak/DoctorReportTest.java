package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DoctorReportTest {

    @Test
    void theAdviceHasOnlyCommandsThatCanBeTyped() {
        var report =
                new DoctorReport(
                        """
                        OK    backups: see tamada backup status
                        FAIL  etcd: does not answer; remove it with tamada node remove NAME
                        WARN  node n1: if it is permanently lost, run: tamada node remove n1
                        WARN  ttl: run tamada config edit -s ttl=5 to restore it.
                        """,
                        false);

        assertThat(report.hasFailure()).isTrue();
        assertThat(report.advice())
                .containsExactly("tamada node remove n1", "tamada config edit -s ttl=5");
    }

    @Test
    void aReportWithoutChecksIsAFailure() {
        assertThat(new DoctorReport("sh: tamada: not found\n", false).hasFailure()).isTrue();
    }
}
