package io.tamada.core.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.region.RegionInquiry.RegionAnswer;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegionInquiryTest {

    private static final LeaseTiming TIMING =
            LeaseTiming.adjusted(
                    Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(10));

    private final RegionInquiry inquiry = new RegionInquiry(() -> {});

    private static Monotonic at(int seconds) {
        return new Monotonic(0).plus(Duration.ofSeconds(seconds));
    }

    @Test
    void onlyALongOutageOfEtcdOpensTheQuestionAgain() {
        inquiry.etcdWasRead(at(0), TIMING);
        inquiry.report(at(1), RegionAnswer.SETTLED);
        inquiry.etcdWasRead(at(19), TIMING);
        assertThat(inquiry.isOpen(at(19))).isFalse();

        inquiry.etcdWasRead(at(39), TIMING);
        inquiry.report(at(38), RegionAnswer.SETTLED);
        assertThat(inquiry.isOpen(at(40))).as("the answer is older than the question").isTrue();
    }

    @Test
    void theTimeoutBeginsWithTheFirstRequestAndAgainAfterAResponse() {
        inquiry.etcdWasRead(at(0), TIMING);
        inquiry.report(at(30), RegionAnswer.UNREACHABLE);
        inquiry.report(at(35), RegionAnswer.UNDECIDED);
        inquiry.report(at(37), RegionAnswer.UNREACHABLE);
        inquiry.report(at(42), RegionAnswer.UNREACHABLE);

        assertThat(inquiry.isOpen(at(46))).isTrue();
        assertThat(inquiry.isOpen(at(47))).isFalse();

        inquiry.report(at(50), RegionAnswer.UNDECIDED);
        assertThat(inquiry.isOpen(at(50))).as("a later failover is not delayed").isFalse();
    }
}
