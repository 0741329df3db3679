package io.tamada.core.failsafe;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.failsafe.FailsafeState.Acknowledgement;
import io.tamada.core.failsafe.FailsafeState.AcknowledgementResult;
import io.tamada.core.failsafe.FailsafeState.AcknowledgementTerms;
import io.tamada.core.member.MemberName;
import java.time.Duration;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailsafeStateTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    private static FailsafeState standby(@Nullable MemberName leader) {
        FailsafeState failsafeState = new FailsafeState();
        failsafeState.update(new AcknowledgementTerms(TTL, leader, urls(A, B, C)));
        failsafeState.observed(false);
        return failsafeState;
    }

    @Test
    void aStandbyConsentsForOneTtlFromWhenItWasAsked() {
        FailsafeState failsafeState = standby(null);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
        assertThat(failsafeState.acknowledgement(in(29))).isEqualTo(new Acknowledgement(B, in(30)));
        assertThat(failsafeState.acknowledgement(in(30))).isNull();
        assertThat(failsafeState.claim(in(29))).isFalse();
        assertThat(failsafeState.claim(in(30))).isTrue();
    }

    @Test
    void asLongAsItsServerWasNotLookedAtItMayLeadForAllItKnows() {
        FailsafeState failsafeState = new FailsafeState();
        failsafeState.update(new AcknowledgementTerms(TTL, null, urls(A, B)));
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Leading());
    }

    @Test
    void whoTriesToLeadConsentsToNobodyUntilTheStoreHasShownThatItDoesNot() {
        FailsafeState failsafeState = standby(null);
        assertThat(failsafeState.claim(NOW)).isTrue();
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Leading());
        failsafeState.unclaim();
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
    }

    @Test
    void aPrimaryConsentsToNobody() {
        FailsafeState failsafeState = standby(null);
        failsafeState.observed(true);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Leading());
    }

    @Test
    void consentGoesToOneLeaderAtATime() {
        FailsafeState failsafeState = standby(null);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
        assertThat(failsafeState.requestAcknowledgement(C, in(29)))
                .isEqualTo(new AcknowledgementResult.OtherLeads(B));
        assertThat(failsafeState.requestAcknowledgement(C, in(30)))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
    }

    @Test
    void whoTheStoreSaysLeadsIsTheOneThatMayAsk() {
        FailsafeState failsafeState = standby(C);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.OtherLeads(C));
        assertThat(failsafeState.requestAcknowledgement(C, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
    }

    @Test
    void aShorterTtlDoesNotTakeBackWhatWasPromised() {
        FailsafeState failsafeState = standby(null);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
        failsafeState.update(new AcknowledgementTerms(Duration.ofSeconds(5), null, urls(A, B)));
        assertThat(failsafeState.requestAcknowledgement(B, in(1)))
                .isEqualTo(new AcknowledgementResult.Accepted(Duration.ofSeconds(5)));
        assertThat(failsafeState.acknowledgement(in(29))).isEqualTo(new Acknowledgement(B, in(30)));
    }

    @Test
    void withoutTermsNoConsentIsGivenAndWhatWasGivenStays() {
        FailsafeState failsafeState = standby(null);
        assertThat(failsafeState.requestAcknowledgement(B, NOW))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
        failsafeState.update(AcknowledgementTerms.OFF);
        assertThat(failsafeState.requestAcknowledgement(B, in(1)))
                .isEqualTo(new AcknowledgementResult.Disabled());
        assertThat(failsafeState.claim(in(1))).isFalse();
    }

    @Test
    void ofConsentAndClaimThatMeetOnlyOneIsMade() throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            for (int round = 0; round < 2_000; round++) {
                FailsafeState failsafeState = standby(null);
                CyclicBarrier both = new CyclicBarrier(2);
                Future<Boolean> claimed =
                        threads.submit(() -> {
                            both.await();
                            return failsafeState.claim(NOW);
                        });
                Future<AcknowledgementResult> asked =
                        threads.submit(() -> {
                            both.await();
                            return failsafeState.requestAcknowledgement(B, NOW);
                        });
                assertThat(claimed.get())
                        .isEqualTo(asked.get() instanceof AcknowledgementResult.Leading);
            }
        }
    }
}
