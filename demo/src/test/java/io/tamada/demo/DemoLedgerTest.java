package io.tamada.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class DemoLedgerTest {

    @Test
    void aNumberThatFailedEndsARun() {
        DemoLedger ledger = ledger(1, 2, 3, 5, 6);

        assertThat(ledger.runs())
                .containsExactly(new DemoLedger.Run(1, 3), new DemoLedger.Run(5, 6));
        assertThat(ledger.rows()).isEqualTo(5);
    }

    @Test
    void everythingThereIsSound() {
        assertThat(verify(ledger(1, 2, 3, 5, 6), Set.of(1L, 2L, 3L, 5L, 6L)).describe())
                .isEqualTo("5 writes acknowledged, all of them present");
    }

    @Test
    void aRowThatArrivedUnacknowledgedIsNoFault() {
        assertThat(verify(ledger(1, 2, 4), Set.of(1L, 2L, 3L, 4L)))
                .isEqualTo(new DemoLedger.LedgerResult(3, 0, 0));
    }

    @Test
    void theNewestRowsBeforeAnInterruptionMayBeLostByAFailover() {
        DemoLedger.LedgerResult verdict = verify(ledger(1, 2, 3, 4, 6, 7), Set.of(1L, 2L, 6L, 7L));

        assertThat(verdict).isEqualTo(new DemoLedger.LedgerResult(6, 2, 0));
        assertThat(verdict.isSound()).isTrue();
        assertThat(verdict.describe())
                .isEqualTo(
                        "6 writes acknowledged, 2 lost by asynchronous failover, all others"
                                + " present");
    }

    @Test
    void aSynchronousFailoverMayLoseNoRow() {
        assertThat(verify(ledger(1, 2, 4), Set.of(1L, 4L)).synchronous())
                .isEqualTo(new DemoLedger.LedgerResult(3, 0, 1));
    }

    @Test
    void aWholeRunBeforeAnInterruptionMayBeLost() {
        assertThat(verify(ledger(1, 3, 5), Set.of(1L, 5L)))
                .isEqualTo(new DemoLedger.LedgerResult(3, 1, 0));
    }

    @Test
    void aHoleInTheMiddleHasNoExcuse() {
        DemoLedger.LedgerResult verdict = verify(ledger(1, 2, 3, 4, 6), Set.of(1L, 3L, 6L));

        assertThat(verdict).isEqualTo(new DemoLedger.LedgerResult(5, 1, 1));
        assertThat(verdict.isSound()).isFalse();
        assertThat(verdict.describe()).contains("1 MISSING that no failover explains");
    }

    @Test
    void theLastRunHasNoInterruptionToBlame() {
        assertThat(verify(ledger(1, 2, 3), Set.of(1L, 2L)))
                .isEqualTo(new DemoLedger.LedgerResult(3, 0, 1));
        assertThat(verify(ledger(1, 2, 3), Set.of()))
                .isEqualTo(new DemoLedger.LedgerResult(3, 0, 3));
    }

    private static DemoLedger ledger(long... numbers) {
        var ledger = new DemoLedger();
        for (long number : numbers) {
            ledger.acknowledged(number);
        }
        return ledger;
    }

    private static DemoLedger.LedgerResult verify(DemoLedger ledger, Set<Long> table) {
        return ledger.verify(run -> {
            var there = new TreeSet<>(table).subSet(run.first(), true, run.last(), true);
            return new DemoLedger.StoredRows(
                    there.size(),
                    there.isEmpty() ? OptionalLong.empty() : OptionalLong.of(there.last()));
        });
    }
}
