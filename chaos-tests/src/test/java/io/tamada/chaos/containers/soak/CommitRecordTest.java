package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitRecordTest {

    @Test
    void onlyWholeLinesOfCommitsAreRead() {
        assertThat(CommitRecord.parse("a 1 2\nfailed: timeout 3 4\nb 5 6"))
                .containsExactly(new CommitRecord("a", 1, 2));
    }

    @Test
    void aLateAnswerOfTheFormerPrimaryIsNoSplitBrain() {
        assertThat(CommitRecord.splitBrains(CommitRecord.parse("a 1 2\nb 4 5\na 3 9\nb 6 7\n")))
                .isEmpty();
    }

    @Test
    void aCommitThatWasSentAfterASuccessorsAcknowledgmentIsASplitBrain() {
        String commits = "a 1 2\nb 3 4\nc 5 1000000\na 3000000 3000001\n";

        assertThat(CommitRecord.splitBrains(CommitRecord.parse(commits)))
                .containsExactly("a has committed 2 ms after b", "a has committed 2 ms after c");
    }
}
