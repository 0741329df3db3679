package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.Member;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.features.api.ClusterScene;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddNodeStepTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    n1               | 0  | n3 is in the state 'running'.
                    from n1          | 10 | n3 has copied 50% of the data.
                    the disk is full | 10 | n3 is in the state 'running': the disk is full.
                    """)
    void theNameOfTheSourceIsNoReason(String reason, long totalBytes, String expected) {
        Member member =
                ClusterScene.standby("n3")
                        .withRejoin(new RejoinNote(RejoinStep.RECLONE, 1, reason));

        assertThat(
                        AddNodeStep.describe(
                                "n3", member, new PrimaryQueries.CloneProgress(5, totalBytes)))
                .isEqualTo(expected);
    }
}
