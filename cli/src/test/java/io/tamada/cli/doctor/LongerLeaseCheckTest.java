package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import io.tamada.core.loop.AgentRestart;
import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongerLeaseCheckTest {

    /// Reads changes such as `restart ttl 5 65`, where `none` stands for an absent value.
    private static List<ConfigChange> history(String text) {
        return Stream.of(text.split("; "))
                .map(change -> change.split(" "))
                .map(words ->
                        new ConfigChange(
                                "2027-01-01T00:00:00Z",
                                "root",
                                words[0].equals("restart") ? AgentRestart.COMMAND : words[0],
                                List.of(
                                        new ChangedSetting(
                                                words[1],
                                                words[2].equals("none") ? null : words[2],
                                                words[3].equals("none") ? null : words[3]))))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    restart ttl 5 65                                          | -s ttl=5
                    restart ttl none 90                                       | -s ttl=null
                    restart ttl "20" 80                                       | -s ttl="20"
                    restart ttl 5 65; restart retry_timeout 2 32              | -s ttl=5 -s retry_timeout=2
                    restart ttl 5 65; edit loop_wait 1 2                      | -s ttl=5
                    restart ttl 5 65; restart ttl 65 125; restart ttl 125 65  | -s ttl=5
                    restart ttl 65 5; restart ttl 5 65                        | -s ttl=5
                    restart ttl 5 65; edit ttl 65 30; restart ttl 30 90       | -s ttl=30
                    """)
    void aValueThatWasNotRestoredIsReportedWithTheCommandThatRestoresIt(
            String changes, String options) {
        Diagnosis diagnosis = new Diagnosis();
        LongerLeaseCheck.report(diagnosis, history(changes));
        assertThat(diagnosis.text())
                .startsWith("WARN  lease: tamada node restart-agent has raised ttl to ")
                .contains("run: tamada config edit " + options + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "edit ttl 5 65",
        "restart ttl 65 5",
        "restart ttl 5 65; restart ttl 65 5",
        "restart ttl none 90; restart ttl 90 none",
        "restart ttl 5 65; edit ttl 65 30"
    })
    void aValueThatWasRestoredOrChosenIsNotReported(String changes) {
        Diagnosis diagnosis = new Diagnosis();
        LongerLeaseCheck.report(diagnosis, history(changes));
        assertThat(diagnosis.findings()).isEmpty();
    }
}
