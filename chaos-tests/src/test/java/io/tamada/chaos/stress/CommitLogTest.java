package io.tamada.chaos.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.stress.CommitLog.Outages;
import io.tamada.chaos.stress.CommitLog.Server;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitLogTest {

    @Test
    void restartsFailoversAndLongPausesAreCounted() {
        CommitLog log = new CommitLog(new Server("db1", "10:00"), 0);
        log.add(new Server("db1", "10:00"), Duration.ofMillis(900).toNanos());
        assertThat(log.outages())
                .isEqualTo(new Outages(0, 0, Duration.ZERO, Duration.ofMillis(900)));

        log.add(new Server("db1", "10:01"), Duration.ofMillis(2900).toNanos());
        log.add(new Server("db2", "09:00"), Duration.ofMillis(7900).toNanos());
        log.add(new Server("db2", "09:00"), Duration.ofSeconds(8).toNanos());
        assertThat(log.outages())
                .isEqualTo(new Outages(1, 1, Duration.ofSeconds(7), Duration.ofSeconds(5)));
    }
}
