package io.tamada.core.switchover;

import static io.tamada.core.switchover.BlockingWalSenders.afterCheckpoint;
import static io.tamada.core.switchover.BlockingWalSenders.beforeCheckpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.switchover.BlockingWalSenders.Sender;
import io.tamada.core.wal.Lsn;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockingWalSendersTest {

    private static final Lsn END = new Lsn(5000);
    private static final Lsn BEHIND = new Lsn(100);

    private static final WalRecipients TO_B = new WalRecipients("b", List.of("b", "c"), false);
    private static final WalRecipients TO_ANY = new WalRecipients(null, List.of("b", "c"), false);
    private static final WalRecipients DEMOTION = new WalRecipients(null, List.of(), true);

    private static final Sender B = new Sender(1, "B", END, false);
    private static final Sender B_BEHIND = new Sender(1, "b", BEHIND, false);
    private static final Sender C = new Sender(2, "c", END, false);
    private static final Sender BACKUP = new Sender(3, "barman", END, false);
    private static final Sender BACKUP_BEHIND = new Sender(3, "barman", BEHIND, true);
    private static final Sender LOGICAL = new Sender(4, "debezium", null, false);
    private static final Sender UNKNOWN = new Sender(5, null, END, false);

    @Test
    void onlyLogicalAndLaggingSendersDelayTheCheckpoint() {
        assertThat(beforeCheckpoint(TO_B, List.of(B, C, BACKUP, LOGICAL), END))
                .containsExactly(LOGICAL);
        assertThat(beforeCheckpoint(TO_B, List.of(B, BACKUP_BEHIND), Lsn.ZERO))
                .containsExactly(BACKUP_BEHIND);
    }

    @Test
    void aLaggingStandbyIsTerminatedOnlyIfAnotherOneCanTakeOver() {
        assertThat(beforeCheckpoint(TO_B, List.of(B_BEHIND, C), END)).isEmpty();
        assertThat(beforeCheckpoint(TO_ANY, List.of(B_BEHIND, BACKUP), END)).isEmpty();
        assertThat(beforeCheckpoint(TO_ANY, List.of(B_BEHIND, C), END)).containsExactly(B_BEHIND);
    }

    @Test
    void nothingIsTerminatedUntilTheCandidateHasTheCheckpoint() {
        assertThat(afterCheckpoint(TO_B, List.of(B, BACKUP), List.of("c"))).isEmpty();
        assertThat(afterCheckpoint(TO_B, List.of(C, BACKUP), List.of("b")))
                .containsExactly(C, BACKUP);
    }

    @Test
    void withoutACandidateOneSuccessorIsEnough() {
        assertThat(afterCheckpoint(TO_ANY, List.of(B, C), List.of("barman"))).isEmpty();
        assertThat(afterCheckpoint(TO_ANY, List.of(B), List.of("c"))).containsExactly(B);
        assertThat(afterCheckpoint(TO_ANY, List.of(BACKUP), List.of())).containsExactly(BACKUP);
    }

    @Test
    void aSenderWithoutANameMayServeTheCandidate() {
        assertThat(afterCheckpoint(TO_B, List.of(UNKNOWN, BACKUP), List.of("c")))
                .containsExactly(BACKUP);
        assertThat(afterCheckpoint(TO_B, List.of(UNKNOWN), List.of("b"))).containsExactly(UNKNOWN);
    }

    @Test
    void aRestartWaitsForNoStandby() {
        assertThat(afterCheckpoint(WalRecipients.NONE, List.of(B, UNKNOWN), List.of()))
                .containsExactly(B, UNKNOWN);
    }

    @Test
    void aDemotionWaitsForEveryStandbyThatMakesProgress() {
        assertThat(beforeCheckpoint(DEMOTION, List.of(BACKUP_BEHIND, LOGICAL), END))
                .containsExactly(LOGICAL);
        assertThat(afterCheckpoint(DEMOTION, List.of(BACKUP_BEHIND, C), List.of()))
                .containsExactly(C);
    }
}
